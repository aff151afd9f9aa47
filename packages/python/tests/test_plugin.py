"""Runs pytest on small projects, as a user would."""

import re

import pytest
from support import is_alive


@pytest.fixture
def run(pytester):
    def run_project(source, *arguments):
        pytester.makepyfile(test_project=source)
        return pytester.runpytest_subprocess("--strict-markers", "-p", "no:asyncio", "-W", "error", *arguments)

    return run_project


def test_tests_share_a_broker_that_is_reset(pytester, run):
    pytester.makeini("[pytest]\nottla_timeout = 99")
    pytester.makeconftest("""
        import pytest

        @pytest.fixture(scope="session")
        def ottla_options():
            return {"topics": [{"name": "seeded", "records": [{"value": "seed"}]}], "config": {"num.partitions": 2}}
    """)
    result = run("""
        import pytest

        pytestmark = pytest.mark.ottla(topics=["of-module", "seeded"])

        def texts(ottla, topic):
            return [record.text() for record in ottla.records(topic)]

        @pytest.mark.parametrize("attempt", [1, 2])
        def test_starts_clean(ottla, ottla_session, attempt):
            assert (ottla, ottla.timeout) == (ottla_session, 99)
            assert (texts(ottla, "seeded"), texts(ottla, "of-module"), ottla.faults()) == (["seed"], [], [])
            ottla.create_topic("orders", partitions=3)
            for topic in ("seeded", "of-module"):
                ottla.produce(topic, [{"value": "left over"}])
            ottla.fault(api="Produce", disconnect=True)
            ottla.timeout = 1

        @pytest.mark.ottla(topics=[{"name": "own", "partitions": 4, "records": [{"value": "a"}]}])
        def test_topics_need_no_other_broker(ottla, ottla_session):
            assert ottla is ottla_session
            ottla.produce("own", [{"value": "b"}])
            ottla.reset()
            assert (ottla.topic("own").partition_count, texts(ottla, "own")) == (4, ["a"])
            ottla.produce("state", [{"value": "kept"}])

        @pytest.mark.ottla(keep_topics=["state"])
        def test_keeps_topics(ottla):
            assert sorted(topic.name for topic in ottla.topics()) == ["of-module", "seeded", "state"]
            assert (texts(ottla, "state"), len(ottla.snapshots())) == (["kept"], 1)

        def test_a_marker_ends_with_its_test(ottla_session):
            ottla_session.reset(delete_topics=True)
            assert [topic.name for topic in ottla_session.topics()] == ["seeded"]

        @pytest.mark.ottla(config={"log.retention.ms": 5}, topics=[{"name": "seeded", "partitions": 5}])
        def test_other_options_get_another_broker(ottla, ottla_session):
            assert ottla is not ottla_session
            assert [ottla.topic(name).partition_count for name in ("of-module", "seeded")] == [2, 5]

        @pytest.mark.ottla(data_dir="data")
        @pytest.mark.parametrize("attempt", [1, 2])
        def test_a_stopped_broker_is_replaced(ottla, attempt):
            assert texts(ottla, "of-module") == []
            ottla.produce("of-module", [{"value": "on disk"}])
            ottla.stop()
    """)
    result.assert_outcomes(passed=8)


def test_the_reset_precedes_the_other_fixtures(run):
    result = run("""
        import pytest

        @pytest.fixture(autouse=True)
        def arranged(ottla_session):
            ottla_session.produce("orders", [{"value": "arranged"}])

        @pytest.mark.parametrize("attempt", [1, 2])
        def test_keeps_the_record(ottla, attempt):
            assert len(ottla.records("orders")) == 1

        def test_gets_no_reset(ottla_session):
            assert len(ottla_session.records("orders")) == 2
    """)
    result.assert_outcomes(passed=3)


