/**
 * Encodes and decodes the records of share groups in `__consumer_offsets`. A `null` value is a tombstone.
 *
 *     type 10  group, member → subscription       type 11  group         → group epoch, hash of the topics' metadata
 *     type 12  group → epoch and time of the target assignment
 *     type 13  group, member → target assignment  type 14  group, member → current assignment
 *     type 15  group → the partitions whose share state is being initialized, is initialized, or is being deleted
 */
import type { InputOf } from '../../../wire/codec.ts';
import {
  decodeCoordinatorKey,
  decodeCoordinatorValue,
  encodeCoordinatorKey,
  encodeCoordinatorValue,
} from '../../../wire/record-framing.ts';
import {
  type ShareGroupCurrentMemberAssignmentValue,
  shareGroupCurrentMemberAssignmentKey,
  shareGroupCurrentMemberAssignmentValue,
} from '../../../wire/schema/share-group-current-member-assignment-record.ts';
import {
  type ShareGroupMemberMetadataValue,
  shareGroupMemberMetadataKey,
  shareGroupMemberMetadataValue,
} from '../../../wire/schema/share-group-member-metadata-record.ts';
import { shareGroupMetadataKey, shareGroupMetadataValue } from '../../../wire/schema/share-group-metadata-record.ts';
import {
  type ShareGroupStatePartitionMetadataValue,
  shareGroupStatePartitionMetadataKey,
  shareGroupStatePartitionMetadataValue,
} from '../../../wire/schema/share-group-state-partition-metadata-record.ts';
import {
  type ShareGroupTargetAssignmentMemberValue,
  shareGroupTargetAssignmentMemberKey,
  shareGroupTargetAssignmentMemberValue,
} from '../../../wire/schema/share-group-target-assignment-member-record.ts';
import {
  type ShareGroupTargetAssignmentMetadataValue,
  shareGroupTargetAssignmentMetadataKey,
  shareGroupTargetAssignmentMetadataValue,
} from '../../../wire/schema/share-group-target-assignment-metadata-record.ts';
import type { MessageSchema } from '../../../wire/schema.ts';

/** `metadataHash` uses all 64 bits, so it is a `bigint`. */
interface EpochValue {
  readonly epoch: number;
  readonly metadataHash: bigint;
}

interface OfGroup<Kind, Value> {
  readonly kind: Kind;
  readonly groupId: string;
  readonly value: Value | null;
}

interface OfMember<Kind, Value> extends OfGroup<Kind, Value> {
  readonly memberId: string;
}

export type ShareGroupRecord =
  | OfMember<'shareMember', ShareGroupMemberMetadataValue>
  | OfGroup<'shareEpoch', EpochValue>
  | OfGroup<'shareTargetEpoch', ShareGroupTargetAssignmentMetadataValue>
  | OfMember<'shareTarget', ShareGroupTargetAssignmentMemberValue>
  | OfMember<'shareCurrent', ShareGroupCurrentMemberAssignmentValue>
  | OfGroup<'shareTopics', ShareGroupStatePartitionMetadataValue>;

export function isShareGroupRecord(record: { readonly kind: string }): record is ShareGroupRecord {
  return record.kind.startsWith('share');
}

export function encodeShareGroupRecord(record: ShareGroupRecord): { key: Buffer; value: Buffer | null } {
  switch (record.kind) {
    case 'shareMember':
      return {
        key: encodeCoordinatorKey(shareGroupMemberMetadataKey, record),
        value: encodeValue(shareGroupMemberMetadataValue, record.value),
      };
    case 'shareEpoch':
      return {
        key: encodeCoordinatorKey(shareGroupMetadataKey, record),
        value: record.value === null ? null : encodeEpochValue(record.value),
      };
    case 'shareTargetEpoch':
      return {
        key: encodeCoordinatorKey(shareGroupTargetAssignmentMetadataKey, record),
        value: encodeValue(shareGroupTargetAssignmentMetadataValue, record.value),
      };
    case 'shareTarget':
      return {
        key: encodeCoordinatorKey(shareGroupTargetAssignmentMemberKey, record),
        value: encodeValue(shareGroupTargetAssignmentMemberValue, record.value),
      };
    case 'shareCurrent':
      return {
        key: encodeCoordinatorKey(shareGroupCurrentMemberAssignmentKey, record),
        value: encodeValue(shareGroupCurrentMemberAssignmentValue, record.value),
      };
    case 'shareTopics':
      return {
        key: encodeCoordinatorKey(shareGroupStatePartitionMetadataKey, record),
        value: encodeValue(shareGroupStatePartitionMetadataValue, record.value),
      };
  }
}

/** Decodes a record of a share group, or returns `null` for any other record type. */
export function decodeShareGroupRecord(type: number, key: Buffer, value: Buffer | null): ShareGroupRecord | null {
  switch (type) {
    case 10: {
      const { groupId, memberId } = decodeCoordinatorKey(shareGroupMemberMetadataKey, key);
      return { kind: 'shareMember', groupId, memberId, value: decodeValue(shareGroupMemberMetadataValue, value) };
    }
    case 11: {
      const { groupId } = decodeCoordinatorKey(shareGroupMetadataKey, key);
      return { kind: 'shareEpoch', groupId, value: value === null ? null : decodeEpochValue(value) };
    }
    case 12: {
      const { groupId } = decodeCoordinatorKey(shareGroupTargetAssignmentMetadataKey, key);
      return { kind: 'shareTargetEpoch', groupId, value: decodeValue(shareGroupTargetAssignmentMetadataValue, value) };
    }
    case 13: {
      const { groupId, memberId } = decodeCoordinatorKey(shareGroupTargetAssignmentMemberKey, key);
      const decoded = decodeValue(shareGroupTargetAssignmentMemberValue, value);
      return { kind: 'shareTarget', groupId, memberId, value: decoded };
    }
    case 14: {
      const { groupId, memberId } = decodeCoordinatorKey(shareGroupCurrentMemberAssignmentKey, key);
      const decoded = decodeValue(shareGroupCurrentMemberAssignmentValue, value);
      return { kind: 'shareCurrent', groupId, memberId, value: decoded };
    }
    case 15: {
      const { groupId } = decodeCoordinatorKey(shareGroupStatePartitionMetadataKey, key);
      return { kind: 'shareTopics', groupId, value: decodeValue(shareGroupStatePartitionMetadataValue, value) };
    }
    default:
      return null;
  }
}

function encodeValue<S extends MessageSchema>(schema: S, value: InputOf<S> | null): Buffer | null {
  return value === null ? null : encodeCoordinatorValue(schema, 0, value);
}

function decodeValue<S extends MessageSchema>(schema: S, bytes: Buffer | null) {
  return bytes === null ? null : decodeCoordinatorValue(schema, bytes).value;
}

/** In ShareGroupMetadataValue version 0, the hash follows an int16 version and an int32 epoch. */
const HASH_POSITION = 6;

/** The generated codec represents int64 as a number, so encode a placeholder and overwrite it with the exact hash. */
function encodeEpochValue({ epoch, metadataHash }: EpochValue): Buffer {
  const bytes = encodeCoordinatorValue(shareGroupMetadataValue, 0, { epoch, metadataHash: 0 });
  bytes.writeBigInt64BE(BigInt.asIntN(64, metadataHash), HASH_POSITION);
  return bytes;
}

function decodeEpochValue(bytes: Buffer): EpochValue {
  const { epoch } = decodeCoordinatorValue(shareGroupMetadataValue, bytes).value;
  return { epoch, metadataHash: bytes.readBigInt64BE(HASH_POSITION) };
}
