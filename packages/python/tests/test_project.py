import asyncio
import os
import subprocess
import sys

import pytest
from support import fails, send

from ottla import AsyncBroker, Broker, connect

SECURE = "brokers: 3\ntls: true\nusers: [{username: alice, password: secret}]\n"


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    file = tmp_path_factory.mktemp("project") / "ottla.yaml"
    file.write_text(SECURE + "dataDir: stored\ntopics: [{name: orders, partitions: 3}]\n")
    return file


def test_a_marker_starts_a_project_to_which_others_connect(project, request):
    request.applymarker(pytest.mark.ottla(project=project, users={"bob": "other"}))
    broker = request.getfixturevalue("ottla")
    assert (len(broker.addresses), broker.cluster().ephemeral) == (3, True)
    assert broker.topic("orders").partition_count == 3
    assert send(broker, "orders", "a") is None
    login = {"ca": broker.ca_certificate, "username": "alice", "password": "secret"}
    with connect(broker.bootstrap_servers, **login) as remote:
        assert remote.addresses == broker.addresses
        assert send(remote, "orders", "b") is None
    again = asyncio.run(AsyncBroker.connect(broker.http_url, **login))
    assert len(again.sync.records("orders")) == 2
    with fails("OTTLA_NOT_AUTHENTICATED"):
        connect(broker.bootstrap_servers, ca=broker.ca_certificate)
    with fails("OTTLA_UNREACHABLE", "certificate"):
        connect(broker.http_url)


def test_connect_needs_an_address_and_ignores_another_brokers_details(ottla, monkeypatch):
    monkeypatch.delenv("OTTLA_BOOTSTRAP", raising=False)
    with fails("OTTLA_INVALID_ARGUMENT", "ottla run"):
        connect()
    with fails("OTTLA_INVALID_ARGUMENT", "host:port"):
        connect("127.0.0.1")
    with fails("OTTLA_INVALID_ARGUMENT", "http URL"):
        connect(ottla.http_url, tls=True)
    monkeypatch.setenv("OTTLA_BOOTSTRAP", ottla.bootstrap_servers)
    monkeypatch.setenv("OTTLA_BROKER_INFO", '{"bootstrapServers": "other"}')
    assert Broker.connect().cluster_id == ottla.cluster_id


def test_run_passes_its_broker_the_environment_the_terminal_and_the_exit_code(project):
    program = """
import os, ottla
ottla.connect().stop()
broker = ottla.connect()
password = broker.confluent_kafka_config()["sasl.password"]
print(broker.records("orders"), password, os.environ["NODE_OPTIONS"], os.environ["NODE_ENV"], os.isatty(0))
raise SystemExit(7)"""
    env = {**os.environ, "NODE_OPTIONS": "--require=./missing.js", "NODE_ENV": "test"}
    command = [sys.executable, "-m", "ottla", "run", "--", sys.executable, "-c", program]
    controller, terminal = os.openpty()
    with open(controller), open(terminal) as stdin:
        done = subprocess.run(command, cwd=project.parent, env=env, stdin=stdin, capture_output=True, text=True)
    assert (done.returncode, done.stdout) == (7, "[] secret --require=./missing.js test True\n"), done.stderr


def test_a_markers_topic_takes_precedence_over_the_file(project, request):
    request.applymarker(pytest.mark.ottla(project=project, topics=[{"name": "orders", "partitions": 5}]))
    assert request.getfixturevalue("ottla").topic("orders").partition_count == 5


def test_the_fixture_does_not_overrule_a_file_that_forbids_resets(tmp_path, request):
    file = tmp_path / "ottla.yaml"
    file.write_text("dataDir: stored\nconfig: {ottla.reset.enable: false}\n")
    request.applymarker(pytest.mark.ottla(project=file, ephemeral=False))
    with fails("OTTLA_NOT_ENABLED"):
        request.getfixturevalue("ottla")


def test_the_fixture_resets_a_data_directory_by_default(tmp_path, request):
    request.applymarker(pytest.mark.ottla(data_dir=tmp_path))
    assert request.getfixturevalue("ottla").cluster().reset_enabled
