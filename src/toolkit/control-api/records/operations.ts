import * as v from 'valibot';
import { CHEAP_ITEMS_PER_STEP, runTimeSliced, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { integer } from '../../client/checked-input.ts';
import type { ClientSession } from '../../client/client-session.ts';
import {
  type EncodedRecord,
  newRecordsValidator,
  PARTITION_MAX,
  RECORDS_MAX,
  recordForSchemas,
} from '../../client/records/encoded-record.ts';
import { produceRecords } from '../../client/records/producer.ts';
import { readTopic } from '../../client/records/read-topic.ts';
import { encodeWithSchemas } from '../../client/schemas/record-encoder.ts';
import { timeoutField } from '../../client/wait-timeouts.ts';
import type { NewRecord, RecordPosition } from '../../public/records.ts';
import type { ProduceOptions } from '../../public/schemas.ts';
import { expression, optional, topicField } from '../input-fields.ts';
import type { Implementations } from '../operation.ts';
import { plainSchemaFields, produceOptionFields } from '../schemas/operations.ts';

/** The field affects only JSON output, so the `records` operation leaves it to the HTTP handler. */
export const encodingField = () =>
  optional(
    v.picklist(['base64'], 'must be "base64", or be omitted'),
    'With base64, every record is a Base64Record. By default it is a Record, whose fields depend on its data.',
  );

/** Only a caller in Node.js can pass a function. */
function filterOrFunction() {
  const text = expression();
  const schema = v.lazy((input) => (typeof input === 'function' ? v.function() : text));
  return optional(schema, 'A CEL expression that a record must match. atLeast and max count the matches.');
}

export const recordOperations = {
  produce: {
    input: () =>
      v.strictObject({
        topic: topicField(),
        records: newRecordsValidator(),
        ...produceOptionFields(),
      }),
    async run(session, { topic, records, ...options }) {
      const encoded = await runTimeSliced(encodeAll(records, options), timeSlices(session));
      return produceWithSchemas(session, { topic, records: encoded }, options);
    },
  },
  records: {
    input: () =>
      v.strictObject({
        topic: topicField(),
        filter: filterOrFunction(),
        atLeast: optional(integer(0, RECORDS_MAX), 'Waits until the topic exists and has this many records.'),
        timeoutMs: v.pipe(
          timeoutField(),
          v.description(
            'The time limit for atLeast, in milliseconds. Without atLeast, the call waits this long for a first record.',
          ),
        ),
        partition: optional(integer(0, PARTITION_MAX), 'Reads only this partition.'),
        max: optional(integer(1, RECORDS_MAX), 'Returns at most this many records, starting with the oldest.'),
        isolation: optional(
          v.picklist(['read_committed', 'read_uncommitted']),
          'Defaults to read_committed, which omits the records of aborted and open transactions.',
        ),
        encoding: encodingField(),
        logical: optional(
          v.boolean('must be true or false'),
          "With base64, adds logicalKeyJson and logicalValueJson, which have Avro's times and durations as text.",
        ),
        decode: optional(
          v.boolean('must be true or false'),
          'Decodes by schema ids and mappings, and the records of internal topics. By default this ends at the limit of a result, with true the call fails there, and false turns it off.',
        ),
        ...plainSchemaFields(),
      }),
    run: (session, query) => readTopic(session, query, { decodesByDefault: true }),
  },
} satisfies Implementations<ClientSession>;

export async function produceWithSchemas(
  session: ClientSession,
  input: { readonly topic: string; readonly records: readonly EncodedRecord[] },
  options: ProduceOptions,
): Promise<RecordPosition[]> {
  return produceRecords(session, input.topic, await encodeWithSchemas(session, input, options), options);
}

function* encodeAll(records: readonly NewRecord[], options: ProduceOptions): Steps<EncodedRecord[]> {
  const encoded: EncodedRecord[] = [];
  for (const record of records) {
    if (encoded.push(recordForSchemas(record, encoded.length, options)) % CHEAP_ITEMS_PER_STEP === 0) yield;
  }
  return encoded;
}
