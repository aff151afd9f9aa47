/**
 * Regular-expression subscriptions of KIP-848 groups. The broker resolves an expression to topics in a separate
 * command, right after the heartbeat that needs it, and stores the result in a record of the group.
 *
 * Expressions are resolved again when a member subscribes with a new expression, when topics are created, and after
 * `group.consumer.regex.refresh.interval.ms`. Resolution scans all topics, so it runs at most once every ten seconds
 * for each group. If it is too much work for one command, the command schedules itself again until it is done.
 *
 * As in Kafka, resolution uses the permissions of the client whose request triggered it. An expression matches only the
 * topics that this client may describe.
 */

import { errorMessage } from '../../../base/error-text.ts';
import { PackageLoadError } from '../../../base/packages.ts';
import { shortened } from '../../../base/phrases.ts';
import type { Steps } from '../../../base/steps.ts';
import { KafkaError } from '../../../wire/errors.ts';
import type { DecisionBuilder } from '../commands.ts';
import type { GroupClient } from '../group-coordinator.ts';
import { groupMetadataHash } from '../modern/metadata-hash.ts';
import { newEpochRecord } from '../modern/modern-records.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group.ts';
import type { ConsumerGroupConfig } from './consumer-group-config.ts';
import { matchInSteps, type RegexMatches } from './regex-matches.ts';

/** The minimum time between two resolutions of a group's expressions. Kafka uses the same fixed value. */
const REFRESH_INTERVAL_MS_MIN = 10_000;

/**
 * Describes how a request changed a member's regular expression. 'resolved' means that the expression changed and its
 * topics are known, so the group epoch must be bumped. 'updated' means that it changed but is not resolved yet.
 */
export type RegexUpdate = 'unchanged' | 'updated' | 'resolved';

interface MemberChange {
  readonly group: ConsumerGroup;
  readonly client: GroupClient;
  readonly before: ConsumerMember;
  readonly updated: ConsumerMember;
}

interface Resolution {
  /** The offset of the metadata image whose topics are being matched. */
  readonly version: number;
  readonly steps: Steps<RegexMatches>;
}

function scheduleResolution(groupId: string, mayDescribe: GroupClient['mayDescribe'], decision: DecisionBuilder): void {
  const command = { kind: 'resolveConsumerRegexes', groupId } as const;
  decision.schedule(`consumer regex ${groupId}`, 0, mayDescribe === undefined ? command : { ...command, mayDescribe });
}

export class ConsumerRegexes {
  readonly #config: ConsumerGroupConfig;
  /** The offset of the most recent metadata image in which a topic was created. */
  #newestTopicsVersion = -1;
  /** The unfinished resolutions by group id. They are not persisted, so a new coordinator starts them again. */
  readonly #resolutions = new Map<string, Resolution>();

  constructor(config: ConsumerGroupConfig) {
    this.#config = config;
  }

  topicsCreated(version: number): void {
    this.#newestTopicsVersion = version;
  }

  update({ group, client, before, updated }: MemberChange, decision: DecisionBuilder): RegexUpdate {
    const { groupId } = group;
    const oldRegex = before.subscribedTopicRegex;
    const newRegex = updated.subscribedTopicRegex;
    const regexes = group.regexes();
    let status: RegexUpdate = 'unchanged';
    let isNew = false;
    if (oldRegex !== newRegex) {
      status = 'updated';
      if (oldRegex !== '' && group.regexSubscriberCount(oldRegex) === 1 && regexes.has(oldRegex)) {
        decision.records.push({ kind: 'consumerRegex', groupId, regularExpression: oldRegex, value: null });
      }
      if (newRegex === '') status = 'resolved';
      else if (group.regexSubscriberCount(newRegex) === 0) {
        this.#checkSyntax(newRegex);
        isNew = true;
      } else if (regexes.has(newRegex)) status = 'resolved';
    }
    const subscribed = subscribedRegexes(group, updated);
    if (!isNew && subscribed.size === 0) return status;
    let resolvedAtMs = Number.NEGATIVE_INFINITY;
    let version = -1;
    for (const regex of regexes.values()) {
      // A timestamp in the future was taken from another broker's clock, or from this broker's clock before it was set
      // back. Apache Kafka waits until its clock reaches the timestamp; Ottla ignores the timestamp.
      if (regex.timestampMs <= decision.nowMs) resolvedAtMs = Math.max(resolvedAtMs, regex.timestampMs);
      version = Math.max(version, regex.version);
    }
    if (decision.nowMs <= resolvedAtMs + REFRESH_INTERVAL_MS_MIN) return status;
    const required =
      isNew ||
      subscribed.size !== regexes.size ||
      version < this.#newestTopicsVersion ||
      decision.nowMs > resolvedAtMs + this.#config.regexRefreshIntervalMs;
    if (required && subscribed.size > 0) scheduleResolution(groupId, client.mayDescribe, decision);
    return status;
  }

