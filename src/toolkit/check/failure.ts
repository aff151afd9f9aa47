/** Explains a FAIL: what was observed, one record's timeline, and the remedy. */
import { quoted } from '../../base/phrases.ts';
import { placeName } from '../client/delivery/ledger.ts';
import { shownId } from '../client/delivery/record-ids.ts';
import { listed } from '../client/phrases.ts';
import type { ClientIdentity } from '../control-api/advice/libraries.ts';
import { remedyFor } from '../control-api/advice/remedies.ts';
import { findSkippedDetour } from './diverted-records.ts';
import type { Diagnosis, Experiment } from './experiment.ts';
import { isBelow } from './feeder.ts';
import type { Violation } from './judge.ts';
import { type Input, outputName, ROWS } from './outputs.ts';
import type { Trial } from './trial.ts';
import type { Finding } from './verdict.ts';

const VERBS = { lost: 'loses', repeated: 'repeats', reordered: 'reorders' };
const READ_RESULTS =
  'Read the result of each write, and respond with an error if it has failed. In most libraries, flush() returns normally after a failed write. --feed-command must fail if the response is an error, as curl does with -f.';
const RELAY =
  "The relay of an outbox must retry without a limit, and mark a record as sent only after Kafka has acknowledged it. The record must be saved in the row's own transaction.";
const KILLED = 'The service was killed. Its next process delivered later records, but not this one.';

export async function failure(trial: Trial, experiment: Experiment, violation: Violation): Promise<Finding> {
  const { kind, count, total, example } = violation;
  const { redelivers } = trial.feeder;
  const input = trial.progress.cases.find(({ id }) => id === example.id)!;
  const known = kind === 'lost' ? await diagnose(trial, experiment, input) : diagnoseRepeat(kind, input);
  const { observed = `it ${VERBS[kind]} records ${experiment.occasion}` } = known;
  const causes = (await trial.cluster.backend('advice', {})).filter(
    (each) => kind === 'lost' && ['acks-below-all', 'sequence-reused'].includes(each.kind),
  );
  const lines = redelivers ? await historyOf(trial, violation) : feedHistoryOf(trial, violation);
  if (kind === 'lost' && input.copies.size > 0) lines.push(whereabouts(trial, input));
  if (kind === 'lost') lines.push(...stepsOf(trial, input));
  return {
    verdict: 'FAIL',
    cause: experiment.name,
    summary: `${observed}: ${count} of ${total} ${kind}.`,
    timeline: [
      `Record ${shownId(example.id)}${redelivers ? ` (${placeName(example.input)})` : ''} was ${kind}:`,
      ...lines.map((line) => `  ${line}`),
    ],
    remedy: [known.remedy ?? (await usualRemedyOf(trial, kind)), ...new Set(causes.map(({ remedy }) => remedy))].join(
      ' ',
    ),
  };
}

/** Says what an input lacks that has only some of its records. */
function whereabouts({ outputs: { expectation } }: Trial, { copies }: Input): string {
  const lacking = expectation.lacking(copies);
  const [short] = lacking.filter((name) => copies.has(name));
  if (short === undefined)
    return `It is in ${listed([...copies.keys()], outputName)}, but it is missing from ${listed(lacking, outputName)}.`;
  return `It has ${copies.get(short)} of its ${expectation.countsIn(short)[0]} records in ${outputName(short)}.`;
}

function stepsOf({ account }: Trial, { number }: Input): string[] {
  return account
    .withRole('step')
    .filter(({ counts }) => counts.has(number))
    .map(
      ({ name }) =>
        `It is in ${quoted(name)}, which the service reads back. If that holds dead letters, add --dead-letter-topic ${name}.`,
    );
}

/** Names the bug behind a loss, where more is known than its occasion. */
async function diagnose(trial: Trial, experiment: Experiment, lost: Input): Promise<Diagnosis> {
  const client = await consumerOf(trial);
  const skipped = await findSkippedDetour(trial, [lost]);
  if (skipped !== null) {
    return {
      observed: `it writes records to ${quoted(skipped)}, and skips them when it restarts`,
      remedy: `Its consumer starts at the end of that topic until it has committed there. ${remedyFor('offset-reset-latest', client)}`,
    };
  }
  if (trial.rows?.everListed.has(lost.id) && !lost.copies.has(ROWS)) {
    return {
      observed: 'it loses rows that it had already written',
      remedy:
        'Keep the rows when the service restarts: do not recreate the table, or keep it in memory. --ids-command must print all of them.',
    };
  }
  if (!trial.feeder.redelivers) return diagnoseEndpoint(trial, experiment, lost);
  if (!isBelow(lost.input, trial.committedAtKill)) {
    return {
      observed: 'it skips uncommitted records when it restarts',
      remedy:
        'Keep the same group ID, and make the consumer resume from its committed offsets. If it ignores IDs that it has seen, or whose row exists, it must still write their output again.',
    };
  }
  const usualRemedy = await usualRemedyOf(trial, 'lost');
  const known = experiment.diagnose?.({ usualRemedy, remedyFor: (problem) => remedyFor(problem, client) });
  return { remedy: usualRemedy, ...known };
}

