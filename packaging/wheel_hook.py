"""Hatchling's build hook: fills the wheel with what `cmake --install` installs.

An installer puts the wheel's scripts into PREFIX/bin and its data into PREFIX, so a virtual environment becomes
an installation like any other, in which CMake and the shells find their files.
"""

import importlib.util
import platform
import shutil
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

sys.path.insert(0, str(Path(__file__).parent))
import staged_tree  # noqa: E402


class WheelHook(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        self.scratch = tempfile.TemporaryDirectory(prefix="tusk-wheel-")
        prefix, scripts = Path(self.scratch.name, "prefix"), Path(self.scratch.name, "scripts")
        staged_tree.stage(prefix)
        # The build's own requirement knows newer Pythons than Debian's cloudpickle does.
        if (newer := importlib.util.find_spec("cloudpickle")) and newer.origin:
            bundled = prefix / "lib/tusk/python/bundled/cloudpickle"
            shutil.rmtree(bundled, ignore_errors=True)
            shutil.copytree(Path(newer.origin).parent, bundled, ignore=shutil.ignore_patterns("__pycache__"))
        scripts.mkdir()
        for link in (prefix / "bin").iterdir():
            shutil.copy(prefix / "lib/tusk/bin/tusk-front", scripts / link.name)
            link.unlink()
        build_data["shared_scripts"] = {str(path): path.name for path in scripts.iterdir()}
        # Each file is named, because hatchling would filter a folder by the project's patterns.
        files = [path for path in prefix.rglob("*") if path.is_file()]
        build_data["shared_data"] = {str(path): str(path.relative_to(prefix)) for path in files}
        # `tusk submit` serves any interpreter from lib/tusk/python. This copy is for `import tusk`.
        build_data["force_include"] = {str(staged_tree.ROOT / "python/tusk"): "tusk"}
        build_data["pure_python"] = False
        # By this tag an installer refuses the wheel on an older system or another processor.
        glibc_minor = staged_tree.oldest_system(prefix).glibc_minor
        build_data["tag"] = f"py3-none-manylinux_2_{glibc_minor}_{platform.machine()}"

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        self.scratch.cleanup()
