"""The life of the child process, and environments that could prevent its start."""

import contextlib
import os
import select
import shutil
import signal
import socket
import subprocess
import sys
import sysconfig
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from support import PATIENCE, fails, is_alive, send, until

import ottla as package
from ottla import Broker

COMMAND = Path(sysconfig.get_path("scripts")) / "ottla"
ROUND_TRIP = """
import ottla
with ottla.Broker.start() as broker:
    broker.produce("orders", [{"value": "a"}])
    print(ottla.__file__, broker.records("orders")[0].text())
"""


@contextlib.contextmanager
def running(*command):
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


def output_of(*command, **options):
    return subprocess.check_output(command, text=True, timeout=PATIENCE, **options)


def round_trip():
    with Broker.start() as broker:
        broker.produce("orders", [{"value": "a"}])
        assert broker.records("orders")[0].text() == "a"


def script(tmp_path, text):
    path = tmp_path / "node"
    path.write_text(text)
    path.chmod(0o755)
    return str(path)


def files_below(folder):
    return {path for path in Path(folder).rglob("*") if path.is_file()}


def test_a_stopped_broker_leaves_nothing():
    descriptors = len(os.listdir("/dev/fd"))
    with Broker.start(tls=True) as broker:
        assert broker.running
    broker.stop()
    assert (broker.running, is_alive(broker.pid), os.path.exists(broker.ca_file)) == (False, False, False)
    assert len(os.listdir("/dev/fd")) <= descriptors
    with fails("OTTLA_NOT_RUNNING", "has been stopped"):
        broker.topics()


def test_a_call_reports_that_the_broker_died():
    with Broker.start(log_level="info") as broker:
        os.kill(broker.pid, signal.SIGKILL)
        until(lambda: not broker.running)
        with fails("OTTLA_NOT_RUNNING", "killed by signal 9") as caught:
            broker.topics()
    assert broker.log()[-1] in str(caught.value)


def test_killing_pytest_stops_its_cluster(tmp_path):
    (tmp_path / "test_hangs.py").write_text(
        "import pytest\n"
        "@pytest.mark.ottla(brokers=3, log_level='debug')\n"
        "def test_hangs(ottla):\n"
        "    print('\\npid', ottla.pid, flush=True)\n"
        "    input()\n"
    )
    with running(sys.executable, "-m", "pytest", "-s", tmp_path) as runner:
        pid = next(int(line.split()[1]) for line in runner.stdout if line.startswith("pid "))
        assert is_alive(pid)
        runner.kill()
        until(lambda: not is_alive(pid))


def test_a_forked_child_neither_stops_the_broker_nor_keeps_it_running():
    program = """
import os, sys, ottla
with ottla.Broker.start() as broker:
    if os.fork() == 0:
        broker.produce("orders", [{"value": "from the child"}])
        sys.exit()
    os.wait()
    text = broker.records("orders")[0].text()
    if child := os.fork():
        print(broker.pid, child, text, flush=True)
    sys.stdin.read()
"""
    with running(sys.executable, "-W", "ignore", "-c", program) as runner:
        pid, child, text = runner.stdout.readline().strip().split(" ", 2)
        assert text == "from the child"
        runner.kill()
        until(lambda: not is_alive(pid))
        assert is_alive(child)


def test_the_environment_of_the_application_is_ignored(monkeypatch):
    with socket.create_server(("127.0.0.1", 0)) as proxy:
        for name in ("http_proxy", "https_proxy", "all_proxy"):
            for spelling in (name, name.upper()):
                monkeypatch.setenv(spelling, f"http://127.0.0.1:{proxy.getsockname()[1]}")
        for name in ("no_proxy", "NO_PROXY"):
            monkeypatch.delenv(name, raising=False)
        monkeypatch.setenv("NODE_USE_ENV_PROXY", "1")
        monkeypatch.setenv("NODE_OPTIONS", "--require=./missing.js")
        monkeypatch.setenv("KAFKA_COMPRESSION_TYPE", "none")
        monkeypatch.setenv("KAFKA_NUM_PARTITIONS", "7")
        with Broker.start(topics=["orders"]) as broker:
            assert send(broker, "orders", "a") is None
            assert broker.topic("orders").partition_count == 1
        assert select.select([proxy], [], [], 0)[0] == []


