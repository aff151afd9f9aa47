"""The results of the delivery check, and advice."""

from dataclasses import dataclass


@dataclass(frozen=True)
class DeliveryReport:
    """The numbers of records in a check that found no violation."""

    inputs: int
    excluded: int
    outputs: int
    repeated: int
    reordered: int
    unmatched: int
    notes: list[str]
    """These say what an open transaction, retention or compaction hid from the check."""


@dataclass(frozen=True)
class Advice:
    kind: str
    """A stable name, such as `acks-below-all`."""
    client_id: str
    topic: str | None
    group: str | None
    evidence: str
    risk: str
    setting: str
    """The setting to change, by its name in the Java client."""
    remedy: str
