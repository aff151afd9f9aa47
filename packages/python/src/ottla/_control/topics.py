"""Deletes a topic's records."""

from .. import models
from .._conversions import Time, epoch_ms, without_none
from .._errors import invalid_argument
from .base import BaseApi

__tracebackhide__ = True


class TopicsApi(BaseApi):
    def trim_topic(
        self,
        topic: str,
        *,
        offset: int | None = None,
        timestamp: Time | None = None,
        partition: int | None = None,
        dry_run: bool | None = None,
    ) -> list[models.TrimmedPartition]:
        """Deletes the records before an offset or a time. `dry_run` returns the result without deleting anything."""
        to = without_none({"offset": offset, "timestamp": epoch_ms(timestamp)})
        if len(to) != 1:
            raise invalid_argument(
                "trim_topic needs exactly one of offset and timestamp. To delete all records, use empty_topic."
            )
        return self._port.call(
            "trimTopic", list[models.TrimmedPartition], topic=topic, to=to, partition=partition, dry_run=dry_run
        )

    def empty_topic(
        self, topic: str, *, partition: int | None = None, dry_run: bool | None = None
    ) -> list[models.TrimmedPartition]:
        """Deletes all records. The offsets keep increasing, and consumers continue with the next record."""
        return self._port.call(
            "trimTopic",
            list[models.TrimmedPartition],
            topic=topic,
            to="latest",
            partition=partition,
            redirect_consumers=True,
            dry_run=dry_run,
        )
