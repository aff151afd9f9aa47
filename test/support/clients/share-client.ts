// One member of a share group, as raw requests on one connection to one broker. It tracks its share session's epoch and nothing
// else: nothing is retried, and errors are returned by name.

import { ACKNOWLEDGE_TYPES, type AcknowledgeType } from '../../../src/share-delivery/acknowledgements.ts';
import { type ErrorName, errorName } from '../../../src/wire/errors.ts';
import { until } from '../until.ts';
import { errorOf, first, PlainClient } from './plain-client.ts';
import type { Body } from './raw-client.ts';

/** A single type applies to the whole range. */
export type Acknowledge = readonly [firstOffset: number, lastOffset: number, ...types: AcknowledgeType[]];
export type Acquired = readonly [firstOffset: number, lastOffset: number, deliveryCount: number];

export interface ShareFetchOptions {
  /** The default is partition 0. */
  readonly partitions?: readonly number[];
  /** They apply to the first of `partitions`. */
  readonly acknowledge?: readonly Acknowledge[];
  /** Overrides fields of the request, such as `maxWaitMs`, `maxRecords` or `shareAcquireMode`. */
  readonly fields?: Body;
}

export interface FetchedPartition {
  readonly partition: number;
  readonly error: ErrorName;
  readonly acknowledgeError: ErrorName;
  readonly acquired: readonly Acquired[];
  readonly records: Buffer;
  readonly leaderId: number;
}

export interface ShareFetched {
  readonly error: ErrorName;
  readonly partitions: readonly FetchedPartition[];
  /** The ranges of all partitions. */
  readonly acquired: readonly Acquired[];
  readonly body: Body;
}

export function acknowledgementBatches(acknowledgements: readonly Acknowledge[]): Body[] {
  return acknowledgements.map(([firstOffset, lastOffset, ...types]) => ({
    firstOffset,
    lastOffset,
    acknowledgeTypes: types.map((type) => ACKNOWLEDGE_TYPES.indexOf(type)),
  }));
}

export class ShareClient {
  readonly plain: PlainClient;
  readonly topicId: string;
  readonly #member: { readonly groupId: string; readonly memberId: string };
  readonly #topic: string;
  #sessionEpoch = 0;

  private constructor(plain: PlainClient, groupId: string, memberId: string, topic: string, topicId: string) {
    this.plain = plain;
    this.topicId = topicId;
    this.#member = { groupId, memberId };
    this.#topic = topic;
  }

  /** Connects to the last address in `broker`, or uses a client that has logged in. */
  static async open(
    broker: string | PlainClient,
    { groupId, memberId, topic }: { readonly groupId: string; readonly memberId: string; readonly topic: string },
  ): Promise<ShareClient> {
    const plain = typeof broker === 'string' ? await PlainClient.open(broker) : broker;
    const metadata = await plain.send('Metadata', 12, { topics: [{ name: topic }], allowAutoTopicCreation: false });
    return new ShareClient(plain, groupId, memberId, topic, first(metadata, 'topics')['topicId'] as string);
  }

  /** Closes the connection, which ends the share session. */
  close(): void {
    this.plain.close();
  }

  /** Joins the group and waits for an assignment, by which time the group has state for the topic. */
  async join(): Promise<void> {
    await this.plain.findCoordinator('group', this.#member.groupId);
    let memberEpoch = 0;
    const heartbeat = async () => {
      const body = await this.#heartbeat(memberEpoch);
      if (errorOf(body) === 'NONE') memberEpoch = body['memberEpoch'] as number;
      return body;
    };
    await until(heartbeat, (body) => ((body['assignment'] as Body | null)?.['topicPartitions'] as Body[])?.length > 0);
  }

  /** Leaves the group. The share session stays open. */
  async leave(): Promise<void> {
    await this.#heartbeat(-1);
  }

  /** Waits for records for up to 5 s, unless `fields` sets `maxWaitMs`. */
  async fetch({ partitions = [0], acknowledge = [], fields }: ShareFetchOptions = {}): Promise<ShareFetched> {
    const listed = partitions.map((partitionIndex, index) => ({
      partitionIndex,
      acknowledgementBatches: index === 0 ? acknowledgementBatches(acknowledge) : [],
    }));
    const body = await this.#send('ShareFetch', {
      maxWaitMs: 5000,
      minBytes: 1,
      maxBytes: 50_000_000,
      maxRecords: 500,
      batchSize: 500,
      topics: [{ topicId: this.topicId, partitions: listed }],
      ...fields,
    });
    const fetched = (body['responses'] as Body[]).flatMap((topic) => topic['partitions'] as Body[]).map(partitionOf);
    return { error: errorOf(body), partitions: fetched, acquired: fetched.flatMap(({ acquired }) => acquired), body };
  }

  /** Returns the request's error, or else the partition's. */
  async acknowledge(acknowledgements: readonly Acknowledge[], partitionIndex = 0): Promise<ErrorName> {
    const partitions = [{ partitionIndex, acknowledgementBatches: acknowledgementBatches(acknowledgements) }];
    const body = await this.#send('ShareAcknowledge', {
      isRenewAck: acknowledgements.some((acknowledgement) => acknowledgement.includes('renew')),
      topics: [{ topicId: this.topicId, partitions }],
    });
    return errorOf(errorOf(body) === 'NONE' ? first(body, 'responses', 'partitions') : body);
  }

  /** Closes the share session, which releases the member's records. The next fetch opens a new session. */
  async closeSession(): Promise<ErrorName> {
    const body = await this.#send('ShareAcknowledge', { shareSessionEpoch: -1 });
    this.#sessionEpoch = 0;
    return errorOf(body);
  }

  #heartbeat(memberEpoch: number): Promise<Body> {
    return this.plain.send('ShareGroupHeartbeat', 1, {
      ...this.#member,
      memberEpoch,
      subscribedTopicNames: [this.#topic],
    });
  }

  async #send(api: string, fields: Body): Promise<Body> {
    const body = await this.plain.send(api, 2, { ...this.#member, shareSessionEpoch: this.#sessionEpoch, ...fields });
    if (errorOf(body) === 'NONE') this.#sessionEpoch++;
    return body;
  }
}

function partitionOf(body: Body): FetchedPartition {
  const ranges = body['acquiredRecords'] as { firstOffset: number; lastOffset: number; deliveryCount: number }[];
  return {
    partition: body['partitionIndex'] as number,
    error: errorOf(body),
    acknowledgeError: errorName(body['acknowledgeErrorCode'] as number),
    acquired: ranges.map(({ firstOffset, lastOffset, deliveryCount }) => [firstOffset, lastOffset, deliveryCount]),
    records: body['records'] as Buffer,
    leaderId: (body['currentLeader'] as Body)['leaderId'] as number,
  };
}
