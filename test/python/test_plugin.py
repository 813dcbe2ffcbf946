"""The fixtures and the marker, in pytest runs of their own."""


def test_markers_choose_the_cluster(pytester):
    pytester.makepyfile(
        """
        import pytest
        from brokerbench import Topic

        pytestmark = pytest.mark.kafka(topics=[Topic("orders", partitions=2)])
        seen = {}

        def test_first(kafka, kafka_session):
            assert kafka is kafka_session
            assert kafka.produce("orders", "left behind", partition=1) == (1, 0)
            kafka.kill_broker(1)

        @pytest.mark.kafka(topics=[Topic("orders", replication_factor=5)])
        def test_with_a_wrong_topic(kafka): ...

        @pytest.mark.kafka("orders")
        def test_with_a_wrong_marker(kafka): ...

        @pytest.mark.kafka(schema_registry=True)
        def test_with_other_options(kafka, kafka_session):
            assert kafka.schema_registry_url and not kafka_session.schema_registry_url
            assert kafka.produce("orders", "from the module's marker", partition=1) == (1, 0)
            seen["other"] = kafka

        def test_is_reset(kafka, kafka_session):
            assert kafka is kafka_session and seen["other"].is_running
            assert kafka.wait_for_records("orders", 0) == []

        @pytest.mark.kafka(properties={"num.partitions": 2})
        def test_replaces_the_other_cluster(kafka):
            assert not seen["other"].is_running
            kafka.stop()

        @pytest.mark.kafka(properties={"num.partitions": 2})
        def test_gets_a_new_cluster(kafka):
            kafka.produce("orders", "works")
        """
    )
    result = pytester.runpytest_subprocess("--strict-markers", "-W", "error")
    result.assert_outcomes(passed=5, errors=2)
    result.stdout.re_match_lines([r"E .*ClusterError: .*(?i:replica)", r"E .*only keyword arguments"])
    assert "- Kafka -" not in result.stdout.str()


def test_a_session_fixture_can_keep_its_topics(pytester):
    pytester.makepyfile(
        """
        import pytest
        from brokerbench import Topic

        @pytest.fixture(scope="session", autouse=True)
        def topics(kafka_session):
            kafka_session.create_topics(Topic("orders", partitions=2))
            kafka_session.set_baseline(topics=True)

        @pytest.mark.parametrize("number", range(2))
        def test_finds_them_empty(kafka, number):
            assert kafka.produce("orders", "first", partition=1) == (1, 0)
        """
    )
    pytester.runpytest_subprocess().assert_outcomes(passed=2)


def test_each_xdist_worker_has_one_cluster_and_reports_its_failures(pytester, monkeypatch):
    pytester.makepyfile(
        """
        import pytest

        @pytest.fixture
        def fails_at_the_end(kafka):
            yield
            assert False

        @pytest.mark.parametrize("number", range(4))
        def test_records_its_cluster(kafka, worker_id, number):
            assert kafka.produce("orders", "only this one") == (0, 0)
            with open(f"cluster-{number}", "w") as file:
                file.write(f"{worker_id} {kafka.bootstrap}")

        def test_fails_in_its_teardown(kafka, fails_at_the_end):
            kafka.produce("orders", "evidence")
        """
    )
    monkeypatch.setenv("BROKERBENCH_FAILURE_DIR", "failed tests")
    result = pytester.runpytest_subprocess("-n", "2", "--junitxml=report.xml")
    result.assert_outcomes(passed=5, errors=1)
    pairs = {tuple(path.read_text().split()) for path in pytester.path.glob("cluster-*")}
    assert len(pairs) == len({bootstrap for _, bootstrap in pairs}) == 2
    (bundle,) = (pytester.path / "failed tests").iterdir()
    assert bundle.name in result.stdout.str()
    assert bundle.name in (pytester.path / "report.xml").read_text("utf-8")
