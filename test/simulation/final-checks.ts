/**
 * The invariants checked after all logs have been read: no acknowledged record is lost, no record is duplicated, transactions are atomic,
 * replicas match, and all nodes have the same voter set.
 */
import type { ExistingPartition } from './existing-partition.ts';
import { isLossy } from './existing-partition.ts';
import type { History } from './history.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';
import { Violation } from './violation.ts';
import { nameOf } from './voter-watch.ts';

/** Throws a Violation. */
export function checkNothingLost(
  { acknowledged, consumed, deletions }: History,
  partitions: readonly ExistingPartition[],
): void {
  const logs = new Set(partitions.map(({ log }) => log));
  for (const { log, offset, value } of acknowledged) {
    if (!logs.has(log) || isLossy(log)) continue;
    if (offset < (deletions.get(log)?.wanted ?? 0)) continue;
    const found = consumed.get(`${log}@${offset}`);
    if (found !== value) throw new Violation(`${value} was acknowledged at ${log}@${offset}, but the log has ${found}`);
  }
  const places = new Map<string, string>();
  for (const [place, value] of consumed) {
    const other = places.get(value);
    if (other !== undefined) throw new Violation(`${value} is duplicated, at ${other} and ${place}`);
    places.set(value, place);
  }
}

/** Committed transactions are visible, aborted ones are not, and those with an unknown outcome are atomic. Throws a Violation. */
export function checkTransactions({ transactions, readCommitted, transactionOffsets }: History): void {
  const visible = new Set(readCommitted.values());
  const offsets = new Map<string, number>();
  for (const { transactionalId, values, committedOffset, outcome } of transactions) {
    const seen = values.filter((value) => visible.has(value));
    const isSeen = seen.length > 0;
    if (isSeen && seen.length < values.length)
      throw new Violation(`only ${seen} of the transaction ${values} is visible`);
    if (!isSeen && outcome === 'committed') throw new Violation(`${values} was committed, but is not visible`);
    if (isSeen && outcome === 'aborted') throw new Violation(`${values} was aborted, but is visible`);
    if (isSeen && committedOffset !== null) {
      offsets.set(transactionalId, Math.max(committedOffset, offsets.get(transactionalId) ?? -1));
    }
  }
  for (const [group, offset] of transactionOffsets) {
    const expected = offsets.get(group) ?? -1;
    if (offset !== expected) {
      throw new Violation(`group ${group} has ${offset}, and ${expected} was committed in a transaction`);
    }
  }
}

/** `readCommitted` is what consumers have read after a severe outage, keyed by `log@offset`. Throws a Violation. */
export function checkStillAborted({ transactions }: History, readCommitted: ReadonlyMap<string, string>): void {
  const aborted = new Set(transactions.filter(({ outcome }) => outcome === 'aborted').flatMap(({ values }) => values));
  for (const [place, value] of readCommitted) {
    if (aborted.has(value)) throw new Violation(`${value} was aborted, but is visible at ${place} after the outage`);
  }
}

/** The replicas of the topic that may lose records must be identical in the end. Throws a Violation. */
export function checkAgreement(cluster: SimulatedCluster, partitions: readonly ExistingPartition[]): void {
  for (const { topic, partition, log, state } of partitions) {
    if (!isLossy(log)) continue;
    const contents = new Map<string, number>();
    for (const replica of state.replicas) contents.set(contentOf(cluster, replica, `${topic}-${partition}`), replica);
    if (contents.size > 1) throw new Violation(`${log}: replicas ${[...contents.values()]} differ`);
  }
}

/** `voters` holds the voters' names, or is null if they are configured statically. Throws a Violation. */
export function checkVoters(cluster: SimulatedCluster, voters: ReadonlySet<string> | null): void {
  if (voters === null) return;
  for (const { nodeId, quorum } of cluster.running.values()) {
    const known = quorum!.raft.voters.voters.map(nameOf);
    if (known.length === voters.size && known.every((voter) => voters.has(voter))) continue;
    throw new Violation(`node ${nodeId} has the voters ${known}, but expected ${[...voters]}`);
  }
}

function contentOf(cluster: SimulatedCluster, nodeId: number, directory: string): string {
  const disk = cluster.diskOf(nodeId);
  const path = cluster.logPathOf(nodeId, directory);
  const segments = disk.list(path).filter((name) => name.endsWith('.log'));
  return segments.map((name) => disk.readFile(`${path}/${name}`).toString('latin1')).join('');
}
