"""Read-only and noexec directories, each in a mount namespace of its own."""

import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import brokerbench

PACKAGE = Path(brokerbench.__file__).parent
PROGRAM = """
import brokerbench
with brokerbench.start_cluster() as kafka:
    kafka.produce("orders", "works")
"""


def run_with_mounts(*mounts):
    unshare, mount = (shutil.which(name, path=os.environ["SYSTEM_PATH"]) for name in ("unshare", "mount"))
    steps = [f'{mount} --bind -o {option} "{directory}" "{directory}"' for directory, option in mounts]
    command = [unshare, "--mount", "/bin/sh", "-ec", "; ".join([*steps, 'exec "$@"']), "sh", sys.executable]
    return subprocess.run([*command, "-c", PROGRAM], cwd=PACKAGE.parent, capture_output=True, text=True)


def test_a_read_only_installation_and_a_noexec_temporary_directory_work():
    shutil.rmtree(PACKAGE / "_runtime/out/compiled", ignore_errors=True)
    result = run_with_mounts((PACKAGE, "ro"), (tempfile.gettempdir(), "noexec"))
    assert (result.returncode, result.stderr) == (0, "")
    assert not (PACKAGE / "_runtime/out/compiled").exists()


def test_a_noexec_installation_is_explained():
    assert "mounted noexec" in run_with_mounts((PACKAGE, "noexec")).stderr


def test_a_read_only_temporary_directory_is_explained():
    stderr = run_with_mounts((tempfile.gettempdir(), "ro")).stderr
    assert "read-only file system" in stderr.split("Its stderr:")[1]