def test_a_marker_cannot_separate_a_test_from_its_application(run):
    result = run("""
        import pytest

        @pytest.fixture(scope="session")
        def ottla_options():
            return {"topics": ["orders"]}

        @pytest.fixture(scope="session", autouse=True)
        def application(ottla_session):
            pass

        @pytest.mark.ottla(topics=[{"name": "orders", "records": [{"value": "a"}]}])
        def test_seeds_a_topic(ottla, ottla_session):
            pass

        @pytest.mark.ottla(config={"num.partitions": 2})
        def test_changes_a_setting(ottla):
            pass

        @pytest.mark.ottla(topics=["orders", "refunds"], delete_topics=False)
        def test_adds_a_topic(ottla):
            pass
    """)
    result.assert_outcomes(passed=1, errors=2)
    result.stdout.fnmatch_lines(["*second broker*changes topics of*", "*second broker*changes config of*"])


def test_a_cluster_is_repaired_for_the_next_test(run):
    result = run("""
        import pytest

        pytestmark = pytest.mark.ottla(brokers=3, topics=[{"name": "orders", "replicas": 3}])
        pids = set()

        @pytest.mark.parametrize("attempt", [1, 2])
        def test_breaks_the_cluster(ottla, attempt):
            pids.add(ottla.pid)
            assert (len(pids), len(ottla.topic("orders").partitions[0].isr)) == (1, 3)
            ottla.kill(1)
            ottla.isolate(2)
            ottla.pause(3)
    """)
    result.assert_outcomes(passed=2)


def test_few_brokers_are_kept(run):
    result = run("""
        import pytest

        brokers = []
        cases = [pytest.param(n, marks=pytest.mark.ottla(config={"num.partitions": n})) for n in (1, 2, 3, 4)]

        @pytest.mark.parametrize("n", cases)
        def test_with_own_options(ottla, ottla_session, n):
            brokers.append(ottla)
            assert ottla_session.running
            assert [broker for broker in brokers if broker.running] == brokers[-3:]
    """)
    result.assert_outcomes(passed=4)


def test_each_xdist_worker_has_one_broker(run):
    source = """
        import pytest

        @pytest.mark.parametrize("attempt", range(6))
        def test_fails(ottla, worker_id, attempt):
            ottla.create_topic("orders")
            pytest.fail(f"<{worker_id} {ottla.pid}>", pytrace=False)
    """
    result = run(source, "-n", "2")
    result.assert_outcomes(failed=6)
    pairs = set(re.findall(r"<(gw\d) (\d+)>", result.stdout.str()))
    assert len(pairs) == len(dict(pairs)) == len({pid for _, pid in pairs}) == 2
    assert not any(is_alive(pid) for _, pid in pairs)
    assert result.stdout.str().count("Ottla's report") == 6


def test_a_failure_is_reported_with_its_cause(run):
    result = run("""
        import os, pytest, confluent_kafka

        def test_passes(ottla):
            ottla.create_topic("of-another-test")

        def test_loses_a_record(ottla):
            ottla.create_topic("paid", configs={"max.message.bytes": 100})
            ottla.fault(api="Produce", topic="payed", disconnect=True)
            producer = confluent_kafka.Producer(ottla.confluent_kafka_config())
            producer.produce("paid", "x" * 500)
            producer.flush()
            ottla.records("paid", at_least=1, timeout=0.1)

        def test_loses_the_broker(ottla):
            os.kill(ottla.pid, 9)
            assert False

        @pytest.mark.ottla(topic="orders")
        def test_misspells_an_option(ottla):
            pass

        @pytest.mark.ottla("orders")
        def test_omits_the_keyword(ottla):
            pass
    """)
    result.assert_outcomes(passed=1, failed=2, errors=2)
    result.stdout.fnmatch_lines(
        [
            "The ottla marker has the unknown option 'topic'. The options are *topics, *",
            "The ottla marker takes only keyword arguments*",
            "E * OTTLA_TIMEOUT: *",
            "*- Ottla's report -*",
            'Fault {*"payed"*} was never hit. The nearest miss: *',
            "* record-rejected: *",
            "*- Ottla's report -*",
            "*The broker was killed by signal 9.",
        ]
    )
    result.stdout.no_fnmatch_line("* topic-created: *of-another-test*")
    result.stdout.no_fnmatch_line("*_http.py*")
