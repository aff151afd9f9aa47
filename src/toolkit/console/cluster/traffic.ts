/** Turns the brokers' cumulative counters into rates. */
import type { BrokerStatus, BrokerTraffic } from '../../public/cluster.ts';

export interface Reading {
  readonly timeMs: number;
  readonly brokers: readonly Pick<BrokerStatus, 'nodeId' | 'traffic'>[];
}

/** Returns a counter's increase per second. It is null if the broker was down or has restarted, which clears counters. */
export function rateBetween(
  [before, after]: readonly (Reading | undefined)[],
  nodeId: number,
  counter: keyof BrokerTraffic,
): number | null {
  if (before === undefined || after === undefined) return null;
  const [from, to] = [before, after].map(
    ({ brokers }) => brokers.find((broker) => broker.nodeId === nodeId)?.traffic?.[counter],
  );
  if (from === undefined || to === undefined || to < from) return null;
  return ((to - from) * 1000) / (after.timeMs - before.timeMs);
}
