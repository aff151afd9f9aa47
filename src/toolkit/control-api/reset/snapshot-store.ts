/**
 * Every broker has every snapshot in memory, so that a reset sends only an ID. In a local cluster that memory belongs to
 * the cluster, so it outlives the brokers.
 */

import { quoted } from '../../../base/phrases.ts';
import { unlessUnreachable } from '../../client/request-errors.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Snapshot } from '../../public/snapshots.ts';
import type { ClusterLinks, NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import {
  idOf,
  type SnapshotJson,
  type StoredSnapshot,
  sizeOf,
  snapshotFromJson,
  snapshotToJson,
  summaryOf,
} from './stored-snapshot.ts';

/** In base64, a snapshot of this size still fits the default `socket.request.max.bytes`. */
export const SNAPSHOT_BYTES_MAX = 64 * 1024 * 1024;
const SNAPSHOTS_BYTES_MAX = 256 * 1024 * 1024;
const SNAPSHOTS_MAX = 100;
/** The state at startup. It does not count towards the limits. */
export const STARTUP_ID = 'startup';

/** A snapshot that a link passes by reference within a process, and as SnapshotJson between processes. */
export class SnapshotInTransit {
  readonly snapshot: StoredSnapshot;

  constructor(snapshot: StoredSnapshot) {
    this.snapshot = snapshot;
  }

  static unpack(arrived: SnapshotInTransit | SnapshotJson): StoredSnapshot {
    return arrived instanceof SnapshotInTransit ? arrived.snapshot : snapshotFromJson(arrived);
  }

  toJSON(): SnapshotJson {
    return snapshotToJson(this.snapshot);
  }
}

export class SnapshotStore {
  readonly #snapshots: Map<string, StoredSnapshot>;
  /** Counting the records scans every batch, so each summary is computed once. */
  readonly #summaries = new WeakMap<StoredSnapshot, Snapshot>();
  readonly #from: StoredSnapshot | undefined;

  constructor(node: TestkitNode) {
    const { from, snapshots = new Map() } = node.startup();
    this.#from = from;
    this.#snapshots = snapshots;
  }

  /** A broker that was started from a snapshot also knows that snapshot. */
  get(id: string): StoredSnapshot | undefined {
    return this.#snapshots.get(id) ?? (this.#from && idOf(this.#from) === id ? this.#from : undefined);
  }

  add(id: string, snapshot: StoredSnapshot): void {
    this.#snapshots.set(id, snapshot);
  }

  /** Returns the snapshots that callers took, oldest first. */
  list(): Snapshot[] {
    return [...this.#snapshots].flatMap(([id, snapshot]) => {
      if (id === STARTUP_ID) return [];
      const summary = this.#summaries.getOrInsertComputed(snapshot, () => summaryOf(id, snapshot));
      return [summary];
    });
  }

  assertRoomFor(snapshot: StoredSnapshot): void {
    const counted = [...this.#snapshots].flatMap(([id, each]) => (id === STARTUP_ID ? [] : [sizeOf(each)]));
    const bytes = counted.reduce((sum, each) => sum + each, sizeOf(snapshot));
    if (counted.length < SNAPSHOTS_MAX && bytes <= SNAPSHOTS_BYTES_MAX) return;
    throw new TestkitError(
      'OTTLA_LIMIT_EXCEEDED',
      `A broker keeps at most ${SNAPSHOTS_MAX} snapshots, with ${SNAPSHOTS_BYTES_MAX / 2 ** 20} MiB of records in total. ` +
        'Free one with deleteSnapshot().',
    );
  }

  delete(id: string): boolean {
    return id !== STARTUP_ID && this.#snapshots.delete(id);
  }

  close(): void {}
}

export const putSnapshot: NodeOperation<{ id: string; snapshot: SnapshotInTransit | SnapshotJson }, null> = {
  name: 'snapshots.put',
  run(node, { id, snapshot }) {
    node.service(SnapshotStore).add(id, SnapshotInTransit.unpack(snapshot));
    return null;
  },
};

export const getSnapshot: NodeOperation<string, SnapshotInTransit | SnapshotJson | null> = {
  name: 'snapshots.get',
  worksWhilePaused: true,
  run(node, id) {
    const snapshot = node.service(SnapshotStore).get(id);
    return snapshot === undefined ? null : new SnapshotInTransit(snapshot);
  },
};

export const dropSnapshot: NodeOperation<string, boolean> = {
  name: 'snapshots.drop',
  worksWhilePaused: true,
  run: (node, id) => node.service(SnapshotStore).delete(id),
};

/** Looks in the home broker first. The other brokers are needed only if the home broker has restarted. */
export async function findSnapshot(cluster: ClusterLinks, id: string): Promise<StoredSnapshot | undefined> {
  const { home } = cluster;
  const own = home.service(SnapshotStore).get(id);
  if (own !== undefined) return own;
  for (const nodeId of cluster.brokerIds().filter((other) => other !== home.nodeId)) {
    const found = await cluster.call(nodeId, getSnapshot, id).catch(unlessUnreachable);
    if (found) return SnapshotInTransit.unpack(found);
  }
  return undefined;
}

export function unknownSnapshot(id: string): TestkitError {
  return new TestkitError(
    'OTTLA_NOT_FOUND',
    `There is no snapshot ${quoted(id)}. A snapshot stays in the memory of the cluster that took it, until it is ` +
      'deleted or the cluster stops. To use it in a new broker, pass it to Broker.start({ from }).',
  );
}
