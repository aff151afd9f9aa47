/**
 * The records of `__share_group_state`. A ShareSnapshot has the whole state of a share partition, and a ShareUpdate has
 * a change since then. A snapshot without a value deletes the state. The topic is not compacted, because the updates of
 * a share partition all have the same key.
 */
import {
  decodeCoordinatorKey,
  decodeCoordinatorValue,
  encodeCoordinatorKey,
  encodeCoordinatorValue,
  readCoordinatorKeyType,
} from '../../wire/record-framing.ts';
import {
  type ShareSnapshotValue,
  shareSnapshotKey,
  shareSnapshotValue,
} from '../../wire/schema/share-snapshot-record.ts';
import { type ShareUpdateValue, shareUpdateKey, shareUpdateValue } from '../../wire/schema/share-update-record.ts';
import { WireError } from '../../wire/wire-error.ts';
import type { RecordCodec } from '../shard.ts';
import type { SharePartitionKey, StateBatch } from './share-state.ts';

type WithBatches<Value> = Omit<Value, 'stateBatches'> & { readonly stateBatches: readonly StateBatch[] };

export type Snapshot = WithBatches<ShareSnapshotValue>;
export type Update = WithBatches<ShareUpdateValue>;

export type ShareRecord =
  | { readonly kind: 'snapshot'; readonly key: SharePartitionKey; readonly value: Snapshot | null }
  | { readonly kind: 'update'; readonly key: SharePartitionKey; readonly value: Update }
  /** A record that a later release wrote or that cannot be decoded. Replay ignores it. */
  | { readonly kind: 'other'; readonly key: Buffer; readonly value: Buffer | null };

export const shareRecordCodec: RecordCodec<ShareRecord> = {
  encode({ kind, key, value }) {
    switch (kind) {
      case 'snapshot':
        return {
          key: encodeCoordinatorKey(shareSnapshotKey, key),
          value: value === null ? null : encodeCoordinatorValue(shareSnapshotValue, 0, value),
        };
      case 'update':
        return {
          key: encodeCoordinatorKey(shareUpdateKey, key),
          value: encodeCoordinatorValue(shareUpdateValue, 0, value),
        };
      case 'other':
        return { key, value };
    }
  },

  decode(key, value) {
    try {
      const type = readCoordinatorKeyType(key);
      if (type === shareSnapshotKey.apiKey) {
        return {
          kind: 'snapshot',
          key: decodeCoordinatorKey(shareSnapshotKey, key),
          value: value === null ? null : decodeCoordinatorValue(shareSnapshotValue, value).value,
        };
      }
      if (type === shareUpdateKey.apiKey && value !== null) {
        return {
          kind: 'update',
          key: decodeCoordinatorKey(shareUpdateKey, key),
          value: decodeCoordinatorValue(shareUpdateValue, value).value,
        };
      }
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
    }
    return { kind: 'other', key, value };
  },
};