def test_concurrent_first_uses_and_a_damaged_cache(tmp_path, monkeypatch):
    monkeypatch.setenv("OTTLA_CACHE_DIR", str(tmp_path / "a cache"))
    with ThreadPoolExecutor(3) as threads:
        for start in [threads.submit(round_trip) for _ in range(3)]:
            start.result()
    [cache] = tmp_path.rglob("*.core.*")

    intact = cache.read_bytes()
    for damaged in (intact[: len(intact) // 2], intact[:1000] + b"\xff" * (len(intact) - 1000)):
        cache.write_bytes(damaged)
        round_trip()
        assert cache.read_bytes() != damaged


def test_a_cache_folder_that_cannot_be_written(tmp_path, monkeypatch):
    # Permissions do not stop root, but nobody can create a folder below a file.
    (tmp_path / "file").touch()
    monkeypatch.setenv("OTTLA_CACHE_DIR", str(tmp_path / "file" / "cache"))
    round_trip()


def test_a_read_only_installation_in_a_path_with_spaces(tmp_path):
    site = tmp_path / "site packagés"
    shutil.copytree(Path(package.__file__).parent, site / "ottla")
    before = files_below(site)
    environment = {**os.environ, "PYTHONPATH": str(site), "XDG_CACHE_HOME": str(tmp_path / "cache")}
    environment.pop("OTTLA_CACHE_DIR", None)
    subprocess.run(["chmod", "-R", "a-w", site], check=True)
    try:
        assert output_of(sys.executable, "-B", "-c", ROUND_TRIP, env=environment) == f"{site}/ottla/__init__.py a\n"
    finally:
        subprocess.run(["chmod", "-R", "u+w", site], check=True)
    # Root could have written there despite the permissions.
    assert files_below(site) == before
    assert len(list((tmp_path / "cache" / "ottla").rglob("*.core.*"))) == 1


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("#!/bin/sh\necho libatomic is missing >&2\nexit 127\n", "(?s)exited with status 127.*libatomic is missing"),
        ("#!/bin/sh\nkill -9 $$\n", "killed by signal 9 before it was ready"),
        ("#!/lib/ld-missing.so\n", r"another C library \(glibc or musl\)"),
        ("""#!/bin/sh\necho '{"event":"ready","protocol":2}'\nexec sleep 600\n""", "protocol 2"),
    ],
)
def test_an_unusable_node_is_explained(tmp_path, monkeypatch, text, message):
    monkeypatch.setenv("OTTLA_NODE", script(tmp_path, text))
    with fails("OTTLA_START_FAILED", message):
        Broker.start()


def test_a_start_that_hangs_is_ended(tmp_path, monkeypatch):
    monkeypatch.setenv("OTTLA_NODE", script(tmp_path, "#!/bin/sh\nexec sleep 600\n"))
    children = []
    popen = subprocess.Popen
    with monkeypatch.context() as patch, fails("OTTLA_START_FAILED", "start_timeout"):
        patch.setattr(subprocess, "Popen", lambda *a, **k: children.append(popen(*a, **k)) or children[0])
        # Nothing reads these options, so writing them blocks.
        Broker.start(topics=[{"name": "a", "records": [{"value": "x" * 500_000}]}], start_timeout=0.2)
    assert not is_alive(children[0].pid)


def test_the_command(ottla, monkeypatch):
    monkeypatch.setenv("NODE_OPTIONS", "--require=./missing.js")
    assert ottla.version in output_of(sys.executable, "-m", "ottla", "--version")
    output_of(COMMAND, "produce", "orders", "--bootstrap-server", ottla.bootstrap_servers, input="typed\n")
    assert ottla.records("orders")[0].text() == "typed"

    monkeypatch.setenv("OTTLA_NODE", "/missing/node")
    failed = subprocess.run([COMMAND], capture_output=True, text=True)
    assert (failed.returncode, failed.stderr.split(",")[0]) == (1, 'ottla: OTTLA_NODE is "/missing/node"')


def test_the_command_passes_signals_and_its_exit_status():
    assert subprocess.run([COMMAND, "--no-such-flag"], capture_output=True).returncode > 0
    with running(COMMAND, "--managed", "--ephemeral", "--port", "0") as process:
        assert f'"pid":{process.pid},' in process.stdout.readline()
        process.terminate()
        assert process.wait(PATIENCE) == 0
