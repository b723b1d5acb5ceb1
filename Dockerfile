# A cluster and JupyterLab in one container. Start it with `docker compose up` (docs/install.md).
ARG BASE=debian:13-slim

FROM ${BASE} AS build
WORKDIR /src
COPY environment.yml ./
COPY scripts/install_deps.sh scripts/toolchain.sh scripts/
RUN bash scripts/install_deps.sh --demo
COPY . .
RUN python3 -m pip wheel --no-deps -w /wheel . && rm -r build

FROM ${BASE}
RUN apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends python3-venv procps socat tini tzdata \
    && rm -r /var/lib/apt/lists/*
COPY --from=build /wheel /opt/wheel
RUN python3 -m venv /opt/tusk \
    && /opt/tusk/bin/pip install --no-cache-dir "$(echo /opt/wheel/*.whl)[sql]" 'jupyterlab>=4.2,<5' \
    && echo 'PATH=/opt/tusk/bin:$PATH' >/etc/profile.d/tusk.sh \
    && useradd --create-home --home-dir /data --shell /bin/bash student
COPY packaging/container/start /usr/local/bin/start-tusk

USER student
WORKDIR /data
ENV PATH=/opt/tusk/bin:/usr/local/bin:/usr/bin:/bin HADOOP_CONF_DIR=/data/cluster/conf HOME=/data LANG=C.UTF-8 SHELL=/bin/bash
VOLUME /data
# No EXPOSE: `docker run -P` would publish the ports to the whole network.
ENTRYPOINT ["tini", "--", "bash", "/usr/local/bin/start-tusk"]
