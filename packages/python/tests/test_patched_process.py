"""Runs the plugin beside the libraries with which tests patch HTTP, sockets, files and clocks."""

import pytest
from support import PATIENCE

# The first test starts the broker while the patch is in force, and the second is reset and reported under it.
TESTS = """
import pytest

def test_passes(patch, ottla):
    ottla.produce("orders", [{"value": "a"}])
    assert ottla.records("orders", at_least=1)[0].text() == "a"

def test_fails(patch, ottla):
    ottla.create_topic("evidence")
    pytest.fail("its own failure")
"""

PATCHES = {
    "vcr": "vcr.use_cassette('missing.yaml', record_mode='none')",
    "pytest_recording.network": "pytest_recording.network.blocking_context()",
    "httpretty": "httpretty.enabled(allow_net_connect=False)",
    "mocket": "mocket.Mocketizer(strict_mode=True)",
    "pook": "pook.use()",
    "responses": "responses.RequestsMock()",
    "freezegun": "freezegun.freeze_time('2001-01-01')",
}


@pytest.fixture
def run(pytester):
    def run_project(conftest, source=TESTS, *arguments):
        pytester.makeconftest(conftest)
        pytester.makepyfile(test_project=source)
        return pytester.runpytest_subprocess("-p", "no:asyncio", *arguments, timeout=PATIENCE)

    return run_project


def patching(module, manager):
    return f"import pytest, {module}\n@pytest.fixture\ndef patch():\n    with {manager}:\n        yield"


def assert_unaffected(result):
    result.assert_outcomes(passed=1, failed=1)
    result.stdout.fnmatch_lines(["E * its own failure", "*- Ottla's report -*", "* topic-created: *evidence*"])


@pytest.mark.parametrize("module", PATCHES)
def test_a_patch_does_not_reach_the_fixture(run, module):
    assert_unaffected(run(patching(module, PATCHES[module])))


def test_a_fake_file_system_prevents_only_the_start(run):
    source = """
def test_is_too_late(fs, request):
    request.getfixturevalue("ottla")

def test_fails(ottla, fs):
    ottla.create_topic("evidence")
    assert False, "its own failure"

def test_stops(fs, ottla):
    ottla.stop()
"""
    result = run("", source)
    result.assert_outcomes(failed=2, passed=1)
    result.stdout.fnmatch_lines(["E * Request ottla or ottla_session before fs.", "* topic-created: *evidence*"])


def test_a_cassette_does_not_see_a_connection_with_tls(run):
    source = """
import ottla as package, pytest

@pytest.mark.vcr
@pytest.mark.ottla(tls=True)
def test_connects(ottla):
    assert package.connect(ottla.bootstrap_servers, ca=ottla.ca_certificate).topics() == []
"""
    run("", source).assert_outcomes(passed=1)


@pytest.mark.parametrize("flag", ["--disable-socket", "--allow-hosts=127.0.0.2"])
def test_blocked_sockets_do_not_reach_the_fixture(run, flag):
    assert_unaffected(run(patching("contextlib", "contextlib.nullcontext()"), TESTS, flag))


@pytest.mark.parametrize(
    "patch", ["import gevent.monkey; gevent.monkey.patch_all()", "import eventlet; eventlet.monkey_patch()"]
)
@pytest.mark.parametrize("is_early", [False, True])
def test_green_threads_run_while_a_call_waits(pytester, run, patch, is_early):
    source = """
import threading, time

def test_waits(ottla):
    def application():
        time.sleep(0.2)
        ottla.produce("orders", [{"value": "late"}])

    ottla.create_topic("orders")
    threading.Thread(target=application).start()
    assert ottla.records("orders", at_least=1)[0].text() == "late"

def test_fails(ottla):
    ottla.create_topic("evidence")
    assert False, "its own failure"

def test_starts_with_more_options_than_a_pipe_holds_and_stops_without_a_kill():
    from ottla import Broker, _process
    _process._STOP_TIMEOUT_SECONDS = 3600
    with Broker.start(topics=[{"name": "large", "records": [{"value": "x" * 500_000}]}]) as broker:
        assert len(broker.records("large")[0].value) == 500_000
"""
    # pytest imports a plugin from -p before the installed ones, and conftest.py after them.
    pytester.makepyfile(early=patch if is_early else "")
    result = run("" if is_early else patch, source, "-p", "early")
    result.assert_outcomes(passed=2, failed=1)
    result.stdout.fnmatch_lines(["*- Ottla's report -*", "* topic-created: *evidence*"])


@pytest.mark.parametrize("effect", ["RuntimeError('broken')", "pytest.fail.Exception('broken')"])
@pytest.mark.parametrize("target", ["json.loads", "threading.Thread.start"])
def test_a_broken_report_leaves_the_result(run, target, effect):
    source = f"""
import pytest, unittest.mock

def test_fails(ottla, monkeypatch):
    monkeypatch.setattr({target!r}, unittest.mock.Mock(side_effect={effect}))
    assert False, "its own failure"

def test_follows(ottla):
    pass
"""
    result = run("", source)
    result.assert_outcomes(passed=1, failed=1)
    result.stdout.fnmatch_lines(["E * its own failure*", "*- Ottla's report -*"])


def test_a_failed_call_ends_under_a_frozen_clock(run):
    source = """
import freezegun, ottla as package, pytest

def test_fails(ottla, monkeypatch):
    monkeypatch.setattr(ottla._port, "_exchange", lambda *_: (502, b""))
    with freezegun.freeze_time("2001-01-01"), pytest.raises(package.OttlaError, match="status 502"):
        ottla.topics()
    monkeypatch.undo()
"""
    run("", source).assert_outcomes(passed=1)


@pytest.mark.parametrize("module", ["vcr", "httpretty", "unittest.mock"])
def test_a_patch_that_was_active_during_the_import_does_not_outlast_its_end(pytester, module):
    manager = PATCHES.get(module, "unittest.mock.patch('socket.socket')")
    script = pytester.makepyfile(f"""
        import asyncio, {module}
        with {manager}:
            import ottla
        with ottla.Broker.start() as broker:
            broker.create_topic("orders")
            print(broker.topics()[0].name)
    """)
    assert pytester.runpython(script).outlines == ["orders"]
