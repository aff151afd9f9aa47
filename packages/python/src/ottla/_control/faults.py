"""Injects faults, and advances time."""

from typing import Literal

from .. import models
from .._conversions import Duration, duration_ms
from .._faults import Fault
from .base import BaseApi

__tracebackhide__ = True


class FaultsApi(BaseApi):
    def fault(
        self,
        *,
        api: str | None = None,
        topic: str | None = None,
        partition: int | None = None,
        group: str | None = None,
        transactional_id: str | None = None,
        client_id: str | None = None,
        node_id: int | None = None,
        skip: int | None = None,
        times: int | Literal["always"] | None = None,
        when: Literal["before", "after"] | None = None,
        error: str | None = None,
        disconnect: bool | None = None,
        delay: Duration | None = None,
        hold: bool | None = None,
        disk: Literal["full", "slow"] | None = None,
        until_restart: bool | None = None,
    ) -> Fault:
        """Installs a fault, which by default affects the next request of a Kafka client that meets all matchers."""
        status = self._port.call(
            "addFault",
            models.FaultStatus,
            api=api,
            topic=topic,
            partition=partition,
            group=group,
            transactional_id=transactional_id,
            client_id=client_id,
            node_id=node_id,
            skip=skip,
            times=times,
            when=when,
            error=error,
            disconnect=disconnect,
            delay_ms=duration_ms("delay", delay),
            hold=hold,
            disk=disk,
            until_restart=until_restart,
        )
        return Fault(status.id, self._port, self._timeout_ms)

    def advance(self, duration: str | Duration) -> None:
        """Ages the existing data, such as by "8d", and returns when the retention, compaction and expiry are done."""
        value = duration if isinstance(duration, str) else duration_ms("duration", duration)
        self._port.call("advance", object, duration=value)
