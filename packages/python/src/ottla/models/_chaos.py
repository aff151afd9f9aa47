"""Runs of chaos."""

from dataclasses import dataclass
from typing import Literal

from ._faults import FaultRule

ChaosKind = Literal[
    "error",
    "lost-response",
    "delay",
    "disconnect",
    "throttle",
    "rebalance",
    "expire-member",
    "coordinator-move",
    "leader-change",
    "broker-restart",
    "crash",
]
ChaosIntensity = Literal["gentle", "normal", "harsh"]


@dataclass(frozen=True)
class CrashMoment:
    """A moment at which a crash would do the most harm. The broker holds the application there."""

    number: int
    description: str
    client_id: str
    group: str | None


@dataclass(frozen=True)
class CrashWait:
    moment: CrashMoment | None
    running: bool


@dataclass(frozen=True)
class ChaosFault:
    number: int
    time: int
    kind: ChaosKind
    description: str
    rule: FaultRule | None
    """The fault that has the same effect, or None if another call has it."""
    call: str
    """A JavaScript statement that has the same effect."""


@dataclass(frozen=True)
class ChaosReport:
    id: str
    state: Literal["running", "stopped"]
    seed: int
    client_id: str | None
    group: str | None
    topic: str | None
    kinds: list[ChaosKind]
    intensity: ChaosIntensity
    start_time: int
    fault_count: int
    faults: list[ChaosFault]
    """The latest 1,000 faults that hit, oldest first."""


@dataclass(frozen=True)
class ChaosStatus:
    run: ChaosReport | None
    """The current run, or else the last one since the last reset."""
    available_kinds: list[ChaosKind]
