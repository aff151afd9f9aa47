"""Tests explain(), and its findings in the report of a failed test."""

import os
import sysconfig

import pytest

from ottla import Broker


def test_explain_returns_the_findings_of_a_group(ottla):
    ottla.produce("orders", [{"value": "early"}])
    for group in ("crm", "other"):
        ottla.seek(group, to="earliest", topic="orders")
    explanation = ottla.explain(group="crm")
    [finding] = explanation.findings
    assert (finding.cause, finding.problem, finding.group) == ("no-members", True, "crm")
    assert finding.remedy in explanation.text


def test_a_failure_shows_findings_only_if_they_are_available(pytester):
    pytester.makepyfile("""
        import os, confluent_kafka

        def test_starts_late(ottla):
            ottla.produce("orders", [{"value": "early"}])
            settings = {"group.id": "crm", "auto.offset.reset": "latest", "enable.partition.eof": True}
            consumer = confluent_kafka.Consumer(ottla.confluent_kafka_config(settings))
            consumer.subscribe(["orders"])
            message = consumer.poll(120)
            consumer.close()
            assert message.error() is None

        def test_has_no_consumer(ottla):
            assert False

        def test_loses_the_broker(ottla):
            os.kill(ottla.pid, 9)
            assert False
    """)
    result = pytester.runpytest_subprocess("-p", "no:asyncio", "-W", "error")
    result.assert_outcomes(failed=3)
    result.stdout.fnmatch_lines(
        [
            "*- Ottla's report -*",
            "Written since this test began: orders +1",
            'Group "crm": no members; orders-0 committed *',
            'Note: Group "crm" started at the end of "orders"*',
        ]
    )
    assert result.stdout.str().count("Note: Group") == 1
    assert result.stdout.str().count("The report is not available.") == 1


def test_a_failure_leaves_out_the_many_groups_that_got_everything(pytester):
    pytester.makepyfile("""
        def test_fails(ottla):
            ottla.produce("orders", [{"value": "early"}])
            for group in "abcdef":
                ottla.seek(group, to="latest", topic="orders")
            ottla.seek("crm", to="earliest", topic="orders")
            assert False
    """)
    result = pytester.runpytest_subprocess("-p", "no:asyncio")
    result.stdout.fnmatch_lines(['Problem: Group "crm"*'])
    result.stdout.no_fnmatch_line("*committed everything*")


def test_a_failure_without_a_reset_shows_only_its_own_events(pytester):
    pytester.makepyfile("""
        import time

        def test_passes(ottla_session):
            ottla_session.create_topic("earlier")
            time.sleep(0.05)  # The clocks of two processes differ in their resolution.

        def test_fails(ottla_session):
            time.sleep(0.05)
            ottla_session.create_topic("own")
            assert False
    """)
    output = pytester.runpytest_subprocess("-p", "no:asyncio").stdout.str()
    assert "topic own" in output
    assert "topic earlier" not in output


@pytest.mark.parametrize("year", [2001, 2101])
@pytest.mark.parametrize("fake_clock", ["freezegun.freeze_time", "time_machine.travel"])
def test_a_fake_clock_does_not_select_the_events_of_a_failure(pytester, fake_clock, year):
    pytester.makepyfile(f"""
        import freezegun, pytest, time_machine

        @pytest.fixture(scope="class")
        def fake_clock():
            with {fake_clock}("{year}-01-01"):
                yield

        @pytest.fixture
        def prepared(ottla_session):
            ottla_session.create_topic("prepared")

        @pytest.mark.usefixtures("fake_clock")
        class TestWithAFakeClock:
            def test_passes(self, ottla):
                ottla.create_topic("earlier")

            def test_fails(self, ottla_session, prepared):
                ottla_session.create_topic("own")
                assert False
    """)
    result = pytester.runpytest_subprocess("-p", "no:asyncio")
    result.assert_outcomes(passed=1, failed=1)
    result.stdout.fnmatch_lines(["*- Ottla's report -*", "*topic prepared*", "*topic own*"])
    result.stdout.no_fnmatch_line("*topic earlier*")


def test_a_suggested_command_uses_the_script_on_the_path(monkeypatch):
    monkeypatch.setenv("PATH", sysconfig.get_path("scripts"), prepend=os.pathsep)
    monkeypatch.delenv("UV", raising=False)
    with Broker.start() as broker:
        assert broker.info().cli_program == "ottla"


def test_a_report_omits_the_events_of_a_test_that_requested_the_broker_at_run_time(pytester):
    pytester.makepyfile("""
        def test_passes(request):
            request.getfixturevalue("ottla_session").create_topic("earlier")

        def test_fails(ottla_session):
            ottla_session.create_topic("own")
            assert False
    """)
    result = pytester.runpytest_subprocess("-p", "no:asyncio")
    result.assert_outcomes(passed=1, failed=1)
    result.stdout.fnmatch_lines(["*- Ottla's report -*", "*topic own*"])
    result.stdout.no_fnmatch_line("*topic earlier*")


def test_the_report_does_not_repeat_a_timed_out_wait(pytester):
    pytester.makepyfile("""
        def test_waits(ottla):
            ottla.produce("orders", [{"value": "only"}])
            ottla.records("orders", at_least=2, timeout=0.001)
    """)
    result = pytester.runpytest_subprocess("-p", "no:asyncio", "-rN")
    result.stdout.fnmatch_lines(["E*Written since this test began: orders +1", "*- Ottla's report -*", "Events:"])
    assert result.stdout.str().count("Written since") == 1
