"""Writes, reads and copies records."""

from collections.abc import Iterable
from typing import Any, Literal

from .. import models
from .._conversions import Duration, Time, epoch_ms, names
from .._event_loop import refuse_to_block
from .._records import NewRecord, Record, decode_record, encode_records
from .base import BaseApi

__tracebackhide__ = True

# A call has a time limit, so a long copy takes several.
_COPY_STEP_MS = 10_000


class RecordsApi(BaseApi):
    def produce(
        self,
        topic: str,
        records: Iterable[NewRecord | Record],
        *,
        key_schema: str | int | None = None,
        value_schema: str | int | None = None,
        key_message: str | None = None,
        value_message: str | None = None,
        schema_id_in: Literal["prefix", "header", "none"] | None = None,
        compression: models.Compression | None = None,
        spread: bool | None = None,
        partitioner: models.Partitioner | None = None,
    ) -> list[models.RecordPosition]:
        """Writes records, and returns when all in-sync replicas have them. A call is not atomic.

        The topic's mapping or subject encodes structured keys and values. `key_schema` and `value_schema` name another
        subject, or the id of a schema. The Protobuf message defaults to the schema's first.
        `schema_id_in="header"` names the schema in a header.

        Records with neither a key nor a partition go to partition 0, or with `spread` to all partitions round-robin.
        Keys are hashed like the topic's newest keys, or else as by the Java client. `partitioner="librdkafka"`
        always matches confluent-kafka.
        """
        return self._port.call(
            "produce",
            list[models.RecordPosition],
            topic=topic,
            records=encode_records(records, key_schema=key_schema, value_schema=value_schema),
            key_schema=key_schema,
            value_schema=value_schema,
            key_message=key_message,
            value_message=value_message,
            schema_id_in=schema_id_in,
            compression=compression,
            spread=spread,
            partitioner=partitioner,
        )

    def records(
        self,
        topic: str,
        *,
        filter: str | None = None,
        at_least: int | None = None,
        timeout: Duration | None = None,
        partition: int | None = None,
        max: int | None = None,
        isolation: Literal["read_committed", "read_uncommitted"] | None = None,
        decode: bool | None = None,
        key_schema: str | int | None = None,
        value_schema: str | int | None = None,
        key_message: str | None = None,
        value_message: str | None = None,
        schema_id_in: Literal["none"] | None = None,
    ) -> list[Record]:
        """Reads a topic's committed records from the start, without a group. `at_least` waits for that many.

        With a `timeout` and no `at_least`, the call returns at the first record, or empty after that time.
        `filter` is an expression such as `value.total > 10`. `at_least` and `max` then count the matches.
        Keys and values that have a schema are decoded, unless `decode` is False.
        With `schema_id_in="none"`, `key_schema` and `value_schema` decode records that have no schema id.
        """
        if at_least or (at_least is None and timeout):
            refuse_to_block("records(at_least=...)" if at_least else "records(timeout=...)", "ottla.aio.records(...)")
        found = self._port.call(
            "records",
            list[Any],
            topic=topic,
            filter=filter,
            # With a count, even of 0, the default time does not make the call wait for a record.
            at_least=0 if at_least is None and timeout is None else at_least,
            timeout_ms=self._timeout_ms(timeout),
            partition=partition,
            max=max,
            isolation=isolation,
            decode=decode,
            key_schema=key_schema,
            value_schema=value_schema,
            key_message=key_message,
            value_message=value_message,
            schema_id_in=schema_id_in,
            encoding="base64",
        )
        return [decode_record(fields) for fields in found]

    def copy_records(
        self,
        topic: str,
        *,
        to: str,
        filter: str | None = None,
        search: str | None = None,
        partition: int | None = None,
        start_offset: int | None = None,
        end_offset: int | None = None,
        since: Time | None = None,
        until: Time | None = None,
        max: int | None = None,
        keep_partitions: bool | None = None,
        partitioner: models.Partitioner | None = None,
        keep_timestamps: bool | None = None,
        drop_headers: Iterable[str] | None = None,
        dry_run: bool | None = None,
    ) -> models.CopyStep:
        """Copies the committed records that exist now to another topic, with their keys and headers.

        `end_offset` and `until` are exclusive. By default, a copy gets the current time, and its key chooses its
        partition. A final `*` in `drop_headers` matches a prefix. `dry_run` only counts the records. A call is not
        atomic.
        """
        dropped = names(drop_headers)
        cursor: str | None = None
        while True:
            step = self._port.call(
                "copyRecords",
                models.CopyStep,
                topic=topic,
                to=to,
                filter=filter,
                search=search,
                partition=partition,
                start_offset=start_offset,
                end_offset=end_offset,
                since=epoch_ms(since),
                until=epoch_ms(until),
                max=max,
                keep_partitions=keep_partitions,
                partitioner=partitioner,
                keep_timestamps=keep_timestamps,
                drop_headers=dropped,
                dry_run=dry_run,
                step_ms=_COPY_STEP_MS,
                cursor=cursor,
            )
            if step.cursor is None:
                return step
            cursor = step.cursor
