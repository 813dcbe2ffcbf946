"""Each condition works, or fails at once with its cause. wheel.test.ts has put a space into every path."""

import os
import select
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import pytest

from brokerbench import ClusterError, start_cluster

RUNNER = """
import os, sys, brokerbench
cluster = brokerbench.start_cluster()
if os.fork() == 0:
    # This child keeps the cluster's stdin open until the test closes ours.
    sys.stdin.read()
    os._exit(0)
print(cluster._server.ready["dataDirectory"], flush=True)
sys.stdin.read()
"""


def test_a_run_ends_although_a_test_has_forked(pytester):
    pytester.makepyfile(
        """
        import multiprocessing, time

        fork = multiprocessing.get_context("fork")

        def test_leaves_a_child(kafka):
            fork.Process(target=time.sleep, args=(300,), daemon=True).start()

        def test_a_child_can_use_the_cluster_but_not_stop_it(kafka):
            child = fork.Process(target=lambda: (kafka.produce("orders", "from a child"), kafka.stop()))
            child.start()
            child.join()
            assert kafka.wait_for_records("orders", 1)[0].value == b"from a child"

        def test_the_cluster_stops_without_being_killed(kafka):
            kafka.stop()
            assert kafka._server._process.returncode == 0
        """
    )
    pytester.runpytest_subprocess("-W", "error", timeout=120).assert_outcomes(passed=3)


def test_the_cluster_ends_with_a_killed_runner_whose_child_lives_on():
    with subprocess.Popen([sys.executable, "-c", RUNNER], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as runner:
        directory = Path(runner.stdout.readline().decode().strip())
        assert directory.name.startswith("brokerbench-")
        assert directory.is_dir()
        runner.kill()
        runner.wait()
        deadline = time.monotonic() + 60
        while directory.exists():
            assert time.monotonic() < deadline
            time.sleep(0.05)


def test_a_killed_cluster_is_reported_and_its_files_are_removed():
    with start_cluster() as cluster:
        ready = cluster._server.ready
        os.kill(ready["pid"], signal.SIGKILL)
        with pytest.raises(ClusterError, match="killed by signal 9"):
            cluster.produce("orders", "lost")
    assert not Path(ready["dataDirectory"]).exists()


def test_proxy_settings_and_node_options_are_ignored(monkeypatch, tmp_path):
    with socket.create_server(("127.0.0.1", 0)) as proxy:
        for name in ("HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "ALL_PROXY"):
            monkeypatch.setenv(name, f"http://127.0.0.1:{proxy.getsockname()[1]}")
        monkeypatch.setenv("NODE_OPTIONS", "--require ./missing.js")
        with start_cluster(schema_registry=True) as cluster:
            cluster.produce("orders", "direct")
            assert " open " in cluster.save_bundle(tmp_path, "direct")
        assert select.select([proxy], [], [], 0)[0] == []


def test_an_installed_node_can_be_selected(monkeypatch, tmp_path):
    node = tmp_path / "my-node"
    node.write_text(f'#!/bin/sh\n: > "$0.ran"\nexec "{os.environ["INSTALLED_NODE"]}" "$@"\n')
    node.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("BROKERBENCH_NODE", node.name)
    start_cluster().stop()
    assert node.with_suffix(".ran").exists()


@pytest.mark.parametrize(
    ("content", "message"),
    [
        (None, "BROKERBENCH_NODE is .* not an executable file"),
        (b"\xcf\xfa\xed\xfe built for macOS", "built for a platform other than"),
        (b"#!/lib/loader-of-another-libc\n", "Linux with glibc"),
        (b"#!/bin/sh\necho 'GLIBC_2.99 not found' >&2\nexit 127\n", "status 127. Its stderr:\nGLIBC_2.99 not found"),
        (b"#!/bin/sh\necho 'Welcome'\n", "printed b'Welcome"),
    ],
)
def test_a_node_that_cannot_run_here_is_explained(monkeypatch, tmp_path, content, message):
    node = tmp_path / "node"
    if content is not None:
        node.write_bytes(content)
        node.chmod(0o755)
    monkeypatch.setenv("BROKERBENCH_NODE", str(node))
    with pytest.raises(ClusterError, match=message):
        start_cluster()
