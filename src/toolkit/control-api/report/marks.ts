/** Takes a mark on every broker, and merges what they have seen since one. Fixtures take many, so this loads no `explain`. */
import { GroupNotes } from '../../../apis/evidence/group-notes.ts';
import { type CommittedOffsets, type Mark, Marks, type SinceMark } from '../../../apis/evidence/marks.ts';
import { pause } from '../../../base/abortable-waits.ts';
import type { RecordedEvent } from '../../../base/event-log.ts';
import { GROUP_METADATA_TOPIC } from '../../../coordinator/group/group-coordinator.ts';
import type { ReportMark } from '../../public/explain.ts';
import { nullIfRefused } from '../broker-insight.ts';
import { type Cursor, cursorText, type Position } from '../events/cursor.ts';
import { positionOf } from '../events/node-events.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';

/** A broker that hangs must not delay every test for long. */
const MARK_TIMEOUT_MS = 250;

/** What the brokers have seen since a mark. Nothing here is filtered by the caller's permissions yet. */
export interface Period extends Pick<SinceMark, 'kind' | 'timeMs' | 'followsMark'> {
  /** The number of records in each topic that a client wrote to or did not find. */
  readonly topics: ReadonlyMap<string, number>;
  /** The brokers whose counts are lost or incomplete. */
  readonly unknownBrokers: readonly number[];
  /** The committed offsets at the mark, or null if they are unknown. */
  readonly offsets: CommittedOffsets | null;
  /** The groups for which a client has sent a request or has committed on a connection that is still open, or that have lost a member. */
  readonly usedGroups: ReadonlySet<string>;
}

/** A mark is named by its cursor. Without one, the latest mark of these kinds applies, or else the brokers' start. */
export type MarkChoice = { readonly cursor: Cursor } | { readonly kinds: readonly Mark['kind'][] };

export const markNode: NodeOperation<Omit<Mark, 'timeMs'>, Position> = {
  name: 'report.mark',
  worksWhileDown: true,
  run(node, mark) {
    node.lasting(Marks).take({ ...mark, timeMs: node.clock.nowMs() }, committedOffsets(node));
    return positionOf(node);
  },
};

function committedOffsets(node: TestkitNode): CommittedOffsets | null {
  if (node.stopped.aborted) return null;
  const partitions = node.image().topicsByName.get(GROUP_METADATA_TOPIC)?.partitions;
  if (partitions === undefined) return new Map();
  return [...partitions.values()].some(({ leader }) => leader < 0) ? null : node.groups.listOffsets();
}

export const readSinceMark: NodeOperation<readonly string[], SinceMark & { readonly usedGroups: string[] }> = {
  name: 'report.since',
  worksWhileDown: true,
  run(node, idsOrKinds) {
    const since = node.lasting(Marks).since(({ id, kind }) => idsOrKinds.includes(id) || idsOrKinds.includes(kind));
    const { members, claims } = node.lasting(GroupNotes);
    const recent = [...members.values(), ...claims.values()].filter(({ lastMs }) => lastMs >= since.timeMs);
    const open = [...claims.values()].filter(
      ({ committedMs, fates }) => committedMs > 0 && fates.some(({ closedBy }) => closedBy === null),
    );
    // A member that was running at the mark may crash before its next heartbeat.
    const departures = node.events.recent
      .after(0, ['member-left', 'member-timed-out'])
      .events.filter(({ timeMs }) => timeMs > since.timeMs)
      .map(({ json }) => ({ group: String((JSON.parse(json) as RecordedEvent).fields['group']) }));
    const hasLostStart = since.kind === 'start' && node.events.recent.lostUntilMs !== null;
    return {
      ...since,
      hasAllTopics: since.hasAllTopics && !hasLostStart,
      usedGroups: [...new Set([...recent, ...open, ...departures].map(({ group }) => group))],
    };
  },
};

export function newMarkId({ random }: Pick<Session, 'random'>): string {
  return Buffer.from(random.bytes(6)).toString('hex');
}

/** The cursor has no position for a broker that is late, so its counts are unknown, and its events begin at the time. */
export async function mark(session: Session, kind: 'test' | 'start' = 'test'): Promise<ReportMark> {
  const { cluster, clock } = session;
  const markId = newMarkId(session);
  const cursor: Cursor = { positions: new Map(), sinceMs: clock.nowMs(), markId };
  const calls = cluster.memberIds().map(async (nodeId) => {
    const position = await cluster.call(nodeId, markNode, { id: markId, kind }).catch(nullIfRefused);
    if (position !== null) cursor.positions.set(nodeId, position);
  });
  await Promise.race([Promise.all(calls), pause(session, MARK_TIMEOUT_MS)]);
  return { cursor: cursorText(cursor) };
}

export async function periodOf({ cluster }: Session, choice: MarkChoice, timeoutMs: number): Promise<Period> {
  const cursor = 'cursor' in choice ? choice.cursor : undefined;
  const wanted = 'cursor' in choice ? [choice.cursor.markId!] : choice.kinds;
  const nodeIds = cluster.memberIds();
  const results = await Promise.all(
    nodeIds.map((nodeId) => cluster.call(nodeId, readSinceMark, wanted, timeoutMs).catch(nullIfRefused)),
  );

  const responses = results.flatMap((each) => each ?? []).sort((a, b) => b.timeMs - a.timeMs);
  const id = cursor?.markId ?? responses[0]?.id;
  const marked = results.map((each, index) =>
    each !== null && each.id === id && (cursor?.positions.has(nodeIds[index]!) ?? true) ? each : null,
  );
  const topics = new Map<string, number>();
  for (const [name, count] of marked.flatMap((each) => each?.topics ?? []))
    topics.set(name, (topics.get(name) ?? 0) + count);

  return {
    kind: responses.find((each) => each.id === id)?.kind ?? (cursor === undefined ? 'start' : 'test'),
    timeMs: cursor?.sinceMs ?? responses.findLast((each) => each.id === id)?.timeMs ?? 0,
    followsMark: responses.some(({ followsMark }) => followsMark),
    topics,
    unknownBrokers: nodeIds.filter((_, index) => !marked[index]?.hasAllTopics),
    offsets: marked.every((each) => each?.offsets) ? new Map(marked.flatMap((each) => each!.offsets!)) : null,
    usedGroups: new Set(responses.flatMap(({ usedGroups }) => usedGroups)),
  };
}
