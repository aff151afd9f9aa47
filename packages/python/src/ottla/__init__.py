"""Ottla, a Kafka broker for tests and development.

with ottla.Broker.start(topics=["orders"]) as broker:
    run_my_app(broker.bootstrap_servers)
    [order] = broker.records("orders", at_least=1)
"""

from . import models
from ._acls import AclRule
from ._aio import AsyncChaos, AsyncFault
from ._broker import AsyncBroker, Broker
from ._chaos import Chaos
from ._control.delivery import RecordIdentity
from ._errors import OttlaError, StartError
from ._faults import Fault
from ._options import NewTopic
from ._records import NewRecord, Record
from ._schemas import NewReference, NewSchema

connect = Broker.connect

__all__ = [
    "AclRule",
    "AsyncBroker",
    "AsyncChaos",
    "AsyncFault",
    "Broker",
    "Chaos",
    "Fault",
    "NewRecord",
    "NewReference",
    "NewSchema",
    "NewTopic",
    "OttlaError",
    "Record",
    "RecordIdentity",
    "StartError",
    "connect",
    "models",
]
