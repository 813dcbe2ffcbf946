"""The fixtures `kafka` and `kafka_session`, the `kafka` marker, and bundles of failed tests."""

from __future__ import annotations

import os
from collections.abc import Generator, Iterator
from typing import Any, cast

import pytest

from ._cluster import Cluster, start_cluster
from ._errors import ClusterError
from ._options import ClusterOptions, to_flags

__tracebackhide__ = True


class _Clusters:
    """The clusters of one process: the one with default options, and the one with other options that was used last."""

    def __init__(self) -> None:
        self._by_flags: dict[tuple[str, ...], Cluster] = {}

    def get(self, options: ClusterOptions) -> Cluster:
        flags = tuple(to_flags(options))
        default_flags = tuple(to_flags({}))
        for other, cluster in list(self._by_flags.items()):
            is_replaced = flags != default_flags and other not in (flags, default_flags)
            if is_replaced or not cluster.is_running:
                self._by_flags.pop(other).stop()
        if flags not in self._by_flags:
            self._by_flags[flags] = start_cluster(**options)
        return self._by_flags[flags]

    def stop(self) -> None:
        while self._by_flags:
            self._by_flags.popitem()[1].stop()


_CLUSTERS = pytest.StashKey[_Clusters]()
_TEST_CLUSTER = pytest.StashKey[Cluster]()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.getgroup("brokerbench").addoption(
        "--kafka-failure-dir",
        metavar="DIR",
        default=os.environ.get("BROKERBENCH_FAILURE_DIR"),
        help="save the records of each failed test in DIR, and print the findings (default: $BROKERBENCH_FAILURE_DIR)",
    )


def pytest_configure(config: pytest.Config) -> None:
    options = ", ".join(ClusterOptions.__annotations__)
    config.addinivalue_line("markers", f"kafka({options}): options of the cluster in the kafka fixture")
    # Not a session fixture, which would stop the clusters before a failed teardown of the last test is reported.
    clusters = config.stash[_CLUSTERS] = _Clusters()
    config.add_cleanup(clusters.stop)


@pytest.fixture
def kafka(request: pytest.FixtureRequest) -> Iterator[Cluster]:
    """A Kafka cluster that is reset before each test. Configure it with `@pytest.mark.kafka(...)`."""
    options = _read_markers(request.node)
    # The reset creates the topics, so tests that differ only in their topics share a cluster.
    topics = options.pop("topics", ())
    cluster = request.config.stash[_CLUSTERS].get(options)
    try:
        cluster.reset(topics=topics)
    except ClusterError:
        _stop_if_broken(cluster)
        raise
    request.node.stash[_TEST_CLUSTER] = cluster
    yield cluster
    cluster.faults.warn_of_unmatched()


@pytest.fixture(scope="session")
def kafka_session(pytestconfig: pytest.Config) -> Cluster:
    """The cluster with default options, without a reset: for fixtures that outlive a test."""
    return pytestconfig.stash[_CLUSTERS].get({})


@pytest.hookimpl(hookwrapper=True, tryfirst=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    report: pytest.TestReport = (yield).get_result()
    directory = item.config.getoption("kafka_failure_dir")
    if not (report.failed and directory and _TEST_CLUSTER in item.stash):
        return
    cluster = item.stash[_TEST_CLUSTER]
    # One bundle is enough if the teardown fails too.
    del item.stash[_TEST_CLUSTER]
    try:
        text = cluster.save_bundle(item.config.invocation_params.dir / directory, item.nodeid)
    except ClusterError as error:
        text = f"No bundle was saved. {error}"
    # As part of the traceback, the text also reaches JUnit XML, and is shown with --show-capture=no.
    if add_section := getattr(report.longrepr, "addsection", None):
        add_section("Kafka", text)
    else:
        report.sections.append(("Kafka", text))


def _stop_if_broken(cluster: Cluster) -> None:
    """Gives the next test a new cluster, unless only the topics in this test's marker were wrong."""
    try:
        cluster.reset()
    except ClusterError:
        cluster.stop()


def _read_markers(item: pytest.Item) -> ClusterOptions:
    """For each option, a test's marker overrides that of its class, which overrides that of its module."""
    options: dict[str, object] = {}
    for marker in item.iter_markers("kafka"):
        if marker.args:
            raise TypeError("The kafka marker takes only keyword arguments, such as topics=['orders'].")
        options = {**marker.kwargs, **options}
    return cast(ClusterOptions, options)
