/**
 * The records of `__consumer_offsets`. A key starts with an int16 record type, and a value with an int16 version.
 *
 *     type 0, 1  OffsetCommit      group, topic, partition → offset      (0 is the layout before 0.9)
 *     type 2     GroupMetadata     group → generation and members of a classic group
 *     type 3-8, 10-17, 19-23       consumer, share and streams groups: modern/modern-records.ts
 *     other      preserved as bytes
 *
 * A null value is a tombstone. Like Kafka 4.4.0, Ottla writes GroupMetadataValue version 3 and OffsetCommitValue
 * version 4. If the client set its own retention, it writes OffsetCommitValue version 1, the only one with that field.
 */
import {
  decodeCoordinatorKey,
  decodeCoordinatorValue,
  encodeCoordinatorKey,
  encodeCoordinatorValue,
  readCoordinatorKeyType,
} from '../../wire/record-framing.ts';
import {
  type GroupMetadataValue,
  groupMetadataKey,
  groupMetadataValue,
} from '../../wire/schema/group-metadata-record.ts';
import { legacyOffsetCommitKey } from '../../wire/schema/legacy-offset-commit-record.ts';
import { type OffsetCommitValue, offsetCommitKey, offsetCommitValue } from '../../wire/schema/offset-commit-record.ts';
import { WireError } from '../../wire/wire-error.ts';
import type { RecordCodec } from '../shard.ts';
import { decodeModernRecord, encodeModernRecord, type ModernRecord } from './modern/modern-records.ts';

export interface OffsetCommitRecord {
  readonly kind: 'offsetCommit';
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  /** `null` is a tombstone. */
  readonly value: OffsetCommitValue | null;
  readonly valueVersion: number;
}

export interface GroupMetadataRecord {
  readonly kind: 'groupMetadata';
  readonly groupId: string;
  readonly value: GroupMetadataValue | null;
  readonly valueVersion: number;
}

/** A record that a later release wrote, or one that cannot be decoded. */
export interface OtherGroupRecord {
  readonly kind: 'other';
  readonly type: number;
  /** The group id at the start of the key, or `null` if the key does not start with a string. */
  readonly groupId: string | null;
  readonly key: Buffer;
  readonly value: Buffer | null;
}

export type GroupRecord = OffsetCommitRecord | GroupMetadataRecord | ModernRecord | OtherGroupRecord;

const GROUP_METADATA_VALUE_VERSION = 3;
const OFFSET_COMMIT_VALUE_VERSION = 4;
const OFFSET_COMMIT_VALUE_VERSION_WITHOUT_TOPIC_ID = 3;
const OFFSET_COMMIT_VALUE_VERSION_WITH_EXPIRY = 1;

export function newOffsetCommitRecord(key: {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  readonly value: OffsetCommitValue;
}): OffsetCommitRecord {
  const { groupId, topic, partition, value } = key;
  const valueVersion =
    value.expireTimestamp === -1 ? OFFSET_COMMIT_VALUE_VERSION : OFFSET_COMMIT_VALUE_VERSION_WITH_EXPIRY;
  return { kind: 'offsetCommit', groupId, topic, partition, value, valueVersion };
}

export function newOffsetCommitTombstone(key: {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
}): OffsetCommitRecord {
  return {
    kind: 'offsetCommit',
    groupId: key.groupId,
    topic: key.topic,
    partition: key.partition,
    value: null,
    valueVersion: 0,
  };
}

export function newGroupMetadataRecord(groupId: string, value: GroupMetadataValue): GroupMetadataRecord {
  return { kind: 'groupMetadata', groupId, value, valueVersion: GROUP_METADATA_VALUE_VERSION };
}

export function newGroupMetadataTombstone(groupId: string): GroupMetadataRecord {
  return { kind: 'groupMetadata', groupId, value: null, valueVersion: 0 };
}

export const groupRecordCodec: RecordCodec<GroupRecord> = {
  encode(record) {
    switch (record.kind) {
      case 'offsetCommit':
        return {
          key: encodeCoordinatorKey(offsetCommitKey, {
            group: record.groupId,
            topic: record.topic,
            partition: record.partition,
          }),
          value:
            record.value === null ? null : encodeCoordinatorValue(offsetCommitValue, record.valueVersion, record.value),
        };
      case 'groupMetadata':
        return {
          key: encodeCoordinatorKey(groupMetadataKey, { group: record.groupId }),
          value:
            record.value === null
              ? null
              : encodeCoordinatorValue(groupMetadataValue, record.valueVersion, record.value),
        };
      case 'other':
        return { key: record.key, value: record.value };
      default:
        return encodeModernRecord(record);
    }
  },

  decode(key, value) {
    try {
      return decodeKnown(key, value) ?? otherRecord(key, value);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      return otherRecord(key, value);
    }
  },
};

/** Writes commits as Kafka did before 4.1, without a topic id. Monitors of that time skip the later version. */
export const oldGroupRecordCodec: RecordCodec<GroupRecord> = {
  ...groupRecordCodec,
  encode: (record) =>
    groupRecordCodec.encode(
      record.kind === 'offsetCommit' && record.valueVersion === OFFSET_COMMIT_VALUE_VERSION
        ? { ...record, valueVersion: OFFSET_COMMIT_VALUE_VERSION_WITHOUT_TOPIC_ID }
        : record,
    ),
};

function decodeKnown(key: Buffer, value: Buffer | null): GroupRecord | null {
  const type = readCoordinatorKeyType(key);
  switch (type) {
    case 0:
    case 1: {
      const schema = type === 0 ? legacyOffsetCommitKey : offsetCommitKey;
      const { group, topic, partition } = decodeCoordinatorKey(schema, key);
      const decoded = value === null ? null : decodeCoordinatorValue(offsetCommitValue, value);
      return {
        kind: 'offsetCommit',
        groupId: group,
        topic,
        partition,
        value: decoded?.value ?? null,
        valueVersion: decoded?.version ?? 0,
      };
    }
    case 2: {
      const { group } = decodeCoordinatorKey(groupMetadataKey, key);
      const decoded = value === null ? null : decodeCoordinatorValue(groupMetadataValue, value);
      return {
        kind: 'groupMetadata',
        groupId: group,
        value: decoded?.value ?? null,
        valueVersion: decoded?.version ?? 0,
      };
    }
    default:
      return decodeModernRecord(type, key, value);
  }
}

/** Copies the bytes, because they are a view into a read buffer and the record is long-lived. */
function otherRecord(key: Buffer, value: Buffer | null): OtherGroupRecord {
  const type = key.length >= 2 ? key.readInt16BE(0) : -1;
  let groupId: string | null = null;
  if (key.length >= 4) {
    const length = key.readInt16BE(2);
    // The key of every group record starts with the group id.
    if (length >= 0 && 4 + length <= key.length) groupId = key.toString('utf8', 4, 4 + length);
  }
  return { kind: 'other', type, groupId, key: Buffer.from(key), value: value === null ? null : Buffer.from(value) };
}
