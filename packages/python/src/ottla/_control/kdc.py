"""Controls the test KDC of a broker that was started with `kerberos=True`."""

from .. import models
from .._conversions import Duration, duration_ms
from .base import BaseApi

__tracebackhide__ = True


class KdcApi(BaseApi):
    def kdc(self) -> models.KdcStatus:
        """Returns the state and the settings of the test KDC."""
        return self._port.call("kdc", models.KdcStatus)

    def change_kdc(
        self,
        *,
        running: bool | None = None,
        ticket_lifetime: Duration | None = None,
        renew_lifetime: Duration | None = None,
        clock_offset: Duration | None = None,
    ) -> models.KdcStatus:
        """Changes the test KDC until the next reset. Tickets that it has already issued do not change.

        Args:
            running: Stops the KDC, or starts it again on the same port.
            ticket_lifetime: The longest lifetime of a new ticket.
            renew_lifetime: How long a new ticket can be renewed. With 0, tickets are not renewable.
            clock_offset: How far the KDC's clock is ahead of the machine's. A negative offset puts it behind.
        """
        return self._port.call(
            "changeKdc",
            models.KdcStatus,
            running=running,
            ticket_lifetime_ms=duration_ms("ticket_lifetime", ticket_lifetime),
            renew_lifetime_ms=duration_ms("renew_lifetime", renew_lifetime),
            clock_offset_ms=duration_ms("clock_offset", clock_offset, signed=True),
        )
