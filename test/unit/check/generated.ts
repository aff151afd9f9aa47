// Judges the verdicts of generated services.
import { isDeepStrictEqual } from 'node:util';
import { Comparison } from '../../../src/toolkit/client/delivery/comparison.ts';
import { judgeHistory } from '../../../src/toolkit/client/delivery/history-judge.ts';
import { afterAdvice, argumentsOf, generate } from './generator.ts';
import { check } from './model-check.ts';
import type { ModelCluster } from './model-cluster.ts';

/** A topic that only a fault reveals can need a second round of advice. */
const ADVICE_ROUNDS = 2;

/** Returns what is wrong with the check's verdicts on a service, or null. */
export async function problemOf(seed: number): Promise<string | null> {
  const service = generate(seed);
  const [right, wrong] = service.bug === null ? ['PASS', 'FAIL'] : ['FAIL', 'PASS'];
  for (let [user, round] = [service.user, 0]; ; round++) {
    const [habits, options] = argumentsOf(service, user);
    let cluster: ModelCluster;
    const { verdict, summary } = await check(habits, { ...options, onCluster: (each) => (cluster = each) });
    const advised = afterAdvice(user, summary, service);
    const details = `${summary}\n${JSON.stringify({ ...service, user })}`;
    if (verdict === right) return historyProblemOf(service, habits, cluster, details);
    if (verdict === wrong) return `wrong ${verdict}: ${details}`;
    if (round === ADVICE_ROUNDS || isDeepStrictEqual(advised, user)) return `no way to ${right}: ${details}`;
    user = advised;
  }
}

/** Gives `verifyDelivery` the history of a check, with the inputs that the service has finished, and all its outputs. */
async function historyProblemOf({ front, outputs, bug }, { topicsOf, retryTopic, deadLetterTopic }, cluster, details) {
  if (front !== 'topic' || outputs.length === 0) return null;
  const idOf = ({ rawHeaders }) => Number(rawHeaders[0][1]);
  const isCommitted = ({ topic, partition, offset }) => offset < cluster.committed.get(`${topic}-${partition}`);
  const retried = retryTopic ? (await cluster.read(retryTopic)).filter((each) => each.isRetried) : [];
  const waiting = new Set(retried.filter((each) => !isCommitted(each)).map(idOf));
  const inputs = (await cluster.read('orders')).filter(
    (each) => !each.isRetried && isCommitted(each) && !waiting.has(idOf(each)),
  );

  const check = { id: { header: 'id' } };
  const comparison = new Comparison(
    { ...cluster.session, timer: { schedule: (_, action) => setImmediate(action) } },
    check,
  );
  const source = (records) => ({
    poll: async () => records.splice(0),
    get isCaughtUp() {
      return records.length === 0;
    },
  });
  await comparison.readInputs(source([...inputs]));
  const held = new Map();
  for (const topic of [...outputs, deadLetterTopic]) {
    held.set(topic, new Set((await cluster.read(topic)).map(idOf)));
    await comparison.compareTopic(source(await cluster.read(topic)));
  }
  const { findings, undecided } = await judgeHistory(comparison, check);

  const isLost = (id) => !held.get(deadLetterTopic).has(id) && topicsOf(id).some((topic) => !held.get(topic).has(id));
  const hasLoss = inputs.map(idOf).some(isLost);
  if (hasLoss && bug === null) return `the model lost a record without a bug: ${details}`;
  if (hasLoss && findings.lost.count === 0 && undecided === null) return `verifyDelivery passed a loss: ${details}`;
  return !hasLoss && findings.lost.count > 0 ? `verifyDelivery found a loss that is none: ${details}` : null;
}
