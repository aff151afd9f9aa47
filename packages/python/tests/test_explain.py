"""Tests explain(), and its findings in the report of a failed test."""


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
        import os, threading, confluent_kafka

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

        def test_gets_no_explanation(ottla, monkeypatch):
            monkeypatch.setattr(ottla, "explain", lambda **_: threading.Event().wait())
            assert False

        def test_loses_the_broker(ottla):
            os.kill(ottla.pid, 9)
            assert False
    """)
    result = pytester.runpytest_subprocess("-p", "no:asyncio", "-W", "error")
    result.assert_outcomes(failed=4)
    result.stdout.fnmatch_lines(["*- Ottla findings -*", 'Note: Group "crm" started at the end of "orders"*'])
    assert result.stdout.str().count("Ottla findings") == 1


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
