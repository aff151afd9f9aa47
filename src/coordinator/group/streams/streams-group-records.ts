/**
 * Encodes and decodes the records of streams groups (KIP-1071) in `__consumer_offsets`. A `null` value is a tombstone.
 *
 *     type 17  group         → group epoch, metadata hash, validated topology epoch, assignment configs
 *     type 19  group, member → member metadata      type 20  group         → epoch and time of the target assignment
 *     type 21  group, member → target assignment    type 22  group, member → current assignment
 *     type 23  group         → topology
 */
import type { ValueOf } from '../../../wire/codec.ts';
import {
  decodeCoordinatorKey,
  decodeCoordinatorValue,
  encodeCoordinatorKey,
  encodeCoordinatorValue,
} from '../../../wire/record-framing.ts';
import {
  streamsGroupCurrentMemberAssignmentKey,
  streamsGroupCurrentMemberAssignmentValue,
} from '../../../wire/schema/streams-group-current-member-assignment-record.ts';
import {
  streamsGroupMemberMetadataKey,
  streamsGroupMemberMetadataValue,
} from '../../../wire/schema/streams-group-member-metadata-record.ts';
import {
  type StreamsGroupMetadataValue,
  streamsGroupMetadataKey,
  streamsGroupMetadataValue,
} from '../../../wire/schema/streams-group-metadata-record.ts';
import {
  streamsGroupTargetAssignmentMemberKey,
  streamsGroupTargetAssignmentMemberValue,
} from '../../../wire/schema/streams-group-target-assignment-member-record.ts';
import {
  streamsGroupTargetAssignmentMetadataKey,
  streamsGroupTargetAssignmentMetadataValue,
} from '../../../wire/schema/streams-group-target-assignment-metadata-record.ts';
import {
  streamsGroupTopologyKey,
  streamsGroupTopologyValue,
} from '../../../wire/schema/streams-group-topology-record.ts';
import type { MessageSchema } from '../../../wire/schema.ts';

/** `metadataHash` uses all 64 bits, so it is a `bigint`. */
export type StreamsEpochValue = Omit<StreamsGroupMetadataValue, 'metadataHash'> & { readonly metadataHash: bigint };

const SCHEMAS = {
  streamsEpoch: { key: streamsGroupMetadataKey, value: streamsGroupMetadataValue },
  streamsMember: { key: streamsGroupMemberMetadataKey, value: streamsGroupMemberMetadataValue },
  streamsTargetEpoch: {
    key: streamsGroupTargetAssignmentMetadataKey,
    value: streamsGroupTargetAssignmentMetadataValue,
  },
  streamsTarget: { key: streamsGroupTargetAssignmentMemberKey, value: streamsGroupTargetAssignmentMemberValue },
  streamsCurrent: { key: streamsGroupCurrentMemberAssignmentKey, value: streamsGroupCurrentMemberAssignmentValue },
  streamsTopology: { key: streamsGroupTopologyKey, value: streamsGroupTopologyValue },
} as const;

type Schemas = typeof SCHEMAS;

/** A record has the fields of its key, which are `groupId` and, for the records of a member, `memberId`. */
export type StreamsGroupRecord = {
  [Kind in keyof Schemas]: ValueOf<Schemas[Kind]['key']> & {
    readonly kind: Kind;
    readonly value: (Kind extends 'streamsEpoch' ? StreamsEpochValue : ValueOf<Schemas[Kind]['value']>) | null;
  };
}[keyof Schemas];

/** The hash follows the int16 version and the int32 epoch. The generated codec would round it to a `number`. */
const HASH_POSITION = 6;

export function isStreamsGroupRecord(record: { readonly kind: string }): record is StreamsGroupRecord {
  return record.kind in SCHEMAS;
}

export function encodeStreamsGroupRecord(record: StreamsGroupRecord): { key: Buffer; value: Buffer | null } {
  const schemas: { readonly key: MessageSchema; readonly value: MessageSchema } = SCHEMAS[record.kind];
  const key = encodeCoordinatorKey(schemas.key, { ...record });
  if (record.value === null) return { key, value: null };
  if (record.kind !== 'streamsEpoch')
    return { key, value: encodeCoordinatorValue(schemas.value, 0, { ...record.value }) };
  const value = encodeCoordinatorValue(streamsGroupMetadataValue, 0, { ...record.value, metadataHash: 0 });
  value.writeBigInt64BE(BigInt.asIntN(64, record.value.metadataHash), HASH_POSITION);
  return { key, value };
}

/** Returns null if `type` is not a record type of streams groups. Throws WireError if the bytes cannot be decoded. */
export function decodeStreamsGroupRecord(type: number, key: Buffer, bytes: Buffer | null): StreamsGroupRecord | null {
  const found = Object.entries(SCHEMAS).find(([, schemas]) => schemas.key.apiKey === type);
  if (found === undefined) return null;
  const [kind, schemas] = found;
  let value: object | null = null;
  if (bytes !== null) {
    value = decodeCoordinatorValue(schemas.value, bytes).value;
    if (kind === 'streamsEpoch') value = { ...value, metadataHash: bytes.readBigInt64BE(HASH_POSITION) };
  }
  // The cast is safe because the kind, the key and the value come from the same row of SCHEMAS.
  return { kind, ...decodeCoordinatorKey(schemas.key, key), value } as StreamsGroupRecord;
}
