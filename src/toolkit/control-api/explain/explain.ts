/** Says why consumers get no records, and why producers fail. */

import { quoted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { render } from '../../../base/suggestion.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { listGroups } from '../../client/admin/list-groups.ts';
import { listTransactions } from '../../client/admin/transactions/list.ts';
import { linesOf, remedyWith } from '../../client/findings/finding-text.ts';
import { relevantFindings, reportLinesOf } from '../../client/findings/report-lines.ts';
import { TestkitError } from '../../public/errors.ts';
import type { KafkaEvent } from '../../public/events.ts';
import type { ExplainOptions, Explanation, FetchPosition, Finding } from '../../public/explain.ts';
import { type Period, periodOf } from '../report/marks.ts';
import { inSession, type Session } from '../session.ts';
import { emptyAutoCreated } from './auto-created.ts';
import { fullDisk } from './broker-wording.ts';
import { eventFindings, precedesJoin, unresolvedEvents, visibleEvents } from './event-causes.ts';
import { isOfGroup, unusualEvents } from './event-facts.ts';
import { isStaleFetch } from './event-owners.ts';
import { ALL_KINDS } from './event-roles.ts';
import { CALL_TIMEOUT_MS, gatherEvidence } from './evidence.ts';
import { narrowedTo } from './examined-evidence.ts';
import { caseOf } from './gather-case.ts';
import { haveAllLeft } from './general-causes.ts';
import { type GroupCase, type Inquiry, noteOf } from './group-case.ts';
import { groupFindings } from './group-findings.ts';
import { grouplessFindings } from './groupless-readers.ts';
import { initialDelays } from './initial-delays.ts';
import { injectedErrors } from './injected-errors.ts';
import { leaderlessTopics } from './leaderless-topics.ts';
import { expiredOffsets } from './log-causes.ts';
import { producerFailures, withFailures } from './producer-failures.ts';

const GROUPS_MAX = 100;
/** A caller is often reporting a failure already, so a broker that is down must not delay it for long. */
const RETRY_MS = 2000;

interface Examination extends Pick<Explanation, 'findings' | 'positions'> {
  readonly completed: ReadonlySet<string>;
  readonly subjects: readonly GroupCase[];
}

export interface Selection extends Pick<ExplainOptions, 'relevant'> {
  /** Selects the events that no finding quotes among the latest ones, such as those that the caller has listed itself. */
  readonly omitsEvent?: ((event: KafkaEvent) => boolean) | undefined;
  /** With `relevant`, this defaults to the time since the latest mark. */
  readonly period?: Period;
}

export async function explain(caller: Session, { group, ...selection }: ExplainOptions): Promise<Explanation> {
  if (group !== undefined && !caller.permissions().allows('DESCRIBE', 'GROUP', group)) {
    const message = `This call needs the Describe permission on group ${quoted(group)}.`;
    throw new TestkitError('OTTLA_NOT_AUTHORIZED', message, { kafkaError: 'GROUP_AUTHORIZATION_FAILED' });
  }
  return explainGroups(caller, group === undefined ? null : [group], selection);
}

/** The caller must be allowed to describe the named groups. */
export function explainGroups(
  caller: Session,
  named: readonly string[] | null,
  { relevant, omitsEvent, period: given }: Selection = {},
): Promise<Explanation> {
  return inSession({ cluster: caller.cluster, caller: 'owner', signal: caller.signal }, async (owner) => {
    const [inquiry, injected, period] = await Promise.all([
      inquiryOf(caller, owner),
      named === null
        ? injectedErrors(caller.cluster, caller.permissions())
        : initialDelays(caller.cluster, caller.permissions(), named),
      relevant ? (given ?? periodOf(owner, { kinds: ['reset', 'test'] }, CALL_TIMEOUT_MS)) : undefined,
    ]);
    const markMs = period?.kind === 'start' ? undefined : period?.timeMs;
    const {
      positions,
      subjects,
      findings: ofClients,
    } = await examine({ ...inquiry, isAfterFailure: relevant, markMs }, named);
    const inactive = period && named === null ? inactiveGroups(subjects, period) : undefined;
    const current = ofClients.filter(({ problem, group }) => problem || !inactive?.has(group));
    const found = [...current, ...(named === null ? leaderlessTopics(inquiry, subjects) : [])];
    const others = await otherEvents(inquiry, { findings: found, subjects }, named !== null, omitsEvent);
    const findings = [...injected, ...found, ...others];
    const rank = ({ problem, cause }: Finding): number => (problem ? 0 : cause === 'caught-up' ? 2 : 1);
    const sorted = (relevant ? relevantFindings(findings) : findings)
      .map((each) => ({ ...each, message: printable(each.message), remedy: printable(each.remedy) }))
      .sort((a, b) => rank(a) - rank(b));
    const endedGroups = subjects.filter(haveAllLeft).map(({ id }) => id);
    const emptyAutoCreatedTopics = relevant && named === null ? await emptyAutoCreated(inquiry) : [];
    const disconnectedMembers = (named === null ? [] : subjects).flatMap((subject) =>
      subject.members.flatMap(({ memberId }) =>
        noteOf(subject, memberId)?.fate.closedBy === 'client' ? memberId : [],
      ),
    );
    const context = {
      ...(disconnectedMembers.length > 0 && { disconnectedMembers }),
      ...(endedGroups.length > 0 && { endedGroups }),
      ...(emptyAutoCreatedTopics.length > 0 && { emptyAutoCreatedTopics }),
    };
    const lines = relevant ? reportLinesOf({ findings: sorted, ...context }) : linesOf(sorted);
    const text = lines.map((line) => render(line)).join('\n');
    return { findings: sorted, positions, text, ...context };
  });
}

async function otherEvents(
  inquiry: Inquiry,
  { findings, subjects }: Pick<Examination, 'findings' | 'subjects'>,
  isNamed: boolean,
  omitsEvent: Selection['omitsEvent'],
): Promise<Finding[]> {
  const events = (await visibleEvents(inquiry, ALL_KINDS)).filter(
    (event) =>
      !omitsEvent?.(event) && (!isNamed || subjects.some((subject) => isOfGroup(inquiry.evidence, subject, event))),
  );
  const covered = findings.length === 0 ? null : new Set(findings.map(({ topic }) => topic));
  const group = isNamed && subjects.length === 1 && { group: subjects[0]!.id };
  return unusualEvents(events, inquiry.evidence.nowMs, covered).map((finding) => ({ ...finding, ...group }));
}

/** Such a group belongs to an earlier test. */
function inactiveGroups(subjects: readonly GroupCase[], { kind, usedGroups }: Period): Set<Finding['group']> {
  const inactive = subjects.filter(({ id, members }) => members.length === 0 && !usedGroups.has(id));
  return new Set(kind === 'start' ? [] : inactive.map(({ id }) => id));
}

/** Returns the evidence from which `groupFindings` explains the group. Tests record it. */
export function gatherCase(caller: Session, id: string): Promise<GroupCase> {
  return inSession({ cluster: caller.cluster, caller: 'owner', signal: caller.signal }, async (owner) => {
    const inquiry = await inquiryOf(caller, owner);
    return caseOf(inquiry, id, await unresolvedEvents(inquiry));
  });
}

export async function inquiryOf(caller: Session, owner: Session): Promise<Inquiry> {
  const permissions = caller.permissions();
  let transactions: ReturnType<Inquiry['transactions']> | undefined;
  return {
    caller,
    owner,
    evidence: await gatherEvidence(owner),
    mayDescribe: (type, name) => permissions.allowsSilently('DESCRIBE', type, name),
    transactions: () => (transactions ??= listTransactions(owner)),
  };
}

/** Without named groups, `ranked` replaces the list of all groups. `completed` has the groups that were examined. */
export async function examine(
  inquiry: Inquiry,
  named: readonly string[] | null,
  ranked?: readonly string[],
): Promise<Examination> {
  const { client, clock, signal } = inquiry.owner;
  const deadlineMs = clock.monotonicMs() + RETRY_MS;
  const findings: Finding[] = [];
  const positions: FetchPosition[] = [];
  const subjects: GroupCase[] = [];
  const completed = new Set<string>();

  const attempt = <T>(group: string | undefined, action: () => Promise<T>): Promise<T | undefined> =>
    client.retrying(action, deadlineMs - clock.monotonicMs()).catch((error: unknown) => {
      if (!(error instanceof TestkitError) || signal.aborted) throw error;
      // The error's message may name a topic that the caller may not describe.
      const message = `${group === undefined ? 'Some groups' : `Group ${quoted(group)}`} could not be examined (${error.kafkaError ?? error.code}).`;
      const remedy = remedyWith('', 'To check that the brokers are up, run', ['cluster']);
      findings.push({ cause: 'unknown', problem: false, message, ...remedy, ...(group !== undefined && { group }) });
      return undefined;
    });

  const ids =
    named ??
    ranked ??
    mostRecentFirst(inquiry, (await attempt(undefined, () => listGroups(client)))?.map(({ id }) => id) ?? []);

  const events = await unresolvedEvents(inquiry);
  // A client that has got as far as fetching does not explain why a named group has no members.
  const unclaimed = new Set(
    events.filter(
      (event) => precedesJoin(event) && (named === null || (event.group === undefined && !isStaleFetch(event))),
    ),
  );
  const shared = new Set<KafkaEvent>();

  const budget = timeSlices(inquiry.owner);
  let mayLackClient = named === null;
  const examined = ids.slice(0, GROUPS_MAX);
  const evidence = examined.length < ids.length ? narrowedTo(inquiry.evidence, examined) : inquiry.evidence;
  for (const id of examined) {
    if (budget.isSpent()) await budget.nextIteration();
    await attempt(id, async () => {
      const subject = await caseOf({ ...inquiry, evidence }, id, events);
      const found = groupFindings(subject);
      completed.add(id);
      const isAbsent = found.some(({ cause }) => cause === 'no-members' || cause === 'disk-full');
      // A tool may have asked about a group that never existed, or have deleted it.
      if (named === null && subject.group === null && isAbsent && expiredOffsets(subject).length === 0) return;
      subjects.push(subject);
      mayLackClient ||= isAbsent;
      for (const event of subject.events) unclaimed.delete(event);
      for (const event of subject.sharedEvents ?? []) if (named === null || !isStaleFetch(event)) shared.add(event);
      findings.push(...found);
      for (const { topic, partition, lastRead } of subject.partitions) {
        if (lastRead) positions.push({ group: id, topic, partition, offset: lastRead.offset, time: lastRead.lastMs });
      }
    });
  }

  const groupless = named === null ? await attempt(undefined, () => grouplessFindings(inquiry)) : [];
  findings.push(...(groupless ?? []).filter((each) => !findings.some((other) => isSameRefusal(each, other))));
  findings.unshift(
    ...eventFindings(events.filter((event) => shared.has(event) || (mayLackClient && unclaimed.has(event)))),
  );

  // A full disk may be why there is no group, and it stops producers even if it stores no group.
  if (!findings.some(({ cause }) => cause === 'disk-full'))
    findings.unshift(...(evidence.fullDisks ?? []).map(fullDisk));
  if (ids.length > GROUPS_MAX) {
    const message = `Only the ${GROUPS_MAX} most recently active of ${ids.length} groups were examined.`;
    findings.unshift({ cause: 'unknown', problem: false, message, remedy: 'Name the group.' });
  }

  const failures = await producerFailures(inquiry);
  return {
    findings: withFailures(findings, { failures, subjects, isNamed: named !== null }),
    subjects,
    positions,
    completed,
  };
}

/** A consumer that seeks in a partition of its own choice looks like one without a group. */
function isSameRefusal(one: Finding, other: Finding): boolean {
  const fields = ['cause', 'topic', 'partition', 'offset'] as const;
  return one.cause === 'offset-out-of-range' && fields.every((field) => one[field] === other[field]);
}

export function mostRecentFirst(
  { evidence: { members, history }, mayDescribe }: Inquiry,
  listed: readonly string[],
): string[] {
  const activeMs = (id: string): number => members.get(id)?.at(-1)?.lastMs ?? 0;
  // A group is deleted with its last offset.
  const expired = history.flatMap(({ kind, group }) => (kind === 'offsets-expired' ? (group ?? []) : []));
  const ids = [...new Set([...listed, ...expired, ...members.keys()])].filter((id) => mayDescribe('GROUP', id)).sort();
  return ids.length > GROUPS_MAX ? ids.sort((a, b) => activeMs(b) - activeMs(a)) : ids;
}
