"""The handle of an installed fault."""

import contextlib
from collections.abc import Callable

from ._conversions import Duration
from ._errors import OttlaError
from ._event_loop import refuse_to_block
from ._http import ControlPort
from .models import FaultStatus

__tracebackhide__ = True


class Fault:
    """An installed fault. As a context manager, it is removed at the end of the block."""

    def __init__(self, fault_id: str, port: ControlPort, timeout_ms: Callable[[Duration | None], int | None]) -> None:
        self.id = fault_id
        self._port = port
        self._timeout_ms = timeout_ms

    def hit(self, *, timeout: Duration | None = None) -> FaultStatus:
        """Waits for the first hit. After a timeout, the error names the request that came closest to matching."""
        refuse_to_block("hit()", "AsyncFault(fault).hit()")
        return self._port.call("waitForFault", FaultStatus, id=self.id, timeout_ms=self._timeout_ms(timeout))

    def hits(self) -> int:
        """Returns the number of hits so far. It also works after the fault has been removed."""
        return self.status().hits

    def status(self) -> FaultStatus:
        return self._port.call("describeFault", FaultStatus, id=self.id)

    def release(self) -> None:
        """Lets the requests that are held at this moment continue. The fault stays installed."""
        self._port.call("releaseFault", object, id=self.id)

    def remove(self) -> None:
        """Removes the fault, and lets its held and delayed requests continue."""
        self._port.call("removeFault", object, id=self.id)

    def __enter__(self) -> Fault:
        return self

    def __exit__(self, error_type: type[BaseException] | None, *_: object) -> None:
        if error_type is None:
            self.remove()
            return
        # The block's own error explains more than a failure to clean up.
        with contextlib.suppress(OttlaError):
            self.remove()

    def __repr__(self) -> str:
        return f"<Fault {self.id}>"
