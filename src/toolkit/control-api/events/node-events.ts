/** The steps that read, watch and clear the recent events of one broker. */

import { AutoCreatedTopics } from '../../../apis/evidence/auto-created-topics.ts';
import { DelayNotes } from '../../../apis/evidence/delay-notes.ts';
import { FetchNotes } from '../../../apis/evidence/fetch-notes.ts';
import { GroupNotes, type LiveMember } from '../../../apis/evidence/group-notes.ts';
import { RaceNotes } from '../../../apis/evidence/race-notes.ts';
import { fieldText, type RecordedEvent } from '../../../base/event-log.ts';
import { SUBJECT_FIELDS } from '../../../base/event-subjects.ts';
import type { EventFilter, KafkaEvent } from '../../public/events.ts';
import type { Caller, NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import type { Position } from './cursor.ts';
import { matches, publicEvent } from './public-event.ts';
import { EventView, isVisible } from './visibility.ts';

/** How long a watch lasts. A follower then also notices brokers that have started meanwhile. */
export const WATCH_MS = 1000;

export interface NodePage {
  readonly events: readonly KafkaEvent[];
  readonly position: Position;
  readonly dropped: boolean;
}

export const readEvents: NodeOperation<
  { caller: Caller; filter: EventFilter; after: Position | null; limit: number | null },
  NodePage
> = {
  name: 'events.read',
  worksWhileDown: true,
  run(node, { caller, filter, after, limit }) {
    const permissions = node.permissionsOf(caller);
    const view = new EventView(permissions);
    const { recent } = node.events;
    const incarnation = incarnationOf(node);
    const kinds = typeof filter.kind === 'string' ? [filter.kind] : filter.kind;
    const sinceMs = Number(filter.since ?? 0);
    const continues = after?.incarnation === incarnation;
    // `dropped` must not reveal whether a hidden resource had events.
    const fields = isVisible({ ...filter, details: {} }, permissions) ? SUBJECT_FIELDS : [];
    const names = fields.flatMap((field) =>
      filter[field] === undefined ? [] : [[field, fieldText(filter[field])] as const],
    );
    const { events: stored, dropped: overflowed } = recent.after(continues ? after.sequence : 0, kinds, sinceMs, names);
    const isLost = after === null ? sinceMs <= (recent.lostUntilMs ?? -1) : !continues;
    const dropped = (overflowed || isLost) && (filter.nodeId ?? node.nodeId) === node.nodeId;
    const events: KafkaEvent[] = [];
    for (let i = stored.length - 1; i >= 0 && events.length !== limit; i--) {
      const content = JSON.parse(stored[i]!.json) as RecordedEvent;
      const event = publicEvent(stored[i]!, content, { nodeId: node.nodeId, incarnation });
      const visible = matches(event, filter) ? view.of(event, content) : null;
      if (visible !== null) events.push(visible);
    }
    return { events: events.reverse(), position: positionOf(node), dropped };
  },
};

/** Resolves when the broker has an event after the position, and at the latest after WATCH_MS. */
export const watchEvents: NodeOperation<Position, null> = {
  name: 'events.watch',
  worksWhilePaused: true,
  run(node, { incarnation, sequence }) {
    const { recent } = node.events;
    if (incarnation !== incarnationOf(node) || sequence !== recent.sequence) return null;
    return new Promise((resolve) => {
      const end = (): void => {
        timeout.cancel();
        unwatch();
        node.stopped.removeEventListener('abort', end);
        resolve(null);
      };
      const timeout = node.timer.schedule(WATCH_MS, end);
      const unwatch = recent.watch(end);
      node.stopped.addEventListener('abort', end);
    });
  },
};

/** The groups that had members at the latest reset. Every broker has them, because any may serve the next reset. */
class GroupsAtReset {
  ids: readonly string[] = [];
}

/**
 * Forgets the broker's events and its notes for `advice` and `explain`, except those of the given members and of current
 * fetches. Cursors stay valid. Returns the groups that had members at the previous reset.
 */
export const clearEvidence: NodeOperation<readonly LiveMember[], readonly string[]> = {
  name: 'events.clear',
  worksWhileDown: true,
  run(node, members) {
    node.events.recent.clear();
    node.habits.clear();
    node.lasting(FetchNotes).reset(node.clock.nowMs(), ({ topicId, partition }) => {
      const found = node.partitions.find(node.image().topicsById.get(topicId)?.name ?? '', partition);
      return typeof found === 'string' ? Number.POSITIVE_INFINITY : found.resetOffset;
    });
    node.lasting(GroupNotes).reset(members);
    node.lasting(RaceNotes).clear();
    node.lasting(DelayNotes).clear();
    node.lasting(AutoCreatedTopics).idsByName.clear();

    const groups = node.lasting(GroupsAtReset);
    const previous = groups.ids;
    groups.ids = [...new Set(members.map(({ groupId }) => groupId))];
    return previous;
  },
};

export function positionOf(node: TestkitNode): Position {
  return { incarnation: incarnationOf(node), sequence: node.events.recent.sequence };
}

class Incarnation {
  id: string | null = null;
}

function incarnationOf(node: TestkitNode): string {
  const incarnation = node.lasting(Incarnation);
  incarnation.id ??= Buffer.from(node.random.bytes(5)).toString('hex');
  return incarnation.id;
}
