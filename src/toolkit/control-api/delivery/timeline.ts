/** Writes the lines about one record. They state what happened and when, and never name a cause. */
import { counted, quoted } from '../../../base/phrases.ts';
import { errorName } from '../../../wire/errors.ts';
import type { Timeline } from '../../client/delivery/record-path.ts';
import type { ChaosKind, ChaosReport } from '../../public/chaos.ts';
import type { KafkaEvent } from '../../public/events.ts';
import { byTime, type Observation } from './history.ts';

const OBSERVATIONS_SHOWN = 12;
const DISTURBANCES_SHOWN = 5;
/** An application that commits first loses the record only afterwards. */
const AFTERMATH_MS = 1000;

export interface Evidence {
  readonly observations: readonly Observation[];
  /** The end of the transaction to which an observation belongs, if a broker saw it. */
  readonly ends: ReadonlyMap<Observation, Observation>;
  readonly groupEvents: readonly KafkaEvent[];
  readonly run: Pick<ChaosReport, 'startTime' | 'faults'>;
  readonly isLost: boolean;
}

interface Line {
  readonly time: number;
  readonly text: string;
  /** What the line has in common with that of a neighbouring record. By default, that is the whole line. */
  readonly pattern?: string;
}

export function timelineOf(evidence: Evidence): Timeline {
  const observations = relevantObservations(evidence);
  if (observations.length === 0) return { lines: ['The history has nothing about this record.'], pattern: '' };
  const disturbances = disturbancesAround(observations, evidence);
  const lines: Line[] = [
    ...observations.slice(0, OBSERVATIONS_SHOWN).map((each) => lineOf(each, evidence)),
    ...disturbances.slice(0, DISTURBANCES_SHOWN),
  ].sort((a, b) => a.time - b.time);
  const omitted = observations.length + disturbances.length - lines.length;
  const texts = [
    ...lines.map(({ time, text }) => `${((time - evidence.run.startTime) / 1000).toFixed(3)} s: ${text}`),
    ...(omitted > 0 ? [`Not shown: ${counted(omitted, 'more event')} in this period.`] : []),
  ];
  const patterns = lines.map(({ time, text, pattern }) => pattern ?? `${time} ${text}`);
  return { lines: texts, pattern: patterns.sort().join('\n') };
}

/**
 * An application may write and commit each record of a fetch separately, which does not make their histories differ.
 * The commit that passed a lost record is the loss itself, so it does.
 */
function lineOf(observation: Observation, { isLost }: Evidence): Line {
  const { time, action, clientId, group, errorCode } = observation;
  const line = { time, text: sentenceOf(observation) };
  return action === 'fetch' || isLost ? line : { ...line, pattern: [action, clientId, group, errorCode].join() };
}

/** Every later commit of a group also covers the record, so only those up to the first effective one matter. */
function relevantObservations({ observations, ends }: Evidence): Observation[] {
  const committedGroups = new Set<string | undefined>();
  const relevant = new Map<string, Observation>();
  for (const each of observations.toSorted(byTime)) {
    if (relevant.has(identityOf(each))) continue;
    const end = ends.get(each);
    if (each.action === 'commit') {
      if (committedGroups.has(each.group)) continue;
      const isFinal = each.transaction === undefined || end?.action === 'commit-transaction';
      if (each.errorCode === 0 && isFinal) committedGroups.add(each.group);
    }
    for (const kept of end === undefined ? [each] : [each, end]) relevant.set(identityOf(kept), kept);
  }
  return [...relevant.values()].sort(byTime);
}

/** The retry of an idempotent producer is acknowledged with the same offsets, and is not a second write. */
function identityOf({ action, range, nodeId, sequence, time }: Observation): string {
  return action === 'write' ? `${range!.partitionKey} ${range!.startOffset}` : `${nodeId} ${sequence} ${time}`;
}

/** Returns the faults and rebalances of the record's period, by rank and then by nearness to a write or a commit. */
function disturbancesAround(observations: readonly Observation[], { run, groupEvents, isLost }: Evidence): Line[] {
  const [startTime, endTime] = [observations[0]!.time, observations.at(-1)!.time + (isLost ? AFTERMATH_MS : 0)];
  const groups = new Set(observations.map(({ group }) => group));
  const changes = observations.filter(({ action }) => action !== 'fetch');
  const distance = ({ time }: Line): number =>
    Math.min(...(changes.length > 0 ? changes : observations).map((each) => Math.abs(each.time - time)));
  return [
    ...run.faults.map(({ time, number, kind, description }) => ({
      time,
      rank: rankOf(kind),
      text: `Fault ${number}: ${description}`,
    })),
    ...groupEvents
      .filter(({ group }) => groups.has(group))
      .map(({ time, message }) => ({ time, rank: rankOf('rebalance'), text: message })),
  ]
    .filter(({ time }) => startTime <= time && time <= endTime)
    .sort((a, b) => a.rank - b.rank || distance(a) - distance(b));
}

/** A crash is the likeliest to lose or repeat a record, and a fault that only slows a client down is the least likely. */
function rankOf(kind: ChaosKind): number {
  if (kind === 'crash') return 0;
  return kind === 'delay' || kind === 'throttle' ? 2 : 1;
}

function sentenceOf({ action, clientId, range, group, transaction, errorCode, isIdempotent }: Observation): string {
  const client = `Client ${quoted(clientId)}`;
  const named = transaction === undefined ? null : `transaction ${quoted(transaction.transactionalId)}`;
  // Chaos aborts the transaction of a crashed client in that client's name.
  if (action === 'abort-transaction') return `The ${named} was aborted.`;
  if (range === undefined) return `${client} committed ${named}.`;
  const { startOffset, endOffset } = range;
  const offsets = endOffset - startOffset > 1 ? `offsets ${startOffset} to ${endOffset - 1}` : `offset ${startOffset}`;
  const forGroup = group === undefined ? '' : ` for group ${quoted(group)}`;
  const within = named === null ? '' : ` in ${named}`;
  if (action === 'fetch') return `${client} fetched it${forGroup} (${offsets}).`;
  if (action === 'write') {
    return `${client} wrote an output${within}${isIdempotent ? '' : ' without idempotence'} (${offsets}).`;
  }
  const commit = `offset ${endOffset}${forGroup}${within}`;
  return errorCode
    ? `${client} failed to commit ${commit}: ${errorName(errorCode)}.`
    : `${client} committed ${commit}.`;
}