  /** Drops the unfinished resolution of a group that no longer exists. */
  abandon(groupId: string): void {
    this.#resolutions.delete(groupId);
  }

  /**
   * Continues the group's resolution. When it is done, writes a record with the topics that each expression matches.
   * Returns the new group epoch if the matched topics changed, and otherwise null.
   */
  resolve(group: ConsumerGroup, mayDescribe: GroupClient['mayDescribe'], decision: DecisionBuilder): number | null {
    const { groupId } = group;
    const image = this.#config.image();
    const { version, steps } = this.#resolutions.get(groupId) ?? {
      version: image.highestOffset,
      steps: matchInSteps(subscribedRegexes(group, null), [...image.topicsByName.keys()], this.#config.compileRegex),
    };
    this.#resolutions.delete(groupId);

    const step = steps.next();
    if (step.done !== true) {
      this.#resolutions.set(groupId, { version, steps });
      scheduleResolution(groupId, mayDescribe, decision);
      return null;
    }

    const regexes = new Map(group.regexes());
    let changed = false;
    // Members and topics may have changed between two slices. A later heartbeat starts a resolution for what is missing.
    for (const [regularExpression, matched] of step.value) {
      if (group.regexSubscriberCount(regularExpression) === 0) continue;
      const before = regexes.get(regularExpression)?.topics;
      // If the regex package cannot be loaded, the members keep their topics.
      let topics = [...(matched ?? before ?? [])].filter((name) => image.topicsByName.has(name));
      if (mayDescribe !== undefined) topics = topics.filter(mayDescribe);
      // A new expression that matches nothing needs a new epoch only if its subscribers have partitions to revoke.
      if (before === undefined && topics.length === 0) changed ||= isAnythingAssignedTo(group, regularExpression);
      else if (before?.size !== topics.length || topics.some((topic) => !before.has(topic))) changed = true;

      const value = { topics, version, timestamp: decision.nowMs };
      decision.records.push({ kind: 'consumerRegex', groupId, regularExpression, value });
      regexes.set(regularExpression, {
        topics: new Set(topics),
        version: value.version,
        timestampMs: value.timestamp,
      });
    }
    if (!changed) return null;

    const names = new Set<string>();
    for (const member of group.members()) {
      for (const name of member.subscribedTopicNames) names.add(name);
      for (const name of regexes.get(member.subscribedTopicRegex)?.topics ?? []) names.add(name);
    }
    const epoch = group.epochs().groupEpoch + 1;
    decision.records.push(newEpochRecord(group, epoch, groupMetadataHash(names, image)));
    return epoch;
  }

  #checkSyntax(expression: string): void {
    try {
      this.#config.compileRegex(expression);
    } catch (error) {
      if (error instanceof PackageLoadError) throw error;
      const reason = errorMessage(error);
      throw new KafkaError(
        'INVALID_REGULAR_EXPRESSION',
        `Cannot compile SubscribedTopicRegex \`${shortened(expression)}\`: ${reason}. Use RE2 syntax.`,
      );
    }
  }
}

function isAnythingAssignedTo(group: ConsumerGroup, regex: string): boolean {
  for (const member of group.members()) {
    if (member.subscribedTopicRegex === regex && group.target(member.memberId).size > 0) return true;
  }
  return false;
}

/** Returns the expressions of all members. If `updated` is set, its expression replaces that member's stored one. */
function subscribedRegexes(group: ConsumerGroup, updated: ConsumerMember | null): Set<string> {
  const regexes = new Set(group.subscribedRegexes());
  const before = updated === null ? '' : (group.member(updated.memberId)?.subscribedTopicRegex ?? '');
  const after = updated?.subscribedTopicRegex ?? before;
  if (before === after) return regexes;
  if (before !== '' && group.regexSubscriberCount(before) === 1) regexes.delete(before);
  if (after !== '') regexes.add(after);
  return regexes;
}
