"""Starts chaos."""

from collections.abc import Iterable

from .. import models
from .._chaos import Chaos, Crash, check_crash
from .._conversions import names
from .base import BaseApi

__tracebackhide__ = True


class ChaosApi(BaseApi):
    _last_chaos: Chaos | None = None

    def chaos(
        self,
        *,
        seed: int | None = None,
        crash: Crash | None = None,
        client_id: str | None = None,
        group: str | None = None,
        topic: str | None = None,
        kinds: models.ChaosKind | Iterable[models.ChaosKind] | None = None,
        intensity: models.ChaosIntensity | None = None,
        experiments: str | Iterable[str] | None = None,
    ) -> Chaos:
        """Starts a seeded schedule of the faults that a healthy production cluster also has.

        `crash` kills the application without a clean shutdown, and starts it again. A `Broker` calls it in another
        thread. An `AsyncBroker` calls it on the event loop, and awaits its result.
        """
        if crash is not None:
            check_crash(crash)
        run = self._port.call(
            "startChaos",
            models.ChaosReport,
            seed=seed,
            crash=crash is not None,
            client_id=client_id,
            group=group,
            topic=topic,
            kinds=names(kinds),
            intensity=intensity,
            experiments=names(experiments),
        )
        self._last_chaos = Chaos(run, self._port, self._timeout_ms, crash)
        return self._last_chaos

    def _end_chaos(self) -> None:
        if self._last_chaos is not None:
            self._last_chaos._end()
            self._last_chaos = None
