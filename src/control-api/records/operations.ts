import * as v from 'valibot';
import { CHEAP_ITEMS_PER_STEP, runTimeSliced, type Steps } from '../../base/steps.ts';
import { timeSlices } from '../../base/time-slices.ts';
import { integer } from '../../client/checked-input.ts';
import type { ClientSession } from '../../client/client-session.ts';
import {
  type EncodedRecord,
  encodeRecord,
  newRecordsSchema,
  PARTITION_MAX,
  RECORDS_MAX,
} from '../../client/records/encoded-record.ts';
import { produceRecords } from '../../client/records/producer.ts';
import { readTopic } from '../../client/records/read-topic.ts';
import { timeoutField } from '../../client/wait-timeouts.ts';
import type { NewRecord } from '../../public/records.ts';
import type { OperationTable } from '../operation.ts';

const optional = (schema: v.GenericSchema, description: string) =>
  v.optional(v.pipe(schema, v.description(description)));
const topicField = () => v.pipe(v.string('must be the name of a topic'), v.description('The name of the topic.'));

/** The field affects only JSON output, so the `records` operation leaves it to the HTTP handler. */
export const encodingField = () =>
  optional(
    v.picklist(['base64'], 'must be "base64", or be omitted'),
    'With base64, every record is a Base64Record. By default it is a Record, whose fields depend on its data.',
  );

export const recordOperations: OperationTable<'produce' | 'records', ClientSession> = {
  produce: {
    input: () =>
      v.strictObject({
        topic: topicField(),
        records: newRecordsSchema(),
      }),
    clusterAccess: null,
    async run(session, { topic, records }) {
      return produceRecords(session, topic, await runTimeSliced(encodeAll(records), timeSlices(session)));
    },
  },
  records: {
    input: () =>
      v.strictObject({
        topic: topicField(),
        atLeast: optional(integer(0, RECORDS_MAX), 'Waits until the topic exists and has this many records.'),
        timeoutMs: v.pipe(timeoutField(), v.description('The time limit for atLeast, in milliseconds.')),
        partition: optional(integer(0, PARTITION_MAX), 'Reads only this partition.'),
        max: optional(integer(1, RECORDS_MAX), 'Returns at most this many records, starting with the oldest.'),
        isolation: optional(
          v.picklist(['read_committed', 'read_uncommitted']),
          'Defaults to read_committed, which omits the records of aborted and open transactions.',
        ),
        encoding: encodingField(),
      }),
    clusterAccess: null,
    run: readTopic,
  },
};

function* encodeAll(records: readonly NewRecord[]): Steps<EncodedRecord[]> {
  const encoded: EncodedRecord[] = [];
  for (const record of records) {
    if (encoded.push(encodeRecord(record, encoded.length)) % CHEAP_ITEMS_PER_STEP === 0) yield;
  }
  return encoded;
}
