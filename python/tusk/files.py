"""Where program and tasks find the files of addFile, addPyFile, addArchive, --files and --archives."""

from __future__ import annotations

import io
import os
import tempfile

from tusk.errors import PySparkRuntimeError


class SparkFiles:
    _root = ""

    @classmethod
    def get(cls, filename: str) -> str:
        return os.path.abspath(os.path.join(cls.getRootDirectory(), filename))

    @classmethod
    def getRootDirectory(cls) -> str:
        if not cls._root:
            raise PySparkRuntimeError("SparkContext or SparkSession should be created first.")
        return cls._root


def place_file(root: str, name: str, content: bytes, packed: bool) -> None:
    """Makes root/name appear whole. The workers of one runner may all do it at the same time."""
    target = os.path.join(root, name)
    with tempfile.TemporaryDirectory(dir=root, prefix=".adding-") as folder:
        path = os.path.join(folder, name)
        if packed:
            _unpack(io.BytesIO(content), path)
        else:
            with open(path, "wb") as file:
                file.write(content)
            os.chmod(path, 0o755)  # It may be a program for pipe().
        try:
            os.rename(path, target)
        except OSError:
            if not os.path.exists(target):
                raise


def _unpack(archive: io.BytesIO, folder: str) -> None:
    import tarfile  # Few programs need these two, and each session would pay for their import.
    import zipfile

    os.mkdir(folder)
    if archive.getbuffer()[:3] in (b"PK\3", b"PK\5"):
        zipfile.ZipFile(archive).extractall(folder)
        return
    try:
        tar = tarfile.open(fileobj=archive)
    except tarfile.ReadError:
        raise ValueError(f"{os.path.basename(folder)} is neither a zip nor a tar archive: use addFile") from None
    tar.extraction_filter = lambda member, _: member  # The loop checks, as older Pythons have no filters.
    inside = os.path.realpath(folder) + "/"
    for member in tar:
        names = [member.name, member.linkname] if member.islnk() else [member.name]
        if not all((os.path.realpath(os.path.join(folder, name)) + "/").startswith(inside) for name in names):
            raise ValueError(f"{member.name} in {os.path.basename(folder)} leads out of the archive: pack it anew")
        if not member.isdev():
            member.mode &= 0o755
            tar.extract(member, folder, set_attrs=not member.isdir())
