/**
 * One broker's side of holding the clients for a reset or a snapshot. The hold is also the lock that keeps two of them
 * from running at once. It is a lease, so clients continue by themselves if the broker that asked for it dies.
 */
import type { TimerHandle } from '../../../base/clock.ts';
import { PolicyExemption } from '../../../controller/policy-exemption.ts';
import type { Partition } from '../../../replication/partition.ts';
import { TestkitError } from '../../public/errors.ts';
import { ClientGate } from '../faults/client-gate.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import { emptyFullDisks } from './free-space.ts';
import { notReady, STEP_TIMEOUT_MS, untilClear, userPartitions } from './step-waits.ts';

/** This is shorter than the smallest session timeout that a consumer may have by default. */
export const LEASE_MS = 5000;

export class ClientHold {
  readonly #node: TestkitNode;
  #lease: { readonly key: string; readonly isHolding: boolean; readonly expiry: TimerHandle } | null = null;
  #exemption: PolicyExemption | null = null;
  /** The partitions whose records are hidden from consumers, each with its previous `resetOffset`. */
  readonly #hidden = new Map<Partition, number>();

  constructor(node: TestkitNode) {
    this.#node = node;
  }

  /** With `hidesRecords`, consumers receive none of the existing records from now on, except those of `keepTopics`. */
  lock(key: string, hidesRecords: boolean, keepTopics?: readonly string[]): void {
    if (this.#lease !== null) throw notReady('Another reset or snapshot is in progress. Try again when it is done.');
    this.#extend(key, false);
    // A share consumer must not acquire a restored record either, until its group's state has been replaced.
    if (hidesRecords) this.#node.shares.pause();
    for (const partition of hidesRecords ? userPartitions(this.#node, keepTopics) : []) {
      this.#hidden.set(partition, partition.resetOffset);
      partition.resetOffset = partition.highWatermark;
    }
  }

  /** The replicas that the reset will empty. There are none during a snapshot. */
  get hidden(): Partition[] {
    return [...this.#hidden.keys()];
  }

  hold(key: string): void {
    this.assertHeld(key);
    this.#extend(key, true);
  }

  /** Call this only once every broker holds its clients. The exemption ends with the hold. */
  exemptFromPolicies(topics: readonly string[]): void {
    if (this.#lease?.isHolding !== true) return;
    this.#exemption = this.#node.lasting(PolicyExemption);
    this.#exemption.topics = new Set(topics);
  }

  renew(key: string): void {
    if (this.#lease?.key === key) this.#extend(key, this.#lease.isHolding);
  }

  assertHeld(key: string): void {
    if (this.#lease?.key === key) return;
    throw notReady(`Broker ${this.#node.nodeId} restarted, or stopped holding its clients after ${LEASE_MS} ms.`);
  }

  release(key: string): void {
    if (this.#lease?.key !== key) return;
    this.close();
    // If the reset failed before it deleted the records, they become visible again.
    for (const [partition, resetOffset] of this.#hidden) {
      if (partition.resetOffset > partition.log.logStartOffset) partition.resetOffset = resetOffset;
    }
    this.#hidden.clear();
    this.#node.shares.resume();
    this.#node.service(ClientGate).resume(key);
  }

  close(): void {
    if (this.#exemption !== null) this.#exemption.topics = null;
    this.#lease?.expiry.cancel();
    this.#lease = null;
  }

  #extend(key: string, isHolding: boolean): void {
    this.#lease?.expiry.cancel();
    this.#lease = { key, isHolding, expiry: this.#node.timer.schedule(LEASE_MS, () => this.release(key)) };
    if (isHolding) this.#node.service(ClientGate).hold(key, LEASE_MS);
  }
}

export function assertResetEnabled({ ephemeral, config, nodeId }: TestkitNode): void {
  if (ephemeral || config.isResetEnabled) return;
  throw new TestkitError(
    'OTTLA_NOT_ENABLED',
    `reset deletes all records, and broker ${nodeId} keeps its data on disk. Start it as an ephemeral broker, or with ` +
      'ottla.reset.enable=true.',
  );
}

export const checkResetEnabled: NodeOperation<null, null> = {
  name: 'reset.check',
  run(node) {
    assertResetEnabled(node);
    return null;
  },
};

export const lockBroker: NodeOperation<{ key: string; hidesRecords: boolean; keepTopics: readonly string[] }, null> = {
  name: 'reset.lock',
  run(node, { key, hidesRecords, keepTopics }) {
    node.service(ClientHold).lock(key, hidesRecords, keepTopics);
    return null;
  },
};

/** Resolves with the broker's metadata offset when no request is being handled and no transaction is half committed. */
export const holdClients: NodeOperation<string, number> = {
  name: 'reset.hold',
  async run(node, key) {
    // Requests that were waiting for a removed fault reach their handlers first.
    await node.timeBudget.nextIteration();
    node.service(ClientHold).hold(key);
    const { hidden } = node.service(ClientHold);
    if (hidden.length > 0) await emptyFullDisks(node, hidden);
    if (!(await node.service(ClientGate).drain(STEP_TIMEOUT_MS))) {
      throw notReady(`Broker ${node.nodeId} has client requests that do not complete. Check that all replicas are up.`);
    }
    await untilClear(node, async () => {
      const filters = { states: ['PrepareCommit', 'PrepareAbort'], producerIds: [], durationMs: -1 };
      const { error, transactions } = await node.transactions.listTransactions(filters);
      if (error === 'NONE' && transactions.length === 0) return null;
      return `Broker ${node.nodeId} has transactions that do not complete. Check that all replicas are up.`;
    });
    return node.image().highestOffset;
  },
};

export const renewHold: NodeOperation<string, null> = {
  name: 'reset.renew',
  run(node, key) {
    node.service(ClientHold).renew(key);
    return null;
  },
};

export const releaseClients: NodeOperation<string, null> = {
  name: 'reset.release',
  run(node, key) {
    node.service(ClientHold).release(key);
    return null;
  },
};
