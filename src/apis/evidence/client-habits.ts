/**
 * Notes what the logs do not record about how clients use topics, for the control API's advice. The notes outlive the
 * connections. Each one takes a few lookups, and reads nothing but one batch header.
 */
import { fetchesLikeKafkaGo, isOwnClient, type NonRetryingLibrary } from '../../base/client-traits.ts';
import { fieldText } from '../../base/event-log.ts';
import type { Offset } from '../../base/flavor.ts';
import { emptyImage, type MetadataImage, type TopicImage } from '../../metadata/metadata-image.ts';
import type { AppendEntry } from '../../replication/append-records.ts';
import type { FetchResult } from '../../replication/fetch-records.ts';
import * as batch from '../../wire/records/record-batch.ts';
import type { RequestContext } from '../handler.ts';

export const HABITS_MAX = 2000;
export const SAMPLES_MAX = 100;
export const SAMPLE_BYTES_MAX = 2 * 1024 * 1024;
const PRINCIPALS_MAX = 10;
/** After a topic has grown, a client may use the old partition count for the default of `metadata.max.age.ms`. */
const STALE_METADATA_MS = 300_000;

/** How the clients with one ID have used one topic. */
export interface Habit {
  readonly clientId: string;
  readonly topicId: string;
  /** The name that its first connection reported. */
  readonly softwareName: string;
  produceVersion: number;
  wrote: boolean;
  wroteWithAcks0: boolean;
  wroteWithAcks1: boolean;
  /** A write with acks=0 does not count, because there is no response whose loss would cause a retry. */
  wroteWithoutIdempotence: boolean;
  wroteInTransaction: boolean;
  readCommitted: boolean;
  readUncommitted: boolean;
  receivedTransaction: boolean;
  fetchedLikeKafkaGo: boolean;
  /** These three reveal `auto.offset.reset`, which no request carries. */
  foundNoCommit: boolean;
  listedLatestOffset: boolean;
  listedOtherOffset: boolean;
  /** Where the first batch is whose sequence numbers it used again for other records. Only chaos looks for that. */
  reusedSequenceAt: { readonly partition: number; readonly offset: Offset } | null;
  /** Its Metadata request waited for the topic's creation, where Kafka returns `error`. */
  autoCreation: {
    readonly library: NonRetryingLibrary;
    readonly error: string;
    isKnownToFail: boolean;
  } | null;
  firstWriteMs: number | null;
  lastWriteMs: number;
  readonly lastWriteMsByPrincipal: Record<string, number>;
  firstKafkajsJoinMs: number | null;
  /** Up to two groups in which it committed offsets, which is enough to know whether there is only one. */
  readonly groups: string[];
  /** The same for the offsets that it committed in transactions. */
  readonly transactionGroups: string[];
}

/** Where a client's batch is. The epoch distinguishes it from a batch that has its offset after a truncation. */
export interface Sample {
  partition: number;
  offset: Offset;
  leaderEpoch: number;
}

export interface HabitNote {
  readonly habit: Habit;
  readonly topic: TopicNotes;
  /** A ring of the latest batches, all written while the topic had `topic.partitionCount` partitions. */
  samples: Sample[];
  nextSample: number;
}

interface TopicNotes {
  readonly byClientId: Map<string, HabitNote>;
  partitionCount: number;
  samplesFromMs: number;
}

type Client = Pick<RequestContext, 'clientId' | 'connection' | 'receivedAtMs' | 'apiVersion'>;

export class ClientHabits {
  /** The notes outlive a restart, so each incarnation of the broker sets this. */
  image: () => MetadataImage = () => emptyImage;
  hasDropped = false;
  readonly #byTopicId = new Map<string, TopicNotes>();
  /** A ring, in which a new note replaces the oldest. */
  #notes: HabitNote[] = [];
  #nextNote = 0;

  get notes(): readonly HabitNote[] {
    return this.#notes;
  }

  clear(): void {
    this.#byTopicId.clear();
    this.#notes = [];
    this.#nextNote = 0;
    this.hasDropped = false;
  }

  /** The entry must have been appended at `offset`. */
  produced(client: Client, { topic: name, partition, records }: AppendEntry, acks: number, offset: Offset): void {
    const topic = this.#topicOf(client, name);
    if (topic === undefined || records === null || records.length < batch.RECORD_BATCH_OVERHEAD) return;
    const note = this.#noteOf(client, topic);
    const { habit, samples } = note;
    habit.wrote = true;
    habit.firstWriteMs ??= client.receivedAtMs;
    habit.lastWriteMs = client.receivedAtMs;
    const byPrincipal = habit.lastWriteMsByPrincipal;
    const { principal } = client.connection;
    if (byPrincipal[principal] !== undefined || Object.keys(byPrincipal).length < PRINCIPALS_MAX)
      byPrincipal[principal] = client.receivedAtMs;
    habit.produceVersion = client.apiVersion;
    habit.wroteWithAcks0 ||= acks === 0;
    habit.wroteWithAcks1 ||= acks === 1;
    habit.wroteWithoutIdempotence ||= acks !== 0 && batch.producerId(records, 0) < 0;
    habit.wroteInTransaction ||= batch.isTransactional(batch.attributes(records, 0));
    if (topic.partitions.size === 1 || records.length > SAMPLE_BYTES_MAX) return;
    if (client.receivedAtMs < note.topic.samplesFromMs) return;
    // The objects are reused, so that a steady producer creates no garbage.
    if (note.nextSample === samples.length) samples.push({ partition, offset, leaderEpoch: -1 });
    const sample = samples[note.nextSample]!;
    sample.partition = partition;
    sample.offset = offset;
    sample.leaderEpoch = topic.partitions.get(partition)?.leaderEpoch ?? -1;
    note.nextSample = (note.nextSample + 1) % SAMPLES_MAX;
  }

