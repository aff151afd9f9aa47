import threading

import billing
import pytest


@pytest.fixture(scope="session")
def ottla_options():
    return {"topics": [{"name": "orders", "partitions": 3}, "invoices", "rejected-orders"]}


@pytest.fixture(scope="session", autouse=True)
def application(ottla_session):
    """The service stays connected from test to test, while the `ottla` fixture empties its topics."""
    stopping = threading.Event()
    thread = threading.Thread(target=billing.run, args=(ottla_session.bootstrap_servers, stopping), daemon=True)
    thread.start()
    ottla_session.wait_for(group="billing", members=1)
    yield
    stopping.set()
    thread.join(timeout=30)
