"""Saves and restores the state."""

from collections.abc import Iterable

from .. import models
from .._conversions import names
from .._errors import invalid_argument
from .base import BaseApi

__tracebackhide__ = True


class SnapshotsApi(BaseApi):
    # What `reset` returns to, if not to the state at startup.
    _baseline: models.Snapshot | None = None

    def export_snapshot(self, snapshot: models.Snapshot | str) -> models.ExportedSnapshot:
        """Returns a snapshot as plain JSON, for `Broker.start(from_snapshot=...)` in any process."""
        return self._port.call("exportSnapshot", models.ExportedSnapshot, id=_id_of(snapshot))

    def delete_snapshot(self, snapshot: models.Snapshot | str) -> None:
        self._port.call("deleteSnapshot", object, id=_id_of(snapshot))

    def reset(
        self,
        snapshot: models.Snapshot | str | None = None,
        *,
        delete_topics: bool | None = None,
        keep_topics: Iterable[str] | None = None,
        schemas: bool | None = None,
    ) -> None:
        """Returns to a snapshot, or to the state at startup. Clients stay connected, and offsets keep increasing.

        The registry's subjects are restored only with `schemas=True`.
        """
        target = self._baseline if snapshot is None else snapshot
        self._port.call(
            "reset",
            object,
            snapshot=None if target is None else _id_of(target),
            delete_topics=delete_topics,
            keep_topics=names(keep_topics),
            schemas=schemas,
        )


def _id_of(snapshot: models.Snapshot | str) -> str:
    if isinstance(snapshot, models.Snapshot):
        return snapshot.id
    if isinstance(snapshot, str):
        return snapshot
    raise invalid_argument("The snapshot must be a result of snapshot(), or its id.")
