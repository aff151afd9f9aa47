"""The brokers of a cluster, and the leaders of its partitions."""

from dataclasses import dataclass
from typing import Literal


@dataclass(frozen=True)
class BrokerInfo:
    name: str
    version: str
    cluster_id: str
    node_id: int
    incarnation: str
    principal: str
    security_protocol: str
    sasl_mechanisms: list[str]
    openapi: str


@dataclass(frozen=True)
class BrokerTraffic:
    records_in: int
    bytes_in: int
    bytes_out: int


@dataclass(frozen=True)
class BrokerStatus:
    node_id: int
    host: str | None
    port: int | None
    rack: str | None
    state: Literal["running", "unreachable", "down"]
    """An `unreachable` broker does not respond, but the controller has not fenced it."""
    local_state: Literal["running", "down", "paused", "isolated"] | None
    """What `kill`, `pause` or `isolate` has done to the broker. It is None unless the broker belongs to a cluster."""
    traffic: BrokerTraffic | None


@dataclass(frozen=True)
class ClusterStatus:
    brokers: list[BrokerStatus]
    controllers: list[int]
    active_controller: int | None
    ephemeral: bool
    reset_enabled: bool
    may_alter: bool
    emulated_release: str | None = None
    kdc_enabled: bool = False


@dataclass(frozen=True)
class PartitionState:
    topic: str
    partition: int
    internal: bool
    leader: int | None
    replicas: list[int]
    isr: list[int]
