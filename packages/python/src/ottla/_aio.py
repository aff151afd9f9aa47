"""The API for asyncio. Each coroutine runs the method of the same name in a thread, and can be cancelled."""

from __future__ import annotations

import functools
from collections.abc import Callable, Coroutine
from typing import Any, Concatenate, Generic, ParamSpec, TypeVar, cast

from ._broker import Broker
from ._chaos import Chaos, Crash, check_crash
from ._conversions import Duration
from ._event_loop import on_this_loop, run_in_thread
from ._faults import Fault

__tracebackhide__ = True

Arguments = ParamSpec("Arguments")
Result = TypeVar("Result")
Target = TypeVar("Target")
Target_co = TypeVar("Target_co", covariant=True)


class _Counterpart(Generic[Target_co]):
    def __init__(self, sync: Target_co) -> None:
        self.sync = sync
        """The same object with blocking methods."""


def _awaitable(
    method: Callable[Concatenate[Target, Arguments], Result],
) -> Callable[Concatenate[_Counterpart[Target], Arguments], Coroutine[Any, Any, Result]]:
    @functools.wraps(method)
    async def call(self: _Counterpart[Target], /, *args: Arguments.args, **kwargs: Arguments.kwargs) -> Result:
        return await run_in_thread(lambda: method(self.sync, *args, **kwargs))

    return call


def _with_async_fault(
    method: Callable[Concatenate[Broker, Arguments], Fault],
) -> Callable[Concatenate[_Counterpart[Broker], Arguments], Coroutine[Any, Any, AsyncFault]]:
    @functools.wraps(method)
    async def call(self: _Counterpart[Broker], /, *args: Arguments.args, **kwargs: Arguments.kwargs) -> AsyncFault:
        return AsyncFault(await run_in_thread(lambda: method(self.sync, *args, **kwargs)))

    return call


def _with_async_chaos(
    method: Callable[Concatenate[Broker, Arguments], Chaos],
) -> Callable[Concatenate[_Counterpart[Broker], Arguments], Coroutine[Any, Any, AsyncChaos]]:
    @functools.wraps(method)
    async def call(self: _Counterpart[Broker], /, *args: Arguments.args, **kwargs: Arguments.kwargs) -> AsyncChaos:
        if (crash := cast("Crash | None", kwargs.get("crash"))) is not None:
            check_crash(crash)
            kwargs["crash"] = on_this_loop(crash)
        return AsyncChaos(await run_in_thread(lambda: method(self.sync, *args, **kwargs), discard=Chaos._end))

    return call


def _with_async_broker(start: Callable[Arguments, Broker]) -> Callable[Arguments, Coroutine[Any, Any, AsyncBroker]]:
    @functools.wraps(start)
    async def call(*args: Arguments.args, **kwargs: Arguments.kwargs) -> AsyncBroker:
        return AsyncBroker(await run_in_thread(lambda: start(*args, **kwargs), discard=Broker.stop))

    return call


class AsyncFault(_Counterpart[Fault]):
    """A `Fault` with coroutines as methods."""

    @property
    def id(self) -> str:
        return self.sync.id

    hit = _awaitable(Fault.hit)
    hits = _awaitable(Fault.hits)
    status = _awaitable(Fault.status)
    release = _awaitable(Fault.release)
    remove = _awaitable(Fault.remove)

    async def __aenter__(self) -> AsyncFault:
        return self

    async def __aexit__(self, error_type: type[BaseException] | None, *_: object) -> None:
        await run_in_thread(lambda: self.sync.__exit__(error_type))


class AsyncChaos(_Counterpart[Chaos]):
    """A `Chaos` with coroutines as methods."""

    def __init__(self, sync: Chaos) -> None:
        super().__init__(sync)
        self.id = sync.id
        self.seed = sync.seed

    report = _awaitable(Chaos.report)
    stop = _awaitable(Chaos.stop)

    async def __aenter__(self) -> AsyncChaos:
        return self

    async def __aexit__(self, error_type: type[BaseException] | None, *_: object) -> None:
        await run_in_thread(lambda: self.sync.__exit__(error_type))


