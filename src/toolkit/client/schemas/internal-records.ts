/**
 * Decodes the records of the coordinators' topics. A key becomes its `type` and its fields, and a value becomes its
 * `version` and its fields. The names are those of Kafka's record schemas, so a field named `version` takes precedence.
 */
import { CHEAP_ITEMS_PER_STEP, type Steps } from '../../../base/steps.ts';
import { decodeAssignment, readSubscription } from '../../../coordinator/group/consumer/embedded-protocol.ts';
import { modernRecordSchemas } from '../../../coordinator/group/modern/modern-records.ts';
import { transactionStates } from '../../../coordinator/transaction/transaction-metadata.ts';
import { decodeCoordinatorKey, decodeCoordinatorValue, readCoordinatorKeyType } from '../../../wire/record-framing.ts';
import {
  type GroupMetadataValue,
  groupMetadataKey,
  groupMetadataValue,
} from '../../../wire/schema/group-metadata-record.ts';
import { legacyOffsetCommitKey } from '../../../wire/schema/legacy-offset-commit-record.ts';
import { offsetCommitKey, offsetCommitValue } from '../../../wire/schema/offset-commit-record.ts';
import { shareSnapshotKey, shareSnapshotValue } from '../../../wire/schema/share-snapshot-record.ts';
import { shareUpdateKey, shareUpdateValue } from '../../../wire/schema/share-update-record.ts';
import {
  type TransactionLogValue,
  transactionLogKey,
  transactionLogValue,
} from '../../../wire/schema/transaction-log-record.ts';
import type { MessageSchema } from '../../../wire/schema.ts';
import { WireError } from '../../../wire/wire-error.ts';
import type { RecordData } from '../../public/records.ts';
import type { DecodedFields } from '../../public/schemas.ts';

/** The record's topic must be internal. */
export function* decodeInternalRecord({
  topic,
  key,
  value,
}: Pick<RecordData, 'topic' | 'key' | 'value'>): Steps<DecodedFields> {
  if (key === null) return {};
  let decodedKeyJson: string | undefined;
  try {
    const type = readCoordinatorKeyType(key);
    const schemas = schemasOf(topic).find(([keySchema]) => keySchema.apiKey === type);
    if (schemas === undefined) return { keyError: `This release does not know record type ${type} of ${topic}.` };
    const [keySchema, valueSchema] = schemas;
    decodedKeyJson = yield* jsonOf({
      type: keySchema.name.replace(/Key$/, ''),
      ...decodeCoordinatorKey(keySchema, key),
    });
    if (value === null) return { decodedKeyJson };
    const { version, value: fields } = decodeCoordinatorValue(valueSchema, value);
    return { decodedKeyJson, decodedValueJson: yield* jsonOf({ version, ...readable(valueSchema, fields) }) };
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    const problem = `does not have a known format of ${topic}: ${error.message}.`;
    if (decodedKeyJson === undefined) return { keyError: `The key ${problem}` };
    return { decodedKeyJson, valueError: `The value ${problem}` };
  }
}

function schemasOf(topic: string): (readonly [key: MessageSchema, value: MessageSchema])[] {
  if (topic === '__transaction_state') return [[transactionLogKey, transactionLogValue]];
  if (topic === '__share_group_state')
    return [
      [shareSnapshotKey, shareSnapshotValue],
      [shareUpdateKey, shareUpdateValue],
    ];
  return [
    [offsetCommitKey, offsetCommitValue],
    [legacyOffsetCommitKey, offsetCommitValue],
    [groupMetadataKey, groupMetadataValue],
    ...modernRecordSchemas(),
  ];
}

/** Names a transaction's state, and decodes the subscriptions and assignments of classic consumers. */
function readable(schema: MessageSchema, fields: object): object {
  if (schema === transactionLogValue) {
    const { transactionStatus } = fields as TransactionLogValue;
    return { ...fields, transactionStatus: transactionStates[transactionStatus] ?? transactionStatus };
  }
  const group = schema === groupMetadataValue ? (fields as GroupMetadataValue) : null;
  if (group?.protocolType !== 'consumer') return fields;
  const members = group.members.map((member) => ({
    ...member,
    subscription: decodedOrBytes(member.subscription, readSubscription),
    assignment: decodedOrBytes(member.assignment, decodeAssignment),
  }));
  return { ...group, members };
}

/** The coordinator stores these bytes without checking them. */
function decodedOrBytes(bytes: Buffer, decode: (bytes: Buffer) => unknown): unknown {
  try {
    return decode(bytes);
  } catch (error) {
    if (error instanceof WireError) return bytes;
    throw error;
  }
}

/** Unlike JSON.stringify, this writes a bigint as a number and bytes as base64. */
function* jsonOf(value: unknown, progress = { count: 0 }): Steps<string> {
  if (++progress.count % CHEAP_ITEMS_PER_STEP === 0) yield;
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Buffer.isBuffer(value)) return `"${value.toString('base64')}"`;
  const parts: string[] = [];
  if (Array.isArray(value)) {
    for (const item of value) parts.push(yield* jsonOf(item, progress));
    return `[${parts.join(',')}]`;
  }
  for (const [name, item] of Object.entries(value)) {
    if (item !== undefined) parts.push(`"${name}":${yield* jsonOf(item, progress)}`);
  }
  return `{${parts.join(',')}}`;
}
