/** The content of a snapshot, and its JSON form. A stored snapshot is never changed, so brokers may share one. */

import * as batch from '../../../wire/records/record-batch.ts';
import type { Snapshot } from '../../public/snapshots.ts';

export type Configs = Readonly<Record<string, string>>;

export interface StoredSnapshot<Bytes = Buffer> {
  /** All topics except the internal ones. */
  readonly topics: readonly StoredTopic<Bytes>[];
  /** The groups that have committed offsets. */
  readonly groups: readonly StoredGroup[];
  /** The share groups that have state. An export may omit the field if there are none. */
  readonly shareGroups?: readonly StoredShareGroup[] | undefined;
  /** The dynamic configs of brokers, groups and client metrics. Listener, TLS and SASL settings are left out. */
  readonly configs: readonly StoredConfigs[];
  /** When a caller took it. An export does not have it. */
  readonly time?: number;
}

export interface StoredTopic<Bytes = Buffer> {
  readonly name: string;
  readonly replicationFactor: number;
  /** The settings that are set on the topic itself. */
  readonly configs: Configs;
  /** The partitions, in order. */
  readonly partitions: readonly StoredPartition<Bytes>[];
}

export interface StoredPartition<Bytes = Buffer> {
  readonly startOffset: number;
  /** The high watermark. It is beyond the last batch if the log ended with a marker or with uncommitted records. */
  readonly endOffset: number;
  /**
   * The committed records, as consecutive batches with their original offsets, timestamps and compression, and with
   * valid CRCs. No batch is empty, transactional or a control batch, has a producer ID, or begins before `startOffset`.
   * The offsets have gaps where the log had such batches or was compacted. Copy the bytes before appending them.
   */
  readonly batches: Bytes;
}

export interface StoredGroup {
  readonly groupId: string;
  readonly offsets: readonly StoredOffset[];
  /** The topics of its present and former members. It is absent if they were unknown, and in older exports. */
  readonly subscription?: readonly string[] | undefined;
}

/** An unknown subscription must not let a wait for lag pass, so the topics with offsets stand in for it. */
export function subscriptionOf({ subscription, offsets }: StoredGroup): readonly string[] {
  return subscription ?? [...new Set(offsets.map(({ topic }) => topic))];
}

export interface StoredOffset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly metadata: string;
}

export interface StoredShareGroup {
  readonly groupId: string;
  readonly offsets: readonly StoredStartOffset[];
}

export interface StoredStartOffset {
  readonly topic: string;
  readonly partition: number;
  /** The first offset whose delivery is not complete, or -1 if `share.auto.offset.reset` has yet to choose it. */
  readonly offset: number;
}

export interface StoredConfigs {
  /** A value of `configResourceType`. */
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: Configs;
}

/** The form in which a snapshot passes between processes. The batches are in base64. */
export type SnapshotJson = StoredSnapshot<string>;

export function snapshotToJson(snapshot: StoredSnapshot): SnapshotJson {
  return withBytes(snapshot, (batches) => batches.toString('base64'));
}

export function snapshotFromJson(json: SnapshotJson): StoredSnapshot {
  return withBytes(json, (batches) => Buffer.from(batches, 'base64'));
}

function withBytes<From, To>(snapshot: StoredSnapshot<From>, convert: (bytes: From) => To): StoredSnapshot<To> {
  const topics = snapshot.topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => ({ ...partition, batches: convert(partition.batches) })),
  }));
  return { ...snapshot, topics };
}

/** Yields the position of each batch. */
export function* batchPositions(batches: Buffer): Generator<number> {
  for (let position = 0; position < batches.length; position += batch.sizeInBytes(batches, position)) yield position;
}

let contents: WeakMap<Snapshot, StoredSnapshot> | undefined;
let ids: WeakMap<StoredSnapshot, string> | undefined;

/** Returns the object that `snapshot()` resolves with. It keeps the content alive, even after the broker has stopped. */
export function snapshotHandle(id: string, stored: StoredSnapshot): Snapshot {
  const handle = summaryOf(id, stored);
  contents ??= new WeakMap();
  contents.set(handle, stored);
  ids ??= new WeakMap();
  ids.set(stored, id);
  return handle;
}

export function summaryOf(id: string, stored: StoredSnapshot): Snapshot {
  let records = 0;
  for (const { batches } of stored.topics.flatMap((topic) => topic.partitions)) {
    for (const position of batchPositions(batches)) records += batch.recordCount(batches, position);
  }
  return {
    id,
    topics: stored.topics.length,
    records,
    bytes: sizeOf(stored),
    ...(stored.time !== undefined && { time: stored.time }),
  };
}

/** Returns the content of a snapshot that a broker in this process took, or undefined for any other object. */
export function contentOf(handle: Snapshot): StoredSnapshot | undefined {
  return contents?.get(handle);
}

/** Returns the ID under which a broker in this process took the snapshot. */
export function idOf(stored: StoredSnapshot): string | undefined {
  return ids?.get(stored);
}

/** The size of the record batches. */
export function sizeOf({ topics }: StoredSnapshot): number {
  return topics.flatMap((topic) => topic.partitions).reduce((sum, { batches }) => sum + batches.length, 0);
}