  fetched(client: Client, results: readonly FetchResult[], isReadCommitted: boolean, maxBytes: number): void {
    for (const { request, records } of results) {
      if (records.length < batch.RECORD_BATCH_OVERHEAD) continue;
      const topic = this.#topicOf(client, request.topic);
      if (topic === undefined) continue;
      const { habit } = this.#noteOf(client, topic);
      habit.readCommitted ||= isReadCommitted;
      habit.readUncommitted ||= !isReadCommitted;
      habit.fetchedLikeKafkaGo ||= fetchesLikeKafkaGo(client, request.partitionMaxBytes === maxBytes);
      habit.receivedTransaction ||= batch.isTransactional(batch.attributes(records, 0));
    }
  }

  committed(client: Client, topicName: string, groupId: string, list: 'groups' | 'transactionGroups' = 'groups'): void {
    const topic = this.#topicOf(client, topicName);
    // A shortened group ID could not be authorized.
    if (topic === undefined || fieldText(groupId) !== groupId) return;
    const groups = this.#noteOf(client, topic).habit[list]!;
    if (groups.length < 2 && groups[0] !== groupId) groups.push(groupId);
  }

  /** Returns the habit for the caller to update, or undefined if the client or the topic is not noted. */
  habitOf(client: Client, topicName: string): Habit | undefined {
    const topic = this.#topicOf(client, topicName);
    return topic && this.#noteOf(client, topic).habit;
  }

  /** Returns undefined for Ottla's own clients: other brokers, the CLI and the control API. */
  #topicOf({ connection }: Client, name: string): TopicImage | undefined {
    const isOwn = isOwnClient(connection.clientSoftwareName) || connection.isOwner !== undefined;
    return isOwn ? undefined : this.image().topicsByName.get(name);
  }

  #noteOf(client: Client, { topicId, partitions }: TopicImage): HabitNote {
    let topic = this.#byTopicId.get(topicId);
    if (topic === undefined) {
      topic = { byClientId: new Map(), partitionCount: partitions.size, samplesFromMs: 0 };
      this.#byTopicId.set(topicId, topic);
    } else if (topic.partitionCount !== partitions.size) {
      topic.partitionCount = partitions.size;
      topic.samplesFromMs = client.receivedAtMs + STALE_METADATA_MS;
      for (const note of topic.byClientId.values()) Object.assign(note, { samples: [], nextSample: 0 });
    }
    const clientId = fieldText(client.clientId ?? '');
    return (
      topic.byClientId.get(clientId) ??
      this.#add(topic, newHabit({ clientId, topicId, softwareName: fieldText(client.connection.clientSoftwareName) }))
    );
  }

  #add(topic: TopicNotes, habit: Habit): HabitNote {
    const note = { habit, topic, samples: [], nextSample: 0 };
    topic.byClientId.set(habit.clientId, note);
    const oldest = this.#notes[this.#nextNote];
    this.hasDropped ||= oldest !== undefined;
    oldest?.topic.byClientId.delete(oldest.habit.clientId);
    if (oldest?.topic.byClientId.size === 0) this.#byTopicId.delete(oldest.habit.topicId);
    this.#notes[this.#nextNote] = note;
    this.#nextNote = (this.#nextNote + 1) % HABITS_MAX;
    return note;
  }
}

function newHabit({ clientId, topicId, softwareName }: Pick<Habit, 'clientId' | 'topicId' | 'softwareName'>): Habit {
  return {
    clientId,
    topicId,
    softwareName,
    produceVersion: -1,
    wrote: false,
    wroteWithAcks0: false,
    wroteWithAcks1: false,
    wroteWithoutIdempotence: false,
    wroteInTransaction: false,
    readCommitted: false,
    readUncommitted: false,
    receivedTransaction: false,
    fetchedLikeKafkaGo: false,
    foundNoCommit: false,
    listedLatestOffset: false,
    listedOtherOffset: false,
    reusedSequenceAt: null,
    autoCreation: null,
    firstWriteMs: null,
    lastWriteMs: 0,
    lastWriteMsByPrincipal: {},
    firstKafkajsJoinMs: null,
    groups: [],
    transactionGroups: [],
  };
}
