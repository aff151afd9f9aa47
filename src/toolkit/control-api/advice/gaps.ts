/** The entries that say what the advice could not see, so that lost evidence never gives an empty list. */
import { HABITS_MAX } from '../../../apis/evidence/client-habits.ts';
import { quoted } from '../../../base/phrases.ts';
import type { Advice } from '../../public/delivery.ts';

const BROKER_GAPS = {
  unreachable: () => ['did not respond', 'Ask again when the broker is running.'],
  lost: () => ['lost its notes when its process ended', 'Reset or restart the cluster, and run the application again.'],
  dropped: () => [
    `has dropped notes, because it keeps only ${HABITS_MAX} pairs of client ID and topic`,
    'Reset between tests, or use fewer client IDs.',
  ],
} satisfies Record<string, () => [predicate: string, remedy: string]>;

export type BrokerGap = keyof typeof BROKER_GAPS;

const INCOMPLETE = { kind: 'incomplete', group: null, risk: 'A risk may be missing from this list.', setting: '' };

export function brokerGap(nodeId: number, gap: BrokerGap): Advice {
  const [predicate, remedy] = BROKER_GAPS[gap]();
  return { ...INCOMPLETE, clientId: '', topic: null, evidence: `Broker ${nodeId} ${predicate}.`, remedy };
}

export function keysGap({ clientId, topic }: { clientId: string; topic: string }): Advice {
  return {
    ...INCOMPLETE,
    clientId,
    topic,
    evidence: `The records that client ${quoted(clientId)} wrote to ${topic} could not be read, so its partitioner was not compared.`,
    remedy: 'Ask before the records are deleted or compacted, and while their brokers are running.',
  };
}
