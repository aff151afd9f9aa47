"""Checks an application's output."""

from collections.abc import Iterable
from typing import Literal, TypedDict
from uuid import UUID

from .. import models
from .._conversions import names, to_json
from .._errors import invalid_argument
from .base import BaseApi

__tracebackhide__ = True


class RecordIdentity(TypedDict, total=False):
    """Identifies a record by either a header or an expression of the filter language."""

    header: str
    expression: str


class DeliveryApi(BaseApi):
    def verify_delivery(
        self,
        from_: str | Iterable[str],
        *,
        to: str | Iterable[str] | None = None,
        ids: Iterable[str | int | UUID] | None = None,
        guarantee: Literal["at-least-once", "exactly-once"] | None = None,
        id: RecordIdentity | None = None,
        output_id: RecordIdentity | None = None,
        filter: str | None = None,
        ordered: bool | None = None,
    ) -> models.DeliveryReport:
        """Compares an application's output with its input, and raises OTTLA_DELIVERY_VIOLATED if it is wrong.

        Args:
            from_: The input topics.
            to: The output topics.
            ids: Instead of `to`, the IDs that arrived outside Kafka, with their repetitions.
            guarantee: With "exactly-once", a repeated record is a violation too.
            id: Identifies the input records. By default, their key does.
            output_id: Identifies the output records. It defaults to `id`.
            filter: Only the inputs that match this expression must have an output.
            ordered: Whether a change of order within a key is a violation. It defaults to true only with `to`.
        """
        return self._port.call(
            "verifyDelivery",
            models.DeliveryReport,
            from_=names(from_),
            to=names(to),
            ids=None if ids is None else _exact_ids(ids),
            guarantee=guarantee,
            id=id,
            output_id=output_id,
            filter=filter,
            ordered=ordered,
        )


def _exact_ids(ids: Iterable[object]) -> list[object]:
    """The broker compares IDs as text, and would round a 64-bit number."""
    if isinstance(ids, str | bytes):
        raise invalid_argument("ids must be a list of IDs, not a single string.")
    return [str(each) if isinstance(each, UUID) else to_json(each) if isinstance(each, int) else each for each in ids]
