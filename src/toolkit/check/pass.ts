/** Says what a check that found no violation has shown, and what it has not. */
import { groupedBy } from '../../base/grouped-by.ts';
import { counted, quoted } from '../../base/phrases.ts';
import { partitionName } from '../client/admin/phrases.ts';
import { namesOf } from './dependency.ts';
import { divertedText } from './diverted-records.ts';
import { isDeadLetterName, isForFailures, outputName, ROWS } from './outputs.ts';
import { JSON_ROWS } from './rows.ts';
import type { Trial } from './trial.ts';
import type { Pass } from './verdict.ts';

/** `retriedMs` is the duration of the shortest fault at whose end the service was still retrying its write, or Infinity. */
export async function passOf(trial: Trial, retriedMs: number): Promise<Pass> {
  const { spec, progress, outputs, dependencies, feeder, rows, savedRows } = trial;
  const { delivery } = spec;
  const [gaps, remarks]: [string[], string[]] = [[], []];

  if (dependencies.length === 0 && (rows ?? savedRows) !== null) {
    gaps.push(
      'The database was not tested: to hold and fail its writes, add --dependency NAME=ADDRESS. A database without a TCP address cannot be proxied.',
    );
  }
  const idle = dependencies.filter(({ traffic }) => traffic.targets.length === 0);
  if (idle.length > 0) gaps.push(`No input caused a request to ${namesOf(idle)}, so that was not tested.`);

  for (const topic of delivery.from) {
    if (progress.cases.some(({ input }) => input.topic === topic)) continue;
    gaps.push(`--filter excluded every input of ${quoted(topic)}, so that topic was not checked.`);
  }

  const counts = outputs.counts(progress.cases);
  for (const { name, records } of counts.filter((each) => !outputs.names.includes(each.name)))
    remarks.push(divertedText(name, counted(records, 'record')));
  gaps.push(...(await outputGaps(trial)));

  const unordered = delivery.ordered ? await orderNote(trial) : null;
  if (unordered !== null) gaps.push(unordered);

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

async function outputGaps(trial: Trial): Promise<string[]> {
  const { outputs, progress, rows } = trial;
  const gaps: string[] = [];

  for (const { name, records } of outputs.counts(progress.cases)) {
    if (records > 0 || isForFailures(name)) continue;
    if (name === ROWS) gaps.push(rows?.isJson ? JSON_ROWS : '--ids-command printed the ID of no input.');
    else
      gaps.push(
        `No input reached ${quoted(name)}. Correct its name, describe an input that goes there, or leave it out.`,
      );
  }

  for (const name of outputs.masked(progress.cases)) {
    gaps.push(
      `Only some inputs reach ${outputName(name)}, so another output may hide a loss there. Check it by itself, with inputs that all reach it.`,
    );
  }

  const consumed = (await trial.groups()).flatMap(({ partitions }) => partitions.map(({ topic }) => topic));
  for (const name of outputs.deadLetterTopics(progress.cases)) {
    if (!consumed.includes(name) || isDeadLetterName(name)) continue;
    gaps.push(
      `The service reads ${quoted(name)} itself, and may lose a record from there. Do not name it as an output.`,
    );
  }
  return gaps;
}

function claimOf({ spec, progress, rows }: Trial): string {
  const records = counted(progress.arrivedCount, 'record');
  // A query may print an ID once, however often the service has applied its input.
  const isOnce = spec.delivery.guarantee === 'exactly-once' && rows === null;
  const repeatsNone = isOnce && progress.cases.every(({ outputCount }) => outputCount <= 1);
  return `it ${repeatsNone ? 'lost or repeated' : 'lost'} none of ${records}`;
}

/** Returns a note for each guarantee whose violation the comparison could not have seen, unless that is a gap. */
export async function uncomparedNotes(trial: Trial): Promise<string[]> {
  const order = trial.spec.delivery.ordered ? null : await orderNote(trial);
  return [order, effectsNote(trial)].filter((note) => note !== null);
}

async function orderNote({ spec, feeder, progress, isOrdered }: Trial): Promise<string | null> {
  const { ordered, id } = spec.delivery;
  if (!feeder.redelivers) return ordered ? 'Order was not tested, because feed commands run concurrently.' : null;
  if (!isOrdered) return null;
  const keys = new Map((await feeder.inputs()).map((record) => [feeder.numberOf(record), record.key?.toString('hex')]));
  // Order exists only for one key, between one input partition and one output partition.
  const paths = groupedBy(
    progress.cases.filter(({ outputs }) => new Set(outputs.map(partitionName)).size === 1),
    ({ input, number, outputs }) => `${partitionName(input)} ${keys.get(number)} ${partitionName(outputs[0]!)}`,
  );
  if ([...paths.values()].some(({ length }) => length > 1)) return null;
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
