"""Runs the guide's examples word for word. The first line of each names its file."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest

from brokerbench import start_cluster

GUIDE = (Path(__file__).parents[2] / "docs/guides/testing-python.md").read_text("utf-8")
EXAMPLES = re.findall(r"^```python\n(.*?)^```$", GUIDE, re.MULTILINE | re.DOTALL)


@pytest.fixture
def project(pytester):
    for code in EXAMPLES:
        (pytester.path / code.splitlines()[0].removeprefix("# ")).write_text(code, "utf-8")
    return pytester


def test_the_tests_pass(project):
    tests = sum(code.count("def test_") for code in EXAMPLES)
    assert tests > 0
    project.runpytest_subprocess().assert_outcomes(passed=tests, warnings=0)


def test_the_script_runs(project):
    result = project.run(sys.executable, "script.py")
    assert (result.ret, result.outlines) == (0, ["b'hello'"])


def test_a_failed_test_prints_findings_and_a_command_that_opens_its_bundle(pytester):
    pytester.makepyfile(
        """
        from confluent_kafka import Producer

        def test_passes(kafka):
            kafka.produce("orders", "passed")

        def test_fails(kafka):
            kafka.create_topics("orders")
            kafka.faults.add(client="shop", api="Produce", error="MESSAGE_TOO_LARGE", count=1)
            producer = Producer({"bootstrap.servers": kafka.bootstrap, "client.id": "shop"})
            for value in ("rejected", "failed"):
                producer.produce("orders", value)
                producer.flush()
            kafka.wait_for_records("orders", 2, timeout=0.1)
        """
    )
    (option,) = re.findall(r"^pytest (--kafka-failure-dir=\S+)$", GUIDE, re.MULTILINE)
    result = pytester.runpytest_subprocess(option, "--show-capture=no")
    result.assert_outcomes(passed=1, failed=1)
    report = result.stdout.str().split("- Kafka -")[1]
    assert "[injected-fault]" in report
    assert "_server.py" not in result.stdout.str()

    (bundle,) = (pytester.path / option.split("=")[1]).iterdir()
    with start_cluster(bundle=bundle) as cluster:
        assert [record.value for record in cluster.wait_for_records("orders", 1)] == [b"failed"]

    (command,) = re.findall(r"^\s*(.* -m brokerbench open .*)$", report, re.MULTILINE)
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen(f"{command} --ephemeral --ready-json", shell=True, **pipes) as opened:
        workbench = json.loads(opened.stdout.readline())["workbench"]
        page = pytester.run(sys.executable, "-c", f"import urllib.request as r; print(r.urlopen({workbench!r}).read())")
        assert "<script" in page.stdout.str()
        opened.communicate()
