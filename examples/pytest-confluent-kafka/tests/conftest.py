import threading

import billing
import pytest
from ottla import Ottla


@pytest.fixture(scope="session")
def broker():
    ottla = Ottla("--topic", "orders:3", "--topic", "invoices", "--topic", "rejected-orders")
    yield ottla
    ottla.stop()


@pytest.fixture(scope="session")
def application(broker):
    stopping = threading.Event()
    thread = threading.Thread(target=billing.run, args=(broker.bootstrap_servers, stopping), daemon=True)
    thread.start()
    yield
    stopping.set()
    thread.join(timeout=30)


@pytest.fixture
def kafka(broker, application):
    """A broker with empty topics and no faults. The application stays connected from test to test."""
    broker.wait_for(group="billing", members=1)
    broker.reset()
    yield broker
    # Work that is still in progress would otherwise write its output during the next test.
    broker.wait_for(group="billing", lag=0)
