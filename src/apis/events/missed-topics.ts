/**
 * Notes the topics that a group's consumer asked for in vain. librdkafka leaves a missing topic out of the subscription
 * in its JoinGroup request, so only its Metadata request shows that it wants the topic.
 */

import { omitsMissingTopics } from '../../base/client-traits.ts';
import { fieldText } from '../../base/event-log.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import type { ConnectionFate } from '../../wire/connection-context.ts';
import { errorCode } from '../../wire/errors.ts';
import { findCoordinatorRequest, findCoordinatorResponse } from '../../wire/schema/find-coordinator.ts';
import { metadataRequest, metadataResponse } from '../../wire/schema/metadata.ts';
import { observerOf, type ResponseObserver } from './response-observer.ts';

const GROUPS_MAX = 200;
const TOPICS_MAX = 100;
const GROUP_KEY_TYPE = 0;

interface Lookup {
  readonly fate: ConnectionFate;
  readonly clientId: string;
  readonly found: readonly string[];
  readonly missing: Set<string>;
}

export class MissedTopics {
  readonly #groupOf = new WeakMap<ConnectionFate, string>();
  readonly #byGroup = new Map<string, Lookup>();

  /** Returns the topics that a connected client of this name asked for together with exactly this subscription. */
  of(groupId: string, { clientId, topics }: { clientId: string; topics: ReadonlySet<string> }): Iterable<string> {
    const lookup = this.#byGroup.get(groupId);
    if (lookup?.fate.closedBy !== null || lookup.clientId !== clientId) return [];
    return lookup.found.length === topics.size && lookup.found.every((name) => topics.has(name)) ? lookup.missing : [];
  }

  observers(): (readonly [number, ResponseObserver])[] {
    return [
      observerOf(findCoordinatorRequest, findCoordinatorResponse, (request, response, { connection }) => {
        const { fate, clientSoftwareName } = connection;
        if (fate === undefined || !omitsMissingTopics(clientSoftwareName)) return;
        if (request.keyType !== GROUP_KEY_TYPE || (response.coordinators?.[0] ?? response).errorCode) return;
        this.#groupOf.set(fate, fieldText(request.coordinatorKeys[0] ?? request.key));
      }),
      observerOf(metadataRequest, metadataResponse, (_request, { topics = [] }, { connection: { fate }, clientId }) => {
        const groupId = fate && this.#groupOf.get(fate);
        if (fate === undefined || groupId === undefined || topics.length > TOPICS_MAX) return;
        const namesWith = (code: number): string[] =>
          topics.filter((topic) => (topic.errorCode ?? 0) === code).map(({ name }) => fieldText(name ?? ''));
        const found = namesWith(0);
        const missing = new Set(namesWith(errorCode('UNKNOWN_TOPIC_OR_PARTITION')));
        const earlier = this.#byGroup.get(groupId);
        if (earlier?.fate === fate) for (const name of found) earlier.missing.delete(name);
        if (found.length === 0 || missing.size === 0) return;
        this.#byGroup.set(groupId, { fate, clientId: fieldText(clientId ?? ''), found, missing });
        evictOldest(this.#byGroup, GROUPS_MAX);
      }),
    ];
  }
}
