"""The results of writing and filtering records."""

from dataclasses import dataclass, field
from typing import Literal

Compression = Literal["none", "gzip", "snappy", "lz4", "zstd"]
Partitioner = Literal[
    "java",
    "librdkafka",
    "sarama",
    "consistent",
    "consistent_random",
    "murmur2",
    "murmur2_random",
    "fnv1a",
    "fnv1a_random",
    "random",
]


@dataclass(frozen=True)
class RecordPosition:
    topic: str
    partition: int
    offset: int
    timestamp: int


@dataclass(frozen=True)
class FailureReason:
    reason: str
    count: int


@dataclass(frozen=True)
class FilterFailures:
    """The records on which a filter could not be evaluated, and which therefore did not match."""

    count: int
    reasons: list[FailureReason]
    """The first five distinct reasons, the most frequent first."""


@dataclass(frozen=True)
class CopyResult:
    copied: int
    scanned: int
    """The number of offsets that were passed."""
    failures: FilterFailures
    notes: list[str] = field(default_factory=list)
    """Says which records were left out, and whether the default partitioner looks wrong."""