class AsyncBroker(_Counterpart[Broker]):
    """A `Broker` with coroutines as methods. Get one from `await AsyncBroker.start()`, or from `Broker.aio`."""

    def __init__(self, sync: Broker) -> None:
        super().__init__(sync)
        self.bootstrap_servers = sync.bootstrap_servers
        self.addresses = sync.addresses
        self.http_url = sync.http_url
        self.schema_registry_url = sync.schema_registry_url
        self.cluster_id = sync.cluster_id
        self.version = sync.version
        self.pid = sync.pid
        self.metrics_port = sync.metrics_port
        self.ca_certificate = sync.ca_certificate
        self.ca_file = sync.ca_file
        self.kerberos = sync.kerberos
        self.kerberos_environment = sync.kerberos_environment
        self.confluent_kafka_config = sync.confluent_kafka_config
        self.kafka_python_config = sync.kafka_python_config
        self.aiokafka_config = sync.aiokafka_config
        self.schema_registry_config = sync.schema_registry_config
        self.log = sync.log

    @property
    def running(self) -> bool:
        return self.sync.running

    @property
    def timeout(self) -> Duration:
        return self.sync.timeout

    @timeout.setter
    def timeout(self, timeout: Duration) -> None:
        self.sync.timeout = timeout

    start = staticmethod(_with_async_broker(Broker.start))
    stop = _awaitable(Broker.stop)
    fault = _with_async_fault(Broker.fault)
    produce = _awaitable(Broker.produce)
    records = _awaitable(Broker.records)
    copy_records = _awaitable(Broker.copy_records)
    read_record = _awaitable(Broker.read_record)
    browse_records = _awaitable(Broker.browse_records)
    export_records = _awaitable(Broker.export_records)
    tail_records = _awaitable(Broker.tail_records)
    wait_for = _awaitable(Broker.wait_for)
    topics = _awaitable(Broker.topics)
    topic = _awaitable(Broker.topic)
    topic_statistics = _awaitable(Broker.topic_statistics)
    create_topic = _awaitable(Broker.create_topic)
    delete_topic = _awaitable(Broker.delete_topic)
    add_partitions = _awaitable(Broker.add_partitions)
    trim_topic = _awaitable(Broker.trim_topic)
    empty_topic = _awaitable(Broker.empty_topic)
    topic_configs = _awaitable(Broker.topic_configs)
    set_topic_configs = _awaitable(Broker.set_topic_configs)
    broker_configs = _awaitable(Broker.broker_configs)
    set_broker_configs = _awaitable(Broker.set_broker_configs)
    group_configs = _awaitable(Broker.group_configs)
    set_group_configs = _awaitable(Broker.set_group_configs)
    acls = _awaitable(Broker.acls)
    add_acls = _awaitable(Broker.add_acls)
    remove_acls = _awaitable(Broker.remove_acls)
    check_acl = _awaitable(Broker.check_acl)
    users = _awaitable(Broker.users)
    set_user = _awaitable(Broker.set_user)
    delete_user = _awaitable(Broker.delete_user)
    quotas = _awaitable(Broker.quotas)
    set_quotas = _awaitable(Broker.set_quotas)
    kdc = _awaitable(Broker.kdc)
    change_kdc = _awaitable(Broker.change_kdc)
    transactions = _awaitable(Broker.transactions)
    abort_transaction = _awaitable(Broker.abort_transaction)
    schemas = _awaitable(Broker.schemas)
    schema = _awaitable(Broker.schema)
    register_schema = _awaitable(Broker.register_schema)
    check_schema = _awaitable(Broker.check_schema)
    delete_subject = _awaitable(Broker.delete_subject)
    set_compatibility = _awaitable(Broker.set_compatibility)
    groups = _awaitable(Broker.groups)
    group_overviews = _awaitable(Broker.group_overviews)
    group = _awaitable(Broker.group)
    delete_group = _awaitable(Broker.delete_group)
    seek = _awaitable(Broker.seek)
    expire_member = _awaitable(Broker.expire_member)
    faults = _awaitable(Broker.faults)
    fault_choices = _awaitable(Broker.fault_choices)
    verify_faults = _awaitable(Broker.verify_faults)
    chaos = _with_async_chaos(Broker.chaos)
    chaos_status = _awaitable(Broker.chaos_status)
    verify_delivery = _awaitable(Broker.verify_delivery)
    advice = _awaitable(Broker.advice)
    advance = _awaitable(Broker.advance)
    snapshot = _awaitable(Broker.snapshot)
    snapshots = _awaitable(Broker.snapshots)
    export_snapshot = _awaitable(Broker.export_snapshot)
    delete_snapshot = _awaitable(Broker.delete_snapshot)
    reset = _awaitable(Broker.reset)
    info = _awaitable(Broker.info)
    cluster = _awaitable(Broker.cluster)
    partitions = _awaitable(Broker.partitions)
    controller_id = _awaitable(Broker.controller_id)
    leader_of = _awaitable(Broker.leader_of)
    kill = _awaitable(Broker.kill)
    restart = _awaitable(Broker.restart)
    pause = _awaitable(Broker.pause)
    isolate = _awaitable(Broker.isolate)
    heal = _awaitable(Broker.heal)
    clients = _awaitable(Broker.clients)
    events = _awaitable(Broker.events)
    event_page = _awaitable(Broker.event_page)

    async def __aenter__(self) -> AsyncBroker:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.stop()

    def __repr__(self) -> str:
        return f"<AsyncBroker {self.bootstrap_servers}>"
