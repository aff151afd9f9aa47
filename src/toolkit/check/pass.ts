/** Says what a check that found no violation has shown, and what it has not. */
import { counted, quoted } from '../../base/phrases.ts';
import { listed } from '../client/phrases.ts';
import type { WrittenTopic } from './account.ts';
import { gapsOf } from './gaps.ts';
import { outputName } from './outputs.ts';
import type { Trial } from './trial.ts';
import type { Pass } from './verdict.ts';

/** `retriedMs` is the duration of the shortest fault at whose end the service was still retrying its write, or Infinity. */
export async function passOf(trial: Trial, retriedMs: number): Promise<Pass> {
  const { spec, progress, outputs, dependencies, feeder, savedRows } = trial;
  const [gaps, remarks] = [await gapsOf(trial), topicRemarks(trial)];
  const unordered = spec.delivery.ordered ? orderNote(trial) : null;
  if (unordered !== null) gaps.push(unordered);

  const counts = outputs.counts(progress.cases);
  const duplicates = counts.reduce((sum, each) => sum + each.duplicates, 0);
  if (duplicates > 0) remarks.push(`It wrote ${counted(duplicates, 'duplicate')}.`);
  if (retriedMs < Infinity)
    remarks.push(
      `It was still retrying a failed write after ${Math.floor(retriedMs / 1000)} s, so what it does if it gives up later was not tried.`,
    );

  if (!feeder.redelivers && savedRows === null && dependencies.length > 0) {
    const savesInputs = dependencies.some(({ traffic }) => traffic.hasInserted && traffic.targets[0]?.kind === 'id');
    (savesInputs ? gaps : remarks).push('To check that every saved row has its record, add --saved-command.');
  }

  return { claim: claimOf(trial), gaps, remarks };
}

function topicRemarks({ account, outputs }: Trial): string[] {
  const namesOf = (topics: readonly WrittenTopic[]): string => listed(topics, ({ name }) => quoted(name));
  const [steps, excluded] = [account.withRole('step'), account.withRole('excluded')];
  const withoutIds = account.topics.filter(
    (topic) =>
      topic.hasOtherRecords && topic.counts.size === 0 && ['gap', 'dead-letters'].includes(account.roleOf(topic)),
  );
  return [
    ...outputs.names.flatMap((name) => {
      const [count = 1] = outputs.expectation.countsIn(name);
      return count > 1 ? `Each input needed ${count} records in ${outputName(name)}.` : [];
    }),
    ...account
      .withRole('dead-letters')
      .map(
        ({ name, counts }) =>
          `${counted(counts.size, 'record')} went to ${quoted(name)}, which was not named, and counted as dead letters.`,
      ),
    steps.length > 0 && `The service reads ${namesOf(steps)} back, so the inputs there had to reach an output.`,
    excluded.length > 0 && `The inputs in ${namesOf(excluded)} were not compared.`,
    withoutIds.length > 0 &&
      `It also wrote to ${namesOf(withoutIds)}, but with no input's ID, so that was not compared.`,
  ].filter((remark) => remark !== false);
}

function claimOf({ spec, progress, rows }: Trial): string {
  const records = counted(progress.arrivedCount, 'record');
  // A query may print an ID once, however often the service has applied its input.
  const isOnce = spec.delivery.guarantee === 'exactly-once' && rows === null;
  const repeatsNone = isOnce && progress.cases.every(({ times }) => times <= 1);
  return `it ${repeatsNone ? 'lost or repeated' : 'lost'} none of ${records}`;
}

/** Returns a note for each guarantee whose violation the comparison could not have seen, unless that is a gap. */
export function uncomparedNotes(trial: Trial): string[] {
  const order = trial.spec.delivery.ordered ? null : orderNote(trial);
  return [order, effectsNote(trial)].filter((note) => note !== null);
}

function orderNote({ spec, feeder, outputs, isOrdered }: Trial): string | null {
  const { ordered, id } = spec.delivery;
  if (!feeder.redelivers) return ordered ? 'Order was not tested, because feed commands run concurrently.' : null;
  if (!isOrdered || outputs.hasComparedOrder) return null;
  const flags = id === undefined ? '--id value.id --key same' : '--key same';
  return `Order was not tested, because no two inputs had the same key. To test it, add ${flags}.`;
}

function effectsNote({ spec, rows, dependencies }: Trial): string | null {
  if (spec.delivery.guarantee !== 'exactly-once' || (rows === null && dependencies.length === 0)) return null;
  const resent = dependencies
    .filter(({ traffic }) => traffic.resentCount > 0)
    .map(({ name, traffic }) => `The service wrote ${counted(traffic.resentCount, 'input')} to ${name} again.`);
  return [
    ...(resent.length > 0 ? resent : ['After a crash, the service may write an input again.']),
    rows === null
      ? 'Repeated effects outside Kafka were not compared. To see them, add an --ids-command that prints an ID once for each time that it was applied.'
      : 'A query that lists each ID once cannot show a repeated effect, such as a sum that grew twice. To see one, --ids-command must print an ID once for each time that it was applied.',
  ].join(' ');
}
