/** Metadata records that the controller is about to append, and the results of its commands. */
import type { ErrorName } from '../wire/errors.ts';
import { decodeMetadataRecord, encodeMetadataRecord, type MetadataRecord } from '../wire/record-framing.ts';
import type { InputOf, MessageSchema } from '../wire/schema.ts';

/**
 * A metadata record in both encoded and decoded form. `record` is decoded from `bytes`, so replaying a new record has
 * exactly the same effect as replaying it from the log after a restart.
 */
export interface ControlRecord {
  readonly bytes: Buffer;
  readonly record: MetadataRecord;
}

export function newControlRecord<S extends MessageSchema>(
  schema: S,
  version: number,
  value: InputOf<S>,
): ControlRecord {
  return controlRecordOf(encodeMetadataRecord(schema, version, value));
}

/** Wraps a record that is already encoded, such as one from a bootstrap file. */
export function controlRecordOf(bytes: Buffer): ControlRecord {
  return { bytes, record: decodeMetadataRecord(bytes) };
}

export interface ControlResult<Response> {
  readonly records: readonly ControlRecord[];
  readonly response: Response;
  /**
   * `atomic` appends all records as one batch, because a user's operation must succeed or fail as a whole. `batches`
   * allows a long list to be split into batches that are each valid on their own.
   */
  readonly append: 'atomic' | 'batches';
}

export interface ControlFailure {
  readonly error: ErrorName;
  readonly message: string | null;
}

export const succeeded: ControlFailure = { error: 'NONE', message: null };

export function failure(error: ErrorName, message: string | null): ControlFailure {
  return { error, message };
}

/** Apache Kafka's limits on the number of records in one user operation and in one batch. */
export const RECORDS_PER_USER_OPERATION_MAX = 10_000;
export const RECORDS_PER_BATCH_MAX = 10_000;

export const OPERATION_TOO_LARGE = `The request makes too many metadata changes at once: the limit is ${RECORDS_PER_USER_OPERATION_MAX}. Split it into smaller requests.`;

/** Reported to the client as POLICY_VIOLATION, as in Apache Kafka. */
export class OperationTooLargeError extends Error {
  override name = 'OperationTooLargeError';
  constructor() {
    super(OPERATION_TOO_LARGE);
  }
}

/**
 * Appends `more` to the records of a user operation. Throws as soon as the operation has too many records, because
 * processing the rest of the request would block all other commands.
 */
export function addRecords(records: ControlRecord[], more: readonly ControlRecord[]): void {
  if (records.length + more.length > RECORDS_PER_USER_OPERATION_MAX) throw new OperationTooLargeError();
  records.push(...more);
}
