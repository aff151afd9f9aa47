/** Finds what a check has left untested. Each gap says how to close it, in a way that opens no other. */
import { counted, quoted } from '../../base/phrases.ts';
import { Expectation, isDeadLetterName } from '../client/delivery/expectation.ts';
import type { WrittenTopic } from './account.ts';
import { namesOf } from './dependency.ts';
import { type Input, outputName, ROWS } from './outputs.ts';
import { hasArrived } from './progress.ts';
import { JSON_ROWS } from './rows.ts';
import type { Trial } from './trial.ts';

/** A write of a killed process may still be applied, which explains a few. */
const LATE_INPUTS_MIN = 12;

export async function gapsOf(trial: Trial): Promise<string[]> {
  const { spec, progress } = trial;
  const filtered = spec.delivery.from.filter((topic) => !progress.cases.some(({ input }) => input.topic === topic));
  return [
    ...dependencyGaps(trial),
    ...filtered.map((topic) => `--filter excluded every input of ${quoted(topic)}, so that topic was not checked.`),
    ...topicGaps(trial).values(),
    ...emptyOutputGaps(trial),
    ...rareTopicGaps(trial),
    ...skippedStepGaps(trial),
    ...lateRecordGaps(trial),
    ...(await acknowledgementRisks(trial)).gaps,
  ];
}

function dependencyGaps({ dependencies, rows, savedRows, progress }: Trial): string[] {
  const gaps: string[] = [];
  if (dependencies.length === 0 && (rows ?? savedRows) !== null) {
    gaps.push(
      'The database was not tested: to hold and fail its writes, add --dependency NAME=ADDRESS. A database without a TCP address cannot be proxied.',
    );
  }
  const idle = dependencies.filter(({ traffic }) => traffic.targets.length === 0);
  if (idle.length > 0) gaps.push(`No input caused a request to ${namesOf(idle)}, so that was not tested.`);

  const delivered = progress.cases.filter(
    (each) => each.isOrdinary && ['committed', 'accepted'].includes(String(progress.promiseOf(each.input))),
  );
  const bypassed = dependencies.filter(({ traffic }) =>
    delivered.some(({ number }) => traffic.failedNumbers.has(number)),
  );
  // The rows are complete, so they are in a dependency that has got every request.
  if (bypassed.length > 0 && (rows === null || bypassed.length === dependencies.length)) {
    const remedy =
      rows === null
        ? 'If it stores them there, add --ids-command, which compares the rows.'
        : 'Their IDs were printed all the same, so make --ids-command read them from there, or add --dependency for the server that it reads.';
    gaps.push(
      `The service delivered inputs whose request to ${namesOf(bypassed)} had failed, and never sent their IDs again. ${remedy}`,
    );
  }
  return gaps;
}

/** Returns a sentence for each topic that holds inputs but was not named, and for each output that may hide a loss. */
export function topicGaps(trial: Trial): Map<string, string> {
  const { account, outputs } = trial;
  const optional = optionalOutputs(trial);
  const gaps = new Map<string, string>();
  for (const topic of account.withRole('gap')) {
    const { name } = topic;
    const inputs = optional.includes(name) ? ', and describe inputs that all reach it' : '';
    const remedy = `Name it ${namingOf(topic)}${inputs}, or leave it out with --exclude-topic ${name}.`;
    gaps.set(name, `Inputs also reach ${quoted(name)}, which was not named. ${remedy}`);
  }
  for (const name of outputs.names) {
    const counts = outputs.expectation.countsIn(name);
    const isOptional = optional.includes(name);
    const isReadBack = account.withRole('output').some((each) => each.name === name && each.isReadBack);
    const isFinal = isDeadLetterName(name) || trial.spec.deadLetterTopics?.includes(name);
    const isOnlyForFaults = outputs.sample.length > 0 && counts.length === 0;
    if (isReadBack && !isFinal && (isOnlyForFaults || isOptional)) gaps.set(name, readBackText(name));
    else if (isOptional) gaps.set(name, optionalText(name, counts));
  }
  return gaps;
}

export function namingOf({ isOrdinary }: WrittenTopic): string {
  return isOrdinary ? 'as another output' : 'with --dead-letter-topic';
}

