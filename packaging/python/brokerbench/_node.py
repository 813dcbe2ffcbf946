"""Finds the Node binary and the build that the wheel contains."""

import errno
import os
import shlex
import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path

from ._errors import ClusterError

RUNTIME = Path(__file__).resolve().parent / "_runtime"
CLI = RUNTIME / "src-main" / "setup" / "brokerbench.mjs"


def find_node() -> str:
    selected = os.environ.get("BROKERBENCH_NODE")
    if not selected:
        return str(RUNTIME / ("node.exe" if sys.platform == "win32" else "node"))
    found = shutil.which(selected)
    if found is None:
        raise ClusterError(
            f"BROKERBENCH_NODE is {selected!r}, which is not an executable file or a command on the PATH. "
            "Set it to Node 20.19 or newer, or unset it to use the bundled Node."
        )
    return str(Path(found).absolute())


def serve_command(node: str) -> list[str]:
    """The CLI rejects a Node that is too old. The bundled one needs no check, and starts sooner without the CLI."""
    if Path(node).parent == RUNTIME:
        return [node, str(RUNTIME / "out" / "main" / "serve.js")]
    return [node, str(CLI), "serve"]


def node_environment() -> dict[str, str]:
    """Leaves out settings meant for the user's own Node programs, such as a preloaded script or a proxy."""
    return {name: value for name, value in os.environ.items() if name not in ("NODE_OPTIONS", "NODE_USE_ENV_PROXY")}


def explain_launch_failure(node: str, error: OSError) -> str:
    cause = f"Cannot run {node}: {error.strerror}."
    if isinstance(error, PermissionError):
        return (
            f"{cause} The file is not executable, or its file system is mounted noexec. "
            "Install brokerbench in a directory that allows programs to run."
        )
    # On Linux, a binary for another C library fails with ENOENT because its loader is missing.
    if error.errno in (errno.ENOEXEC, errno.ENOENT):
        return (
            f"{cause} It is missing, or was built for a platform other than {sysconfig.get_platform()}. "
            "Reinstall brokerbench on this machine. It supports Linux with glibc, macOS and Windows, on x64 and ARM64."
        )
    return cause


def cli_command() -> str:
    """Returns a command that runs the CLI from any shell, even if this virtual environment is not activated there."""
    words = [sys.executable, "-m", "brokerbench"]
    return subprocess.list2cmdline(words) if sys.platform == "win32" else shlex.join(words)
