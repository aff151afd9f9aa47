import { expect, test } from 'vitest';
import { reportLeaderChanges } from '../../../src/replication/leader-events.ts';

test.each([
  [[2], { compared: [1, 2], doubtful: [] }, /available again, and .* logs on brokers 1 and 2$/],
  [[], { compared: [1, 2], doubtful: [] }, /was available, and .* logs on brokers 1 and 2$/],
  [[], { compared: [1, 2], doubtful: [1] }, /no intact log on broker 1, so a record is lost only if/],
  [[], { compared: [1, 2], doubtful: [1, 2] }, /None was intact, so acknowledged records may be lost$/],
  [[], undefined, /was available, so acknowledged records may be lost$/],
])(
  "the controller's broker explains an election after the leader %j with the evidence %j",
  (lastKnownElr, evidence, text) => {
    const previous = { replicas: [1, 2], isr: [], lastKnownElr, leader: -1, leaderRecoveryState: 'RECOVERED' };
    const current = { ...previous, isr: [2], leader: 2, leaderRecoveryState: 'RECOVERING' };
    const changes = { changedPartitions: [{ topic: { name: 't' }, partition: 0, previous, current }] };
    const brokers = new Map(
      [1, 2].map((brokerId) => [brokerId, { brokerId, brokerEpoch: 0, incarnationId: 'Ottla-' }]),
    );
    const elections = { controllerId: () => 1, comparisonOf: () => evidence };
    const reported = [];
    for (const broker of brokers.values()) {
      const report = ({ explanation }) => reported.push([broker.brokerId, String(explanation)]);
      reportLeaderChanges({ report }, { ...broker, allowsUncleanElection: () => false, elections }, changes, {
        brokers,
      });
    }

    expect(reported).toEqual([[1, expect.stringMatching(text)]]);
  },
);
