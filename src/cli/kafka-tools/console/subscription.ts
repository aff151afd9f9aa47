/** Reads the console consumer's topics. When one of them is created or deleted, it opens its source again. */
import { pause } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import type { Endpoint } from '../../../config/listeners.ts';
import type { PartitionOffset } from '../../../toolkit/client/admin/committed-offsets.ts';
import type { TopicMetadata } from '../../../toolkit/client/cluster-client.ts';
import { GroupConsumer, type GroupOptions, type Position } from '../../../toolkit/client/consumer/group-consumer.ts';
import type { Delivery } from '../../../toolkit/client/consumer/record-source.ts';
import { type ReadLimits, type TopicStart, TopicsReader } from '../../../toolkit/client/consumer/topics-reader.ts';
import { partitionName } from '../../../toolkit/client/phrases.ts';
import type { Isolation } from '../../../toolkit/client/records/partition-requests.ts';
import { assertSuccess } from '../../../toolkit/client/request-errors.ts';
import { invalid, TestkitError } from '../../../toolkit/public/errors.ts';
import { errorName } from '../../../wire/errors.ts';
import { connect } from '../../client/consume/consume-source.ts';
import type { Output } from '../../client/output/output.ts';
import type { Connection } from '../tool-connection.ts';

export interface SubscriptionOptions extends Required<Pick<GroupOptions, 'group' | 'protocol'>> {
  readonly topics: string | ((name: string) => boolean);
  readonly createsTopic: boolean;
  readonly excludesInternal: boolean;
  readonly commits: boolean;
  readonly isolation: Isolation;
  readonly reset: NonNullable<ReadLimits['reset']>;
  /** A consumer of one partition joins no group. */
  readonly assigned: { readonly partition: number; readonly from: 'earliest' | 'latest' | { offset: number } } | null;
}

export const CONSUMER_CLIENT_ID = 'console-consumer';
const REFRESH_MS = 1000;
const MISSING_POLL_MS = 200;

export class Subscription {
  readonly #connection: Connection;
  readonly #options: SubscriptionOptions;
  readonly #output: Output;
  readonly #limits: ReadLimits;
  /** The names of the topics by their IDs, or null until the first source is open. */
  #topics: Map<string, string> | null = null;
  #source: GroupConsumer | TopicsReader | null = null;
  /** Where the partitions without a committed offset start. The group consumer advances those that it is assigned. */
  readonly #starts = new Map<string, PartitionOffset>();
  #refreshAtMs = 0;
  #isClosed = false;

  constructor(connection: Connection, options: SubscriptionOptions, output: Output) {
    this.#connection = connection;
    this.#options = options;
    this.#output = output;
    const { isolation, reset } = options;
    this.#limits = { isolation, reset, follow: true, describesBatches: true };
  }

