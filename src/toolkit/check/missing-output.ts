/** Explains why the input of the run without faults does not arrive. */

import { counted, quoted } from '../../base/phrases.ts';
import { shownId } from '../client/delivery/record-ids.ts';
import { listed, partitionName } from '../client/phrases.ts';
import { invalid } from '../public/errors.ts';
import { assertNotDiverted, divertedTexts } from './diverted-records.ts';
import { hasArrived } from './progress.ts';
import { JSON_ROWS } from './rows.ts';
import type { Trial } from './trial.ts';
import { Inconclusive } from './verdict.ts';

export const SLOW_HINT = 'If it is only slow, raise --timeout.';
/** An output that does not match may be followed by one that does. */
const MATCH_MS = 3000;

export function neverConnected(): Inconclusive {
  return new Inconclusive(
    'never-connected',
    `it never connected. It must read the address from KAFKA_BOOTSTRAP_SERVERS, or from a variable that you name with --env. ${SLOW_HINT}`,
  );
}

/** The returned function throws as soon as the outputs show that the IDs will never match, which saves the timeout. */
export function watchIds(trial: Trial): () => void {
  const { account, outputs, rows, numbers, spec } = trial;
  const topics = spec.delivery.to.filter((topic) => !outputs.isForFailures(topic));
  let sinceMs = Infinity;
  return () => {
    const { progress } = trial;
    const waiting = progress.cases.filter((each) => !hasArrived(each));
    if (rows?.isJson && topics.length === 0) {
      const printed = numbers.inText([...rows.everListed].join());
      if (waiting.some(({ number }) => printed.includes(number))) throw new Inconclusive('ids-command', JSON_ROWS);
    }
    const unmatched = outputs.unmatchedNote;
    if (unmatched === undefined || progress.arrivedCount > 0 || rows !== null) return;
    const written = account.topics.filter(({ name }) => topics.includes(name));
    if (waiting.some((each) => progress.isPromised(each) && written.some(({ counts }) => counts.has(each.number))))
      sinceMs = Math.min(sinceMs, trial.nowMs);
    if (trial.nowMs - sinceMs > MATCH_MS) throw unmatchedIds(unmatched);
  };
}

function unmatchedIds(example: string): Inconclusive {
  return new Inconclusive('no-output', `${example} Say what identifies a record with --id or --output-id.`);
}

export function explainMissingOutput(trial: Trial): Error {
  const { progress, feeder } = trial;
  const { delivery } = trial.spec;
  const { cases, groups, byPartition, arrivedCount } = progress;
  if (cases.length === 0) return invalid('--filter excludes every input. It must match those that need an output.');

  if (arrivedCount > 0) {
    assertNotDiverted(trial);
    const silent = byPartition.filter((each) => !each.some(hasArrived)).map(([first]) => partitionName(first!.input));
    return new Inconclusive('stuck', `it is stuck: no input of ${silent.join(', ')} has an output. ${SLOW_HINT}`);
  }

  const unmatched = trial.outputs.unmatchedNote;
  if (groups.length === 0 && feeder.redelivers) {
    return new Inconclusive(
      'no-group',
      `it connected, but no group reads ${listed(delivery.from, quoted)}. Check the topic's name. ${SLOW_HINT}`,
    );
  }

  const [row] = trial.rows?.everListed ?? [];
  if (row !== undefined) {
    const source = feeder.redelivers ? '--value' : '--feed-command';
    return new Inconclusive(
      'no-output',
      `--ids-command printed ${quoted(row)}, which is not the ID of an input, such as ${shownId(cases[0]!.id)}. If the table generates its IDs, put {id} into a field of ${source} that the service saves, and print only that column.`,
    );
  }
  if (unmatched !== undefined) return unmatchedIds(unmatched);

  const none = `none of ${counted(cases.length, 'input')} has an output`;
  const elsewhere = [...divertedTexts(trial, cases).values()];
  if (elsewhere.length > 0) return new Inconclusive('no-output', [`${none}.`, ...elsewhere].join(' '));

  if (!feeder.redelivers)
    return new Inconclusive(
      'no-output',
      `--feed-command succeeds, but ${none}. Check the topic's name, and that the command fails if the service refuses the input.`,
    );
  return [...progress.committed.values()].some((offset) => offset > 0)
    ? new Inconclusive(
        'no-output',
        `it commits offsets, but ${none}. Check where it writes, and describe valid input with --value or --input.`,
      )
    : new Inconclusive(
        'stuck',
        `it is stuck: ${none}, and it has committed none. If it refuses the input, describe valid input with --value or --input. ${SLOW_HINT}`,
      );
}
