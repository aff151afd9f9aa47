import { expect, test } from 'vitest';
import { decideRecovery } from '../../../src/controller/recovery-election.ts';

const log = (lastEpoch, logEndOffset, logStartOffset = 0) => ({ log: { lastEpoch, logEndOffset, logStartOffset } });
const witness = (replica) => ({ ...replica, isWitness: true });
const last = (replica) => ({ ...witness(replica), isLastLeader: true });
const damaged = (replica) => ({ ...replica, isDamaged: true });
const eligible = (replica) => ({ ...replica, isEligible: true });
const [absent, stopped, expected, unreadable] = ['absent', 'stopped', 'expected', 'unreadable'].map((log) => ({ log }));
const timedOut = { log: 'timed-out' };
const full = log(1, 9);
const short = log(1, 5);
/** It has uncommitted records of epoch 2 in place of the last records of `full`. */
const rival = { log: { ...log(2, 7).log, epochEnds: [{ epoch: 1, endOffset: 5 }] } };

// The outcome is the new leader, 'wait', or the brokers that block the election.
test.each([
  ['the highest epoch wins', [full, log(2, 5), last(full)], 0, 2],
  ['the longest log of that epoch wins', [last(short), short, full], 0, 3],
  ['the last leader wins a tie', [full, last(full), full], 0, 2],
  ['a damaged replica loses a tie', [damaged(full), full, short], 0, 2],
  ['a damaged replica competes with its log', [short, damaged(full), short], 0, 2],
  ['a log that retention emptied beats a stale one', [short, full, log(0, 9, 9)], 0, 3],
  ['the last leader waits one session for the others', [last(full), full, absent], 0.9, 'wait'],
  ['the last leader is then enough', [absent, last(full), absent], 1, 2],
  ['a witness is then enough, and the best log wins', [witness(short), full, eligible(last(absent))], 1, 2],
  ['two of three are not enough without a witness', [short, full, eligible(last(absent))], 9, [3]],
  ['a timeout is no response', [short, damaged(short), timedOut], 9, [3]],
  ['a last leader that timed out is elected, as in Kafka', [timedOut, last(timedOut), short], 0, 2],
  ['a witness that responded beats it', [witness(full), last(timedOut), short], 1, 1],
  ['without evidence or a witness, no replica is guessed', [short, unreadable, unreadable], 9, [2, 3]],
  ['a damaged replica does not count', [damaged(full), full, last(absent)], 9, [3]],
  ['one follower is not enough', [full, absent, last(absent)], 9, [2, 3]],
  ['an eligible replica that stopped cleanly is awaited', [last(full), full, eligible(stopped)], 9, [3]],
  ['another stopped replica is not', [last(full), full, stopped], 1, 1],
  ['a starting broker gets more time', [last(short), expected, absent], 2.9, 'wait'],
  ['that time is limited', [last(short), expected, absent], 3, 1],
  ['without evidence, the last leader is elected at once', [unreadable, last(unreadable), absent], 0, 2],
  ['without evidence, the ELR is awaited', [unreadable, last(unreadable), eligible(absent)], 9, [3]],
  ['without evidence, a damaged replica comes last', [damaged(unreadable), damaged(short), unreadable], 0, 3],
  ['a log that contradicts the best witness does not compete', [rival, witness(short), last(full)], 0, 3],
  ['a contradicted last leader needs no other replica', [rival, last(full), absent], 1, 2],
  ['a contradicted witness waits for the last leader alone', [rival, witness(full), last(absent), absent], 9, [3]],
  ['it does not wait for a damaged last leader', [rival, witness(full), damaged(last(absent))], 1, 2],
  ['it does not wait if the excluded log would have lost', [rival, witness(full), last(absent), log(3, 10)], 1, 4],
  ['it yields to an unreadable last leader', [rival, witness(full), last(unreadable)], 0, 3],
  ['it yields to a last leader that timed out', [rival, witness(full), last(timedOut), eligible(absent)], 1, 3],
  ['no replica is available', [absent, absent, absent], 9, 'wait'],
])('%s', (_name, given, waitedSessions, outcome) => {
  const plain = { isDamaged: false, isLastLeader: false, isWitness: false, isEligible: false };
  const replicas = given.map((replica, index) => ({ ...plain, brokerId: index + 1, ...replica }));
  const decision = decideRecovery({ replicas, waitedSessions });

  expect(decision.leader ?? decision.waitingFor ?? decision.kind).toEqual(outcome);
});