  async poll(): Promise<Delivery> {
    const { session } = this.#connection;
    try {
      if (session.clock.monotonicMs() >= this.#refreshAtMs) await this.#refresh();
      if (this.#source !== null) return await this.#source.poll();
    } catch (error) {
      if (!(error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND')) throw error;
      this.#output.warn(error.message);
      await this.#closeSource().catch(() => undefined);
    }
    this.#refreshAtMs = 0;
    await pause(session, MISSING_POLL_MS);
    return { records: [] };
  }

  /** Commits what was consumed, and leaves the group. */
  close(): Promise<void> {
    this.#isClosed = true;
    return this.#closeSource();
  }

  async #closeSource(): Promise<void> {
    if (this.#source instanceof GroupConsumer)
      await this.#source.close().finally(() => {
        this.#source = null;
      });
    else this.#source = null;
  }

  async #refresh(): Promise<void> {
    const { client, session } = this.#connection;
    const { topics: wanted, createsTopic, assigned } = this.#options;
    const request = () => client.metadata(typeof wanted === 'string' ? [wanted] : null, { create: createsTopic });
    const metadata = await client.retrying(request);
    this.#refreshAtMs = session.clock.monotonicMs() + REFRESH_MS;
    const topics = new Map(
      metadata.topics.filter((each) => this.#isWanted(each)).map(({ topicId, name }) => [`${name}/${topicId}`, name!]),
    );
    const kept = [...topics].filter(([id]) => this.#topics?.has(id)).map(([, name]) => name);
    if (this.#source !== null && kept.length === topics.size && kept.length === this.#topics?.size) return;
    await this.#closeSource().catch((error: Error) => this.#output.warn(error.message));
    for (const [name, { topic }] of this.#starts) if (!kept.includes(topic)) this.#starts.delete(name);
    const names = [...topics.values()];
    if (names.length > 0)
      this.#source = await (assigned === null
        ? this.#join(names, metadata.brokers)
        : this.#assign(names[0]!, assigned));
    else if (this.#topics?.size !== 0) {
      this.#output.warn(
        `Waiting for ${typeof wanted === 'string' ? `topic ${quoted(wanted)}, which does not exist yet` : 'a topic that matches --include'}.`,
      );
    }
    this.#topics = topics;
  }

  #isWanted(topic: TopicMetadata): boolean {
    const { topics, excludesInternal } = this.#options;
    if (typeof topics !== 'string') return !(excludesInternal && topic.isInternal) && topics(topic.name!);
    if (['UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE'].includes(errorName(topic.errorCode))) return false;
    assertSuccess(`read topic ${quoted(topics)}`, topic);
    return true;
  }

  async #assign(
    topic: string,
    { partition, from }: NonNullable<SubscriptionOptions['assigned']>,
  ): Promise<TopicsReader> {
    const open = (start: TopicStart['from']) => this.#read([{ topic, partitions: [partition], from: start }]);
    const reader = await open(from === 'latest' && this.#topics !== null ? 'earliest' : from);
    if (typeof from === 'string' || reader.offsets[0]!.offset === from.offset) return reader;
    const problem = `Offset ${from.offset} is outside the log of ${partitionName({ topic, partition })}`;
    if (this.#options.reset === 'none') throw invalid(`${problem}, and auto.offset.reset is none.`);
    this.#output.warn(`${problem}, so auto.offset.reset applies.`);
    return open(this.#options.reset);
  }

  async #join(topics: readonly string[], brokers: readonly Endpoint[]): Promise<GroupConsumer | null> {
    const { session, bootstrap, settings } = this.#connection;
    const { reset, group, commits, protocol } = this.#options;
    // A topic that appears later is read from its beginning, because all its records are newer than this consumer.
    if (this.#topics === null && reset !== 'none')
      this.#remember((await this.#read(topics.map((topic) => ({ topic, from: reset })))).offsets);
    if (this.#isClosed) return null;
    return new GroupConsumer(session, {
      group,
      commits,
      protocol,
      topics,
      starts: [...this.#starts.values()],
      limits: this.#limits,
      coordination: connect(
        this.#connection,
        [...bootstrap, ...brokers],
        settings.get('client.id') || CONSUMER_CLIENT_ID,
      ),
      onAssigned: (positions) => this.#adopt(positions),
    });
  }

  #adopt(positions: readonly Readonly<Position>[]): void {
    const { reset, group } = this.#options;
    const unknown = positions.find(({ committedOffset }) => committedOffset === undefined);
    if (reset === 'none' && unknown !== undefined) {
      throw invalid(
        `Group ${quoted(group)} has no offset for ${partitionName(unknown)}, and auto.offset.reset is none.`,
      );
    }
    this.#remember(positions);
  }

  #remember(offsets: readonly PartitionOffset[]): void {
    for (const each of offsets) this.#starts.set(partitionName(each), each);
  }

  #read(starts: readonly TopicStart[]): Promise<TopicsReader> {
    return TopicsReader.open(this.#connection.session, starts, this.#limits);
  }
}
