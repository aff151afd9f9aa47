// Judges the verdicts of generated services. CHECK_SEEDS=FIRST-LAST chooses other seeds than the gate's.
import { isDeepStrictEqual } from 'node:util';
import { afterAdvice, argumentsOf, generate } from './generator.ts';
import { check } from './model-check.ts';

/** A topic that only a fault reveals can need a second round of advice. */
const ADVICE_ROUNDS = 2;

/** Returns what is wrong with the check's verdicts on a service, or null. */
export async function problemOf(seed: number, onHistory?): Promise<string | null> {
  const service = generate(seed);
  const [right, wrong] = service.bug === null ? ['PASS', 'FAIL'] : ['FAIL', 'PASS'];
  for (let [user, round] = [service.user, 0]; ; round++) {
    const [habits, options] = argumentsOf(service, user);
    let cluster: unknown;
    const { verdict, summary } = await check(habits, { ...options, onCluster: (each) => (cluster = each) });
    if (verdict === right) return (await onHistory?.({ service, user, cluster, delivery: options.delivery })) ?? null;
    const advised = afterAdvice(user, summary, service);
    const details = `${summary}\n${JSON.stringify({ ...service, user })}`;
    if (verdict === wrong) return `wrong ${verdict}: ${details}`;
    if (round === ADVICE_ROUNDS || isDeepStrictEqual(advised, user)) return `no way to ${right}: ${details}`;
    user = advised;
  }
}
