"""The brokers that the tests of one pytest process share, and their preparation for each test."""

import contextlib
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ._broker import Broker
from ._errors import OttlaError
from ._options import NewTopic, ProduceOptions
from .models import Snapshot

__tracebackhide__ = True

# Each broker is a process, so a suite with many different markers must not keep them all.
_UNPINNED_MAX = 3


class BrokerPool:
    def __init__(self) -> None:
        # The most recently used broker is last. Options hold lists and dicts, so they cannot be keys.
        self._entries: list[tuple[dict[str, Any], Broker]] = []
        self._pinned: set[Broker] = set()
        self._baselines: dict[Broker, Snapshot] = {}

    def get(self, options: Mapping[str, Any], *, pin: bool = False) -> Broker:
        """Returns a running broker with these options. A pinned broker runs until `close`."""
        for _, broker in self._entries:
            if not broker.running:
                broker.stop()
        self._entries = [entry for entry in self._entries if entry[1].running]
        entry = next((entry for entry in self._entries if entry[0] == options), None)
        if entry is None:
            self._make_space(options)
            entry = (dict(options), _start(options))
        else:
            self._entries.remove(entry)
        self._entries.append(entry)
        if pin:
            self._pinned.add(entry[1])
        return entry[1]

    @contextlib.contextmanager
    def prepared(
        self,
        broker: Broker,
        topics: Sequence[NewTopic],
        *,
        delete_topics: bool,
        keep_topics: Iterable[str],
        reset_schemas: bool,
    ) -> Iterator[None]:
        """Undoes what the previous test did, and creates the topics of the next one, whose `reset` restores them."""
        try:
            broker.recover()
        except OttlaError:
            broker.stop()  # The next test then gets a new cluster.
            raise
        # The previous test may have left the cluster unable to delete its snapshot.
        if (previous := self._baselines.pop(broker, None)) is not None:
            with contextlib.suppress(OttlaError):
                broker.delete_snapshot(previous)
        broker.reset(delete_topics=delete_topics, keep_topics=keep_topics, schemas=reset_schemas or None)
        for topic in topics:
            _create(broker, topic)
        if topics:
            broker._baseline = self._baselines[broker] = broker.snapshot()
        try:
            yield
        finally:
            broker._baseline = None
            # A run that the test has left would keep restarting its application until the next reset.
            broker._end_chaos()

    def close(self) -> None:
        while self._entries:
            self._entries.pop()[1].stop()

    def _make_space(self, wanted: Mapping[str, Any]) -> None:
        unpinned = [entry for entry in self._entries if entry[1] not in self._pinned]
        exclusive = [name for name in wanted if name in ("port", "data_dir") or name.endswith("_port")]
        for age, (options, broker) in enumerate(reversed(unpinned), start=1):
            collides = any(wanted[name] and wanted[name] == options.get(name) for name in exclusive)
            if collides or age >= _UNPINNED_MAX:
                broker.stop()


def _start(options: Mapping[str, Any]) -> Broker:
    if options.get("data_dir") is not None or options.get("ephemeral") is False:
        # In the form of a variable, this default also yields to a project file that protects its data.
        options = {**options, "config": {"KAFKA_OTTLA_RESET_ENABLE": True, **options["config"]}}
    return Broker.start(**options)


def _create(broker: Broker, topic: NewTopic) -> None:
    name = topic["name"]
    try:
        broker.create_topic(
            name, partitions=topic.get("partitions"), replicas=topic.get("replicas"), configs=topic.get("configs")
        )
    except OttlaError as error:
        # As at startup, a topic that exists is left as it is, and gets the records only if it has none.
        if error.code != "OTTLA_ALREADY_EXISTS":
            raise
        if broker.records(name, max=1):
            return
    if records := topic.get("records"):
        options: dict[str, Any] = {key: value for key, value in topic.items() if key in ProduceOptions.__annotations__}
        broker.produce(name, records, **options)
