/**
 * The shard's part in initializing, altering and deleting a group's share state. A `begin` command records the intent
 * and returns the work. share-state-driver.ts then calls the share coordinator, and a second command records what
 * succeeded. share-topics.ts describes the states.
 */
import type { Uuid } from '../../../base/uuid.ts';
import type { DecisionBuilder } from '../commands.ts';
import { NON_EMPTY_GROUP_MESSAGE } from '../group-errors.ts';
import type { GroupStore } from '../group-store.ts';
import { newEpochRecord } from '../modern/modern-records.ts';
import {
  type Initialization,
  type ShareResponses,
  type ShareResult,
  type ShareStateCommand,
  shareFailure,
} from './share-commands.ts';
import type { ShareGroup } from './share-group.ts';
import type { ShareGroupConfig } from './share-group-config.ts';
import { findOrNewShareGroup, findShareGroup } from './share-group-lookup.ts';
import { subscribedPartitions } from './share-subscriptions.ts';
import {
  markDeleted,
  markDeleting,
  markInitialized,
  markInitializing,
  NO_SHARE_TOPICS,
  newTopicsRecord,
  type SharedTopic,
  topicNamesOf,
  withoutTopics,
} from './share-topics.ts';

/** The start offset that leaves the choice to `share.auto.offset.reset`. */
export const NO_START_OFFSET = -1;

export class ShareStateChanges {
  readonly #config: ShareGroupConfig;
  readonly #store: GroupStore;

  constructor(config: ShareGroupConfig, store: GroupStore) {
    this.#config = config;
    this.#store = store;
  }

  handle(command: ShareStateCommand, decision: DecisionBuilder): ShareResponses[ShareStateCommand['kind']] {
    const { groupId, kind } = command;
    // Offsets can be set before the first member joins, which creates the group.
    const group = (kind === 'shareBeginAlteration' ? findOrNewShareGroup : findShareGroup)(this.#store, groupId);
    if (group.kind === 'failed') return group;
    const mustBeEmpty = (kind === 'shareBeginAlteration' || kind === 'shareBeginDeletion') && !command.allowsMembers;
    if (mustBeEmpty && group.memberCount > 0) {
      return shareFailure('NON_EMPTY_GROUP', NON_EMPTY_GROUP_MESSAGE);
    }
    const topics = group.topics();
    switch (kind) {
      case 'shareBeginInitialization':
        return done(this.#beginInitialization(group, decision));
      case 'shareBeginAlteration':
        if (command.topics.length > 0) {
          decision.records.push(newTopicsRecord(groupId, markInitializing(topics, command.topics)));
        }
        return done(group.epochs().groupEpoch);
      case 'shareInitialized': {
        // A topic that was deleted in the meantime is not initializing any more.
        const current = command.topics.filter(({ topicId }) => topics.initializing.has(topicId));
        if (current.length > 0) decision.records.push(newTopicsRecord(groupId, markInitialized(topics, current)));
        return done(null);
      }
      case 'shareBeginDeletion':
        return done(topics === NO_SHARE_TOPICS ? null : this.#beginDeletion(group, command.topicIds, decision));
      case 'shareDeleted':
        if (command.topicIds.length > 0) {
          decision.records.push(newTopicsRecord(groupId, markDeleted(topics, command.topicIds)));
        }
        return done(null);
    }
  }

  #beginInitialization(group: ShareGroup, decision: DecisionBuilder): Initialization {
    const { groupId } = group;
    const topics = group.topics();
    const { groupEpoch, metadataHash } = group.epochs();
    const { uninitialized } = subscribedPartitions(group.members(), topics, this.#config.image());
    // A request of an earlier attempt, possibly from an earlier coordinator, may still be in flight. It would erase the
    // group's progress if it arrived late, so a retry uses a higher state epoch, which fences that request.
    const isRetry = uninitialized.some(({ topicId }) => topics.initializing.has(topicId));
    if (isRetry) decision.records.push(newEpochRecord(group, groupEpoch + 1, metadataHash));
    if (uninitialized.length > 0) {
      decision.records.push(newTopicsRecord(groupId, markInitializing(topics, uninitialized)));
    }
    return {
      stateEpoch: isRetry ? groupEpoch + 1 : groupEpoch,
      // A partition that is added to a topic which the group already consumes is read from its beginning.
      topics: uninitialized.map((topic) => ({
        ...topic,
        startOffset: topics.initialized.has(topic.topicId) ? 0 : NO_START_OFFSET,
      })),
    };
  }

  #beginDeletion(group: ShareGroup, topicIds: readonly Uuid[] | null, decision: DecisionBuilder): SharedTopic[] {
    const topics = group.topics();
    const wanted = topicIds === null ? null : new Set(topicIds);
    const names = new Map([...topicNamesOf(topics)].filter(([topicId]) => wanted?.has(topicId) ?? true));
    if (names.size > 0) decision.records.push(newTopicsRecord(group.groupId, markDeleting(topics, names)));
    const { topicsById } = this.#config.image();
    // A deleted topic has no partitions here, because the share coordinator drops its state on its own.
    return [...names].map(([topicId, topicName]) => ({
      topicId,
      topicName,
      partitions: [...(topicsById.get(topicId)?.partitions.keys() ?? [])],
    }));
  }

  /** Removes those of the named topics that were deleted from every group's record. */
  forgetDeletedTopics(names: readonly string[], decision: DecisionBuilder): void {
    let changed: ReadonlySet<string> | undefined;
    for (const group of this.#store.shareGroups()) {
      changed ??= new Set(names);
      const topics = group.topics();
      const deleted: Uuid[] = [];
      for (const [topicId, name] of topicNamesOf(topics)) {
        if (changed.has(name) && !this.#config.image().topicsById.has(topicId)) deleted.push(topicId);
      }
      if (deleted.length > 0) decision.records.push(newTopicsRecord(group.groupId, withoutTopics(topics, deleted)));
    }
  }
}

function done<T>(value: T): ShareResult<T> {
  return { kind: 'done', value };
}
