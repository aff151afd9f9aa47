"""Reports the connected clients and the events."""

from collections.abc import Iterable

from .. import models
from .._conversions import Duration, Time, duration_ms, epoch_ms, names
from .._errors import OttlaError, invalid_argument
from .._event_loop import refuse_to_block
from .base import BaseApi

__tracebackhide__ = True


class DiagnosisApi(BaseApi):
    def clients(self) -> list[models.ConnectedClient]:
        """Lists the connected Kafka clients. Of more than 1,000, it returns the most recently active."""
        return self._port.call("listClients", models.ClientList).clients

    def events(
        self,
        *,
        kind: str | Iterable[str] | None = None,
        topic: str | None = None,
        group: str | None = None,
        transactional_id: str | None = None,
        client_id: str | None = None,
        node_id: int | None = None,
        since: Time | None = None,
        limit: int | None = None,
        wait: Duration | None = None,
    ) -> list[models.Event]:
        """Returns the recent events that match, oldest first. If there is none yet, it waits for up to `wait`.

        Raises `OttlaError` if none matches but some may be missing.
        """
        if wait:
            refuse_to_block("events(wait=...)", "ottla.aio.events(...)")
        page = self.event_page(
            kind=kind,
            topic=topic,
            group=group,
            transactional_id=transactional_id,
            client_id=client_id,
            node_id=node_id,
            since=since,
            limit=limit,
            wait=wait,
        )
        return events_of(page)

    def event_page(
        self,
        *,
        after: str | None = None,
        kind: str | Iterable[str] | None = None,
        topic: str | None = None,
        group: str | None = None,
        transactional_id: str | None = None,
        client_id: str | None = None,
        node_id: int | None = None,
        since: Time | None = None,
        limit: int | None = None,
        wait: Duration | None = None,
    ) -> models.EventPage:
        """Like `events`, with a `cursor`. To follow the events, pass it to the next call as `after`."""
        if wait:
            refuse_to_block("event_page(wait=...)", "ottla.aio.event_page(...)")
        if (kinds := names(kind)) == []:
            raise invalid_argument("kind must not be empty. Leave it out to get all kinds.")
        return self._port.call(
            "events",
            models.EventPage,
            after=after,
            kind=kinds,
            topic=topic,
            group=group,
            transactional_id=transactional_id,
            client_id=client_id,
            node_id=node_id,
            since=epoch_ms(since),
            limit=limit,
            wait_ms=duration_ms("wait", wait),
        )


def events_of(page: models.EventPage) -> list[models.Event]:
    """Raises `OttlaError` if the page is empty but some events may be missing."""
    if not page.events and page.unreachable:
        message = f"No event matches, but broker {page.unreachable[0]} did not respond. Start it first."
        raise OttlaError("OTTLA_UNREACHABLE", message)
    if not page.events and page.dropped:
        raise OttlaError(
            "OTTLA_LIMIT_EXCEEDED",
            "No event matches, but a broker no longer has its older events. Narrow the search with kind or since.",
        )
    return page.events
