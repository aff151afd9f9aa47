/** The steps that read, watch and clear the recent events of one broker. */
import type { RecordedEvent } from '../../base/event-log.ts';
import type { EventFilter, KafkaEvent } from '../../public/events.ts';
import type { Caller, NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import type { Position } from './cursor.ts';
import { matches, publicEvent } from './public-event.ts';
import { EventView } from './visibility.ts';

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
  worksWhilePaused: true,
  run(node, { caller, filter, after, limit }) {
    const view = new EventView(node.permissionsOf(caller));
    const { recent } = node.events;
    const { incarnation } = node.service(Incarnation);
    const kinds = typeof filter.kind === 'string' ? [filter.kind] : filter.kind;
    const { events: stored, dropped } = recent.after(after?.incarnation === incarnation ? after.sequence : 0, kinds);
    const events: KafkaEvent[] = [];
    for (let i = stored.length - 1; i >= 0 && events.length !== limit; i--) {
      const content = JSON.parse(stored[i]!.json) as RecordedEvent;
      const event = publicEvent(stored[i]!, content, { nodeId: node.nodeId, incarnation });
      const visible = matches(event, filter) ? view.of(event, content) : null;
      if (visible !== null) events.push(visible);
    }
    return { events: events.reverse(), position: { incarnation, sequence: recent.sequence }, dropped };
  },
};

/** Resolves when the broker has an event after the position, and at the latest after WATCH_MS. */
export const watchEvents: NodeOperation<Position, null> = {
  name: 'events.watch',
  worksWhilePaused: true,
  run(node, { incarnation, sequence }) {
    const { recent } = node.events;
    if (incarnation !== node.service(Incarnation).incarnation || sequence !== recent.sequence) return null;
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

/** Forgets the broker's events. Cursors stay valid. */
export const clearEvents: NodeOperation<null, null> = {
  name: 'events.clear',
  worksWhilePaused: true,
  run(node) {
    node.events.recent.clear();
    return null;
  },
};

class Incarnation {
  readonly incarnation: string;

  constructor({ random }: TestkitNode) {
    this.incarnation = Buffer.from(random.bytes(5)).toString('hex');
  }

  close(): void {}
}