function readBackText(name: string): string {
  return `The service reads ${quoted(name)} itself, and may lose a record from there. Do not name it as an output. If it holds dead letters, name it with --dead-letter-topic.`;
}

function optionalText(name: string, counts: readonly number[]): string {
  if (counts.length > 1) {
    return `An input has from ${counts[0]} to ${counts.at(-1)} records in ${outputName(name)}, so the loss of one would go unnoticed. Describe inputs that all have ${counts.at(-1)}.`;
  }
  const otherWay = name === ROWS ? '' : ', or move it to --exclude-topic';
  return `Only some inputs reach ${outputName(name)}, so another output may hide a loss there. Describe inputs that all reach it${otherWay}.`;
}

/** The topics that were not named count as outputs here, so that the advice still holds once they are. */
function optionalOutputs({ account, outputs, progress }: Trial): string[] {
  const unnamed = account.withRole('gap');
  const inputs =
    outputs.sample.length > 0 ? outputs.sample : progress.cases.filter((each) => progress.isPromised(each));
  const seen = inputs.map(({ number, copies }) => {
    const others = unnamed.flatMap(({ name, counts, isOrdinary }) =>
      isOrdinary && counts.has(number) ? [[name, 1] as const] : [],
    );
    return new Map([...copies, ...others]);
  });
  return new Expectation(seen).optional();
}

function emptyOutputGaps({ outputs, progress, rows }: Trial): string[] {
  return outputs.counts(progress.cases).flatMap(({ name, records }) => {
    if (records > 0 || outputs.isForFailures(name)) return [];
    if (name === ROWS) return rows?.isJson ? JSON_ROWS : '--ids-command printed the ID of no input.';
    return `No input reached ${quoted(name)}. Correct its name, describe an input that goes there, or leave it out.`;
  });
}

function rareTopicGaps({ account }: Trial): string[] {
  return account
    .withRole('output', 'dead-letters', 'step')
    .filter(({ isOrdinary, isTested }) => !isOrdinary && !isTested)
    .map(
      ({ name, counts }) =>
        `Only ${counted(counts.size, 'input')} reached ${quoted(name)}, so no fault hit its writes. Describe inputs that reach it, or leave it out with --exclude-topic ${name}.`,
    );
}

/** The outputs cannot judge a step that they do not depend on. */
function skippedStepGaps({ account, outputs, progress }: Trial): string[] {
  const delivered = progress.cases.filter((each) => each.isOrdinary && hasArrived(each) && progress.isPromised(each));
  return account.withRole('step').flatMap(({ name, counts }) => {
    const isIn = ({ number }: Input): boolean => counts.has(number);
    if (!outputs.sample.every(isIn) || delivered.every(isIn)) return [];
    return `Every input reached ${quoted(name)} without faults, but not with them. Name it as another output, or leave it out with --exclude-topic ${name}.`;
  });
}

/** A step or an outbox may repeat an input that is promised. Without one, such a record is work that was promised too early. */
function lateRecordGaps({ account, dependencies, savedRows, lateNumbers }: Trial): string[] {
  const mayRepeat = account.withRole('step').length > 0 || dependencies.length > 0 || savedRows !== null;
  if (mayRepeat || lateNumbers.size < LATE_INPUTS_MIN) return [];
  return [
    `${lateNumbers.size} inputs got a further record after the service had promised them, so a crash could lose that record. Wait for its acknowledgement before you commit or respond.`,
  ];
}

/** The check crashes no broker, which is when a write that only its leader has is lost. */
export async function acknowledgementRisks({ account, cluster }: Trial): Promise<Record<'gaps' | 'notes', string[]>> {
  const compared = account.withRole('output', 'dead-letters', 'step').map(({ name }) => name);
  const found: Record<'gaps' | 'notes', string[]> = { gaps: [], notes: [] };
  for (const { kind, topic, evidence, risk, remedy } of await cluster.backend('advice', {})) {
    const isGap = cluster.brokerCount > 1 && compared.includes(topic ?? '');
    if (kind === 'acks-below-all')
      found[isGap ? 'gaps' : 'notes'].push(`No broker was crashed. ${evidence} ${risk} ${remedy}`);
  }
  return found;
}
