/**
 * Lets the followers fetch what the leaders have acknowledged with acks=1, before a whole cluster stops. A controlled
 * shutdown moves the leadership, and the former leader then truncates whatever the new one lacks.
 */
import type { Clock, Timer } from '../base/clock.ts';
import { sleep } from '../base/sleep.ts';
import type { Partition } from './partition.ts';

const WAIT_MS_MAX = 5000;
const POLL_MS = 2;

export interface ReplicationWaitOptions {
  readonly clock: Clock;
  readonly timer: Timer;
  /** A broker that was just healed is running, although it is still fenced. */
  readonly isRunning: (brokerId: number) => boolean;
}

/** Waits until each leader's present log end is committed or on every running replica. Returns those that timed out. */
export async function untilReplicated(
  partitions: Iterable<Partition>,
  { clock, timer, isRunning }: ReplicationWaitOptions,
): Promise<Partition[]> {
  const isBehind = ({ partition, endOffset }: { partition: Partition; endOffset: number }): boolean =>
    partition.isLeader &&
    partition.highWatermark < endOffset &&
    partition.state.replicas.some(
      (id) => isRunning(id) && (partition.follower(id)?.logEndOffset ?? endOffset) < endOffset,
    );

  const deadlineMs = clock.monotonicMs() + WAIT_MS_MAX;
  let behind = [...partitions]
    .map((partition) => ({ partition, endOffset: partition.log.logEndOffset }))
    .filter(isBehind);
  while (behind.length > 0 && clock.monotonicMs() < deadlineMs) {
    await sleep(timer, POLL_MS);
    behind = behind.filter(isBehind);
  }
  return behind.map(({ partition }) => partition);
}
