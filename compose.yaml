# `docker compose up` starts a cluster and JupyterLab (docs/install.md).
name: tusk
services:
  tusk:
    build: .
    # Only this computer may connect, since the token that both ports ask for travels unencrypted.
    ports:
      - "127.0.0.1:8088:18088"
      - "127.0.0.1:8888:8888"
    volumes:
      - data:/data
    stop_grace_period: 1m
volumes:
  data:
