/**
 * Notices the calls that succeed only because Metadata waits for an auto-created topic. Kafka returns an error instead,
 * which most clients retry, but kafkajs's `subscribe()` and kafka-go's Writer and Reader do not.
 */
import { joinsLikeKafkajs } from '../../base/client-traits.ts';
import type { Logger } from '../../base/logger.ts';
import { quoted } from '../../base/phrases.ts';
import { isInternalTopic } from '../../base/topic-name.ts';
import { subscribedTopicsOf } from '../../coordinator/group/consumer/embedded-protocol.ts';
import { joinGroupRequest, joinGroupResponse } from '../../wire/schema/join-group.ts';
import { observerOf, type ResponseObserver } from '../events/response-observer.ts';
import type { RequestContext } from '../handler.ts';
import type { AutoCreatedTopics } from './auto-created-topics.ts';
import type { ClientHabits, Habit } from './client-habits.ts';
import type { ConnectionLibraries } from './connection-libraries.ts';

/** The `kind` of the advice, and the `advice` field of the warning. */
export const FAILS_ON_KAFKA = 'fails-on-kafka';

const SUBSCRIPTION_BYTES_MAX = 16 * 1024;

/** What happens on Kafka, and the call that an application can retry. */
const CALLS = {
  kafkajs: { outcome: "kafkajs's subscribe(), which NestJS calls at startup, fails with", retry: 'subscribe()' },
  'kafka-go-writer': { outcome: "kafka-go's first write fails with", retry: 'WriteMessages' },
  'kafka-go-reader': { outcome: "kafka-go's Reader is assigned no partitions, because it ignores", retry: null },
};

export interface SparedClientsOptions {
  readonly habits: ClientHabits;
  readonly autoCreated: AutoCreatedTopics;
  readonly libraries: ConnectionLibraries;
  /** Whether the emulated release does. */
  readonly usesZooKeeper: boolean;
  readonly logger: Logger;
}

export class SparedClients {
  readonly #options: SparedClientsOptions;
  readonly #createdByConnection = new WeakMap<object, WeakSet<Habit>>();
  readonly #warnedRisks = new Set<string>();

  constructor(options: SparedClientsOptions) {
    this.#options = options;
  }

  /** Notes that a Metadata request has waited for the creation of these topics. */
  waitedFor(topics: readonly string[], context: RequestContext): void {
    const { habits, autoCreated, libraries, usesZooKeeper } = this.#options;
    for (const name of topics) {
      const topic = habits.image().topicsByName.get(name);
      if (topic !== undefined && !isInternalTopic(name)) autoCreated.add(topic);
    }

    const library = libraries.libraryOf(context);
    // The consumers do retry the error of a Kafka with ZooKeeper.
    if (library === null || (library !== 'kafka-go-writer' && usesZooKeeper)) return;
    const error = usesZooKeeper ? 'LEADER_NOT_AVAILABLE' : 'UNKNOWN_TOPIC_OR_PARTITION';
    const created = this.#createdByConnection.getOrInsertComputed(context.connection, () => new WeakSet());
    for (const topic of topics) {
      const habit = isInternalTopic(topic) ? undefined : habits.habitOf(context, topic);
      if (habit === undefined) continue;
      habit.autoCreation ??= { library, error, isKnownToFail: library !== 'kafkajs' };
      created.add(habit);
      this.#warn(topic, habit);
    }
  }

  observers(): (readonly [number, ResponseObserver])[] {
    return [
      observerOf(joinGroupRequest, joinGroupResponse, ({ protocols: [protocol] }, { errorCode }, context) => {
        if (errorCode || !joinsLikeKafkajs(context)) return;
        if (protocol === undefined || protocol.metadata.length > SUBSCRIPTION_BYTES_MAX) return;
        for (const topic of subscribedTopicsOf([protocol.metadata]) ?? []) this.#joined(topic, context);
      }),
    ];
  }

  #joined(topic: string, context: RequestContext): void {
    // JoinGroup does not authorize the topics of a subscription.
    if (!context.permissions.allowsSilently('DESCRIBE', 'TOPIC', topic)) return;
    const habit = this.#options.habits.habitOf(context, topic);
    if (habit === undefined) return;
    habit.firstKafkajsJoinMs ??= context.receivedAtMs;
    if (habit.autoCreation === null) return;
    // A consumer of kafkajs shares no connection with a producer.
    habit.autoCreation.isKnownToFail ||= this.#createdByConnection.get(context.connection)?.has(habit) === true;
    this.#warn(topic, habit);
  }

  #warn(topic: string, habit: Habit): void {
    const { habits, logger } = this.#options;
    const seesEveryWrite = habits.image().brokers.size === 1;
    const failure = seesEveryWrite || habit.autoCreation?.isKnownToFail ? failureOnKafka(topic, [habit]) : null;
    if (failure === null || this.#warnedRisks.has(failure.risk)) return;
    this.#warnedRisks.add(failure.risk);
    warnOfFailure(logger, failure);
  }
}

type Failure = Readonly<Record<'evidence' | 'risk' | 'remedy', string>>;

export function warnOfFailure(logger: Logger, { evidence, risk, remedy }: Failure): void {
  logger.warn(`${evidence} ${risk} ${remedy}`, { advice: FAILS_ON_KAFKA });
}

/** `habits` holds what each broker has noted about one client ID and this topic. */
export function failureOnKafka(topic: string, habits: readonly Habit[]): Failure | null {
  const creations = habits.flatMap(({ autoCreation }) => autoCreation ?? []);
  // kafkajs's send() makes the same Metadata request, but retries it. The first use of the topic reveals the caller.
  const joinMs = Math.min(...habits.map((habit) => habit.firstKafkajsJoinMs ?? Infinity));
  const writeMs = Math.min(...habits.map((habit) => habit.firstWriteMs ?? Infinity));
  const creation = creations.find(({ isKnownToFail }) => isKnownToFail || joinMs < writeMs);
  if (creation === undefined) return null;
  const { clientId } = habits[0]!;
  const { outcome, retry } = CALLS[creation.library];
  const orRetry = retry === null ? '' : `, or retry ${retry} after that error`;
  return {
    evidence: `${clientId ? `Client ${quoted(clientId)}` : 'A client'} used topic ${quoted(topic)} before it existed, and Ottla created it in time.`,
    risk: `On Apache Kafka, ${outcome} ${creation.error} for such a topic.`,
    remedy: `Create the topic before the application starts (here with --topic ${topic})${orRetry}. To reproduce it, set OTTLA_SHORTCUTS=minimal.`,
  };
}
