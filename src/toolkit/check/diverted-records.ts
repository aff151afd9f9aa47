/** Explains missing inputs by the topics that hold them. */
import { counted, quoted } from '../../base/phrases.ts';
import { isDeadLetterName } from '../client/delivery/expectation.ts';
import { namingOf, topicGaps } from './gaps.ts';
import type { Input } from './outputs.ts';
import { hasArrived } from './progress.ts';
import type { Trial } from './trial.ts';
import { Inconclusive } from './verdict.ts';

/**
 * Returns a sentence for each topic that was not named, and that holds missing inputs. Once the usual outputs are known,
 * a topic that gets inputs without faults, such as an audit log, excuses no loss. Neither does a step, unless it may hold
 * dead letters.
 */
export function divertedTexts({ account, outputs }: Trial, missing: readonly Input[]): Map<string, string> {
  const texts = new Map<string, string>();
  for (const topic of account.withRole('gap', 'step')) {
    const { name, counts, isOrdinary } = topic;
    const isStep = account.roleOf(topic) === 'step';
    if ((isOrdinary && outputs.sample.length > 0) || (isStep && !isDeadLetterName(name))) continue;
    const { length } = missing.filter(({ number }) => counts.has(number));
    if (length === 0) continue;
    const otherWay = isStep ? '' : ` Otherwise, add --exclude-topic ${name}.`;
    texts.set(
      name,
      `${counted(length, 'record')} went to ${quoted(name)}, which was not named. If that is intended, name it ${namingOf(topic)}.${otherWay}`,
    );
  }
  return texts;
}

/** Only the user knows whether a record is safe in another topic. */
export function assertNotDiverted(trial: Trial): void {
  const { progress } = trial;
  const texts = divertedTexts(
    trial,
    progress.cases.filter((each) => !hasArrived(each) && progress.isPromised(each)),
  );
  if (texts.size === 0) return;
  const others = [...topicGaps(trial)].flatMap(([name, text]) => (texts.has(name) ? [] : text));
  throw new Inconclusive('unnamed-topic', [...texts.values(), ...others].join(' '));
}

/** Returns a step that holds one of the inputs, and whose start the service has skipped. */
export async function findSkippedDetour(
  { account, cluster, spec }: Trial,
  inputs: readonly Input[],
): Promise<string | null> {
  const { findings } = await cluster.backend('explain', {});
  const found = account
    .withRole('step')
    .find(
      ({ name, counts }) =>
        !spec.delivery.from.includes(name) &&
        inputs.some(({ number }) => counts.has(number)) &&
        findings.some(({ cause, topic }) => cause === 'started-at-latest' && topic === name),
    );
  return found?.name ?? null;
}
