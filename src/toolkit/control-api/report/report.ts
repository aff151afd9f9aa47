/** Composes the report of a failure for every front end. A part that fails or is late never hides another. */
import { printable } from '../../../base/printable.ts';
import { render } from '../../../base/suggestion.ts';
import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import { LATE, type ReportLines, reportedFindings, within } from '../../client/findings/failure-findings.ts';
import { lineOf } from '../../client/findings/finding-text.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Report, ReportOptions } from '../../public/explain.ts';
import { readPage } from '../events/cluster-events.ts';
import { type Cursor, parseCursor } from '../events/cursor.ts';
import { eventList } from '../events/event-list.ts';
import { explainGroups } from '../explain/explain.ts';
import { injectedErrors } from '../explain/injected-errors.ts';
import { listFaults } from '../faults/cluster-faults.ts';
import { inSession, type Session } from '../session.ts';
import { groupLines, topicsLine } from './facts.ts';
import { type Period, periodOf } from './marks.ts';

const LIMIT_MS = 4000;
/** Each broker gets this share of the time, so that one which hangs leaves enough for the others' results. */
const BROKER_SHARE = 1 / 3;

interface Scope {
  readonly period: Period;
  /** Completes "Written since". */
  readonly start: string;
  readonly limitMs: number;
}

export async function report(session: Session, { after = '', since, factsOnly }: ReportOptions): Promise<Report> {
  const cursor = parseCursor(after);
  cursor.sinceMs = Math.max(cursor.sinceMs, since ?? 0);
  const lines = factsOnly ? await latestFacts(session, LIMIT_MS) : (await reportLines(session, cursor)).lines;
  return { text: lines.join('\n') };
}

/**
 * A wait knows no mark, and the latest may be that of another test which runs at the same time. Each line begins like the
 * report's, because a fixture leaves out of the report what the failure contains.
 */
export async function latestFacts(session: Session, limitMs: number): Promise<string[]> {
  const period = await periodOf(session, { kinds: ['reset', 'test'] }, limitMs * BROKER_SHARE);
  const [topics, ...groups] = await factLines(session, {
    period,
    start: startOf(period),
    limitMs: limitMs * (1 - BROKER_SHARE),
  });
  const caveat =
    period.kind === 'test' && period.followsMark ? '. If there is a later mark, the counts begin there.' : '';
  return [topics + caveat, ...groups].map(printable);
}

export async function reportLines(session: Session, cursor: Cursor, start?: string): Promise<ReportLines> {
  const choice = cursor.markId === undefined ? ({ kinds: ['reset'] } as const) : { cursor };
  const period = await periodOf(session, choice, LIMIT_MS * BROKER_SHARE);
  // A cursor without a mark shows that the test began after the reset.
  const beganLater = period.kind === 'reset' && (cursor.sinceMs > 0 || cursor.positions.size > 0);
  const scope = { period, start: start ?? (beganLater ? 'the last reset' : startOf(period)), limitMs: LIMIT_MS };
  const [facts, { lines, hasProblem }, faults, events] = await Promise.all([
    factLines(session, scope),
    explanationLines(session, scope),
    part(session, 'The faults', LIMIT_MS, unhitFaults),
    part(session, 'The events', LIMIT_MS, (own) => eventLines(own, cursor)),
  ]);
  return { lines: [...facts, ...lines, ...faults, ...events].map(printable), hasProblem };
}

function startOf({ kind }: Period): string {
  return kind === 'start' ? 'the broker started' : 'this test began';
}

async function factLines(caller: Session, { period, start, limitMs }: Scope): Promise<string[]> {
  const parts = await Promise.all([
    part(caller, 'The topics', limitMs, async () => [topicsLine(caller, period, start)]),
    part({ ...caller, caller: 'owner' }, 'The groups', limitMs, (owner) => groupLines(caller, owner, period)),
  ]);
  return parts.flat();
}

/** The injected errors do not wait for the examination of the groups, which may run out of time after a large test suite. */
async function explanationLines(session: Session, { period, limitMs }: Scope): Promise<ReportLines> {
  const { cluster, caller, timer } = session;
  const explain = (_options: unknown, signal: AbortSignal) =>
    inSession({ cluster, caller, signal }, (own) =>
      explainGroups(own, null, { relevant: true, period, omitsEvent: () => true }),
    );
  const [{ lines, hasProblem }, injected] = await Promise.all([
    reportedFindings({ timer, limitMs, namesShortcuts: true, explain }, ['injected-error', 'initial-rebalance-delay']),
    part(session, 'The injected errors', limitMs, async (own) =>
      (await injectedErrors(cluster, own.permissions())).map((finding) => render(lineOf(finding))),
    ),
  ]);
  return { lines: [...lines, ...injected], hasProblem };
}

async function unhitFaults(session: Session): Promise<string[]> {
  if (!session.permissions().allowsSilently('ALTER', 'CLUSTER', CLUSTER_RESOURCE_NAME)) return [];
  return (await listFaults(session))
    .filter(({ hits, rule }) => hits === 0 && !('disk' in rule))
    .map(({ rule, nearestMiss }) => {
      const miss = nearestMiss === null ? '' : ` The nearest miss: ${nearestMiss}`;
      return `Fault ${JSON.stringify(rule)} was never hit.${miss}`;
    });
}

async function eventLines(session: Session, cursor: Cursor): Promise<string[]> {
  if (!session.permissions().allowsSilently('DESCRIBE', 'CLUSTER', CLUSTER_RESOURCE_NAME))
    return ['The events need the Describe permission on the cluster.'];
  const page = await readPage(session, cursor, { filter: {}, limit: null, timeoutMs: LIMIT_MS * BROKER_SHARE });
  const lines = eventList(page.events, { namesBrokers: session.cluster.memberIds().length > 1 });
  const gap = page.unreachable.length > 0 ? `, without those of broker ${page.unreachable.join(' and ')}` : '';
  return [`Events${gap}:${lines.length === 0 ? ' none' : ''}`, ...lines.map((line) => `  ${line}`)];
}

/** Returns a sentence about `subject` in place of the lines that fail or are late. */
async function part(
  { cluster, caller, timer }: Session,
  subject: string,
  limitMs: number,
  linesOf: (session: Session) => Promise<string[]>,
): Promise<string[]> {
  try {
    return await within(timer, limitMs, (signal) => inSession({ cluster, caller, signal }, linesOf));
  } catch (error) {
    if (error === LATE) return [`${subject} could not be read in time.`];
    if (!(error instanceof TestkitError)) throw error;
    // The error's message may name a topic that the caller may not describe.
    return [`${subject} could not be read (${error.kafkaError ?? error.code}).`];
  }
}
