#!/usr/bin/env python3
"""Builds the Debian package and prints its path. It needs no root."""

import argparse
import hashlib
import shutil
import subprocess
import tempfile
from pathlib import Path
from string import Template

import staged_tree

DEBIAN = Path(__file__).resolve().parent / "debian"
HELPER_SETTINGS = "tusk-container-executor.conf"
UNIT = {"options": "", "needs": "", "slice": "system.slice", "kill_mode": "mixed", "restart_seconds": "5"}
# Keys stand in a unit and not in a site file where replacing or keeping the site files must not lose them.
UNIT_DIFFERENCES = {
    # A dead master leaves a guard that gives its votes back, which "mixed" would kill at once.
    "namenode": {"kill_mode": "control-group"},
    # By default its state lies below hadoop.tmp.dir, and has to outlast a reboot.
    "resourcemanager": {"kill_mode": "control-group", "options": " -D hadoop.tmp.dir=/var/lib/tusk"},
    # Its containers outlive it, and the ResourceManager waits only 10 s for one that has crashed.
    "nodemanager": {
        "kill_mode": "process",
        "restart_seconds": "1",
        "needs": "Requires=tusk-containers.service\nAfter=tusk-containers.service\n",
        "slice": "tusk.slice",
        "options": " -D tusk.nodemanager.container-executor=/usr/lib/tusk/bin/tusk-container-executor"
        " -D tusk.nodemanager.cgroup=/sys/fs/cgroup/tusk.slice/tusk-containers.service",
    },
}


def write(path: Path, text: str, mode: int = 0o644) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(mode)


def filled(template: str, **values: object) -> str:
    return Template((DEBIAN / template).read_text()).substitute(values)


def add_units(root: Path) -> None:
    """Adds a unit for each daemon, and one for the containers."""
    units = root / "usr/lib/systemd/system"
    for link in (root / "usr/bin").glob("tusk-*"):
        daemon = link.name.removeprefix("tusk-")
        settings = UNIT | UNIT_DIFFERENCES.get(daemon, {})
        write(units / f"{link.name}.service", filled("daemon.service.in", daemon=daemon, **settings))
    write(units / "tusk-containers.service", (DEBIAN / "tusk-containers.service").read_text())


def add_system_files(root: Path) -> None:
    """Adds the units and the site files, and moves what Debian keeps elsewhere."""
    add_units(root)
    for file in (DEBIAN / "etc").iterdir():
        write(root / "etc/tusk" / file.name, file.read_text())
    write(root / "usr/lib/tusk/bin" / HELPER_SETTINGS, (DEBIAN / HELPER_SETTINGS).read_text())
    write(root / "usr/lib/python3/dist-packages/tusk.pth", "/usr/lib/tusk/python\n")
    shutil.move(root / "usr/share/zsh/site-functions", root / "usr/share/zsh/vendor-completions")
    for path in (root / "usr/share").rglob("*"):  # The builder's umask shows in the files of a clone.
        path.chmod(0o755 if path.stat().st_mode & 0o100 else 0o644)


def add_control_files(root: Path, version: str, architecture: str) -> None:
    files = sorted(path for path in (root / "usr").rglob("*") if path.is_file() and not path.is_symlink())
    sums = [f"{hashlib.md5(path.read_bytes()).hexdigest()}  {path.relative_to(root)}\n" for path in files]
    write(root / "DEBIAN/md5sums", "".join(sums))
    settings = sorted((root / "etc/tusk").iterdir())
    write(root / "DEBIAN/conffiles", "".join(f"/{path.relative_to(root)}\n" for path in settings))
    for script in ("postinst", "prerm", "postrm"):
        write(root / "DEBIAN" / script, (DEBIAN / script).read_text(), 0o755)
    kilobytes = sum(path.stat().st_size for path in files) >> 10
    needs = staged_tree.oldest_system(root / "usr")._asdict()
    control = filled("control.in", version=version, architecture=architecture, kilobytes=kilobytes, **needs)
    write(root / "DEBIAN/control", control)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", nargs="?", type=Path, default=Path("dist"), help="where it goes (default: dist)")
    folder = parser.parse_args().folder
    version = staged_tree.version()
    architecture = subprocess.check_output(["dpkg", "--print-architecture"], text=True).strip()
    folder.mkdir(parents=True, exist_ok=True)
    package = folder.resolve() / f"tusk_{version}_{architecture}.deb"
    with tempfile.TemporaryDirectory(prefix="tusk-deb-") as scratch:
        root = Path(scratch, "root")
        staged_tree.stage(root / "usr")
        if not staged_tree.is_portable(root / "usr"):
            raise SystemExit("tusk: the Debian package needs a build with Debian's libraries: set TUSK_TOOLCHAIN=apt")
        add_system_files(root)
        add_control_files(root, version, architecture)
        staged_tree.run("dpkg-deb", "--root-owner-group", "-Zzstd", "--build", root, package, quiet=True)
    print(package)


if __name__ == "__main__":
    try:
        main()
    except OSError as error:
        raise SystemExit(f"tusk: cannot make the Debian package: {error}") from None