/** Kafka's transactions do not protect a row. */
function diagnoseRepeat(kind: Violation['kind'], { copies }: Input): Diagnosis {
  return kind === 'repeated' && (copies.get(ROWS) ?? 0) > 1 ? { remedy: remedyFor('repeated-row', null) } : {};
}

function diagnoseEndpoint(trial: Trial, { holdsWrites, occasion }: Experiment, lost: Input): Diagnosis {
  const { savedRows, numbers, dependencies, progress } = trial;
  const observed = holdsWrites
    ? 'it responds before Kafka has the record'
    : `it reports success, but loses the record ${occasion}`;
  if (savedRows === null) {
    const remedy = holdsWrites ? remedyFor('early-response', null) : READ_RESULTS;
    return { observed, remedy: `${remedy} If it has an outbox, add --saved-command, which waits for it.` };
  }
  if (!numbers.inText([...savedRows.everListed].join()).includes(lost.number)) {
    return {
      observed: `it reports success for an input that it has not saved ${occasion}`,
      remedy: "Respond only after the row's transaction has committed, and respond with an error if it fails.",
    };
  }
  const unsent = 'it saves a row whose record never reaches Kafka';
  // A dual write does not survive the first kill, which comes while its output is held.
  const hasSurvivedKill = trial.killCount > 1;
  if (dependencies.some(({ traffic }) => traffic.hasOutbox)) return { observed: unsent, remedy: RELAY };
  if (hasSurvivedKill) {
    const without = 'Without an outbox, save nothing and respond with an error if the write fails.';
    return { observed: unsent, remedy: `${RELAY} ${without}` };
  }
  if (progress.promiseOf(lost.input) === 'saved') return { observed: unsent, remedy: remedyFor('dual-write', null) };
  // An outbox also responds before Kafka has the record.
  return {
    observed,
    remedy: `Waiting for Kafka is not enough, because the service can die after it has saved the row. ${remedyFor('dual-write', null)} If it has one already, its relay marks records too early.`,
  };
}

function feedHistoryOf({ progress }: Trial, { kind, example }: Violation): string[] {
  if (kind !== 'lost') return example.outputs.map((place) => `It is at ${placeName(place)}.`);
  const isSaved = progress.promiseOf(example.input) === 'saved';
  return [
    isSaved ? '--feed-command did not succeed, but --saved-command prints it.' : '--feed-command succeeded.',
    KILLED,
  ];
}

async function historyOf(trial: Trial, { kind, example }: Violation): Promise<string[]> {
  const lines = [...(await trial.cluster.historyOf(example))];
  const { run } = await trial.cluster.backend('chaosStatus', {});
  if (run !== null && (kind === 'lost' || trial.service.killTime >= run.startTime)) {
    const seconds = ((trial.service.killTime - run.startTime) / 1000).toFixed(3);
    const later = lines.findIndex((line) => Number.parseFloat(line) > Number(seconds));
    lines.splice(
      later < 0 ? lines.length : later,
      0,
      `${seconds} s: ${kind === 'lost' ? KILLED : 'The service was killed.'}`,
    );
  }
  return lines;
}

export async function consumerOf({ clients, progress, cluster }: Trial): Promise<ClientIdentity | undefined> {
  const consumerIds = progress.groups.flatMap(({ members }) => members.map(({ clientId }) => clientId));
  const client = clients.find(({ clientId }) => consumerIds.includes(clientId)) ?? clients[0];
  const groupIds = progress.groups.map(({ id }) => id);
  return client && { ...client, assignor: await cluster.assignorOf(groupIds) };
}

async function usualRemedyOf(trial: Trial, kind: Violation['kind']): Promise<string> {
  if (kind === 'reordered') {
    return 'Wait for the output of a record before writing the next one with its key. If the order does not matter, pass --no-ordered.';
  }
  // The remedies of the libraries are about their producers.
  const client = trial.rows !== null && trial.outputs.mainTopics.length === 0 ? null : await consumerOf(trial);
  return remedyFor(kind === 'repeated' ? 'repeated' : 'commit-overtakes-output', client);
}
