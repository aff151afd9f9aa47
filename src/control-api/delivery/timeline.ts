/** Writes the lines about one record. They state what happened and when, and never name a cause. */
import { counted, quoted } from '../../base/phrases.ts';
import type { ChaosReport } from '../../public/chaos.ts';
import type { KafkaEvent } from '../../public/events.ts';
import { errorName } from '../../wire/errors.ts';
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
}

export function timelineOf(evidence: Evidence): string[] {
  const observations = relevantObservations(evidence);
  if (observations.length === 0) return ['The history has nothing about this record.'];
  const disturbances = disturbancesAround(observations, evidence);
  const lines: Line[] = [
    ...observations.slice(0, OBSERVATIONS_SHOWN).map((each) => ({ time: each.time, text: sentenceOf(each) })),
    ...disturbances.slice(0, DISTURBANCES_SHOWN),
  ].sort((a, b) => a.time - b.time);
  const omitted = observations.length + disturbances.length - lines.length;
  return [
    ...lines.map(({ time, text }) => `${((time - evidence.run.startTime) / 1000).toFixed(3)} s: ${text}`),
    ...(omitted > 0 ? [`Not shown: ${counted(omitted, 'more event')} in this period.`] : []),
  ];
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

/** Returns the faults and rebalances of the record's period, beginning with those nearest to a write or a commit. */
function disturbancesAround(observations: readonly Observation[], { run, groupEvents, isLost }: Evidence): Line[] {
  const [startTime, endTime] = [observations[0]!.time, observations.at(-1)!.time + (isLost ? AFTERMATH_MS : 0)];
  const groups = new Set(observations.map(({ group }) => group));
  const changes = observations.filter(({ action }) => action !== 'fetch');
  const distance = ({ time }: Line): number =>
    Math.min(...(changes.length > 0 ? changes : observations).map((each) => Math.abs(each.time - time)));
  return [
    ...run.faults.map(({ time, number, description }) => ({ time, text: `Fault ${number}: ${description}` })),
    ...groupEvents.filter(({ group }) => groups.has(group)).map(({ time, message }) => ({ time, text: message })),
  ]
    .filter(({ time }) => startTime <= time && time <= endTime)
    .sort((a, b) => distance(a) - distance(b));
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
