/**
 * The members of share groups. They accept, release, reject and renew records, stall until their locks expire, and
 * either leave or vanish. They report what they receive to share-watch.ts.
 */
import { ACKNOWLEDGE_TYPES, type AcknowledgeType } from '../../src/share-delivery/acknowledgements.ts';
import { CLOSE_EPOCH, OPEN_EPOCH } from '../../src/share-delivery/share-sessions.ts';
import { type ErrorName, errorName } from '../../src/wire/errors.ts';
import * as header from '../../src/wire/records/record-batch.ts';
import { batches, readRecords } from '../../src/wire/records/records.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../src/wire/schema/incremental-alter-configs.ts';
import { shareAcknowledgeRequest, shareAcknowledgeResponse } from '../../src/wire/schema/share-acknowledge.ts';
import { type ShareFetchResponse, shareFetchRequest, shareFetchResponse } from '../../src/wire/schema/share-fetch.ts';
import {
  shareGroupHeartbeatRequest,
  shareGroupHeartbeatResponse,
} from '../../src/wire/schema/share-group-heartbeat.ts';
import { type Address, Client, type ClientOptions, isRetriable, PARTITION_COUNT, TOPIC } from './client.ts';
import type { MembersOptions } from './group-members.ts';
import {
  DELIVERY_COUNT_LIMIT,
  LOCK_DURATION_MS,
  type Lock,
  type RoundTrip,
  SHARE_GROUPS,
  type ShareGroup,
  type ShareWatch,
} from './share-watch.ts';

const HEARTBEAT_INTERVAL_MS = 500;

/** Snapshots and pruning are frequent, so that most loads of `__share_group_state` start from a pruned log. */
export const SHARE_SETTINGS = `
  group.share.min.session.timeout.ms=1000
  group.share.session.timeout.ms=4000
  group.share.min.heartbeat.interval.ms=100
  group.share.heartbeat.interval.ms=${HEARTBEAT_INTERVAL_MS}
  group.share.min.record.lock.duration.ms=1000
  group.share.record.lock.duration.ms=${LOCK_DURATION_MS}
  group.share.delivery.count.limit=${DELIVERY_COUNT_LIMIT}
  group.share.partition.max.record.locks=100
  share.coordinator.state.topic.num.partitions=1
  share.coordinator.write.timeout.ms=1000
  share.coordinator.snapshot.update.records.per.snapshot=10
  share.coordinator.cold.partition.snapshot.interval.ms=2000
  share.coordinator.state.topic.prune.interval.ms=1000`;

const GROUP_RESOURCE = 32;
const JOIN_EPOCH = 0;
const LEAVE_EPOCH = -1;
const MAX_WAIT_MS = 400;
/** Members never accept a record whose offset is a multiple of this, so it reaches the delivery limit. */
const POISON_INTERVAL = 47;
const PARTITIONS = Array.from({ length: PARTITION_COUNT }, (_, partition) => partition);
const FENCES: readonly ErrorName[] = ['UNKNOWN_MEMBER_ID', 'FENCED_MEMBER_EPOCH'];
const SESSION_ERRORS: readonly ErrorName[] = ['SHARE_SESSION_NOT_FOUND', 'INVALID_SHARE_SESSION_EPOCH'];

export async function configureShareGroups(options: ClientOptions): Promise<void> {
  const client = new Client(options);
  const resources = SHARE_GROUPS.map((group) => ({
    resourceType: GROUP_RESOURCE,
    resourceName: group,
    configs: [
      { name: 'share.auto.offset.reset', configOperation: 0, value: 'earliest' },
      { name: 'share.isolation.level', configOperation: 0, value: group },
    ],
  }));
  for (;;) {
    const response = await client.ask(
      client.anyBroker(),
      { request: incrementalAlterConfigsRequest, response: incrementalAlterConfigsResponse },
      { body: { resources, validateOnly: false } },
    );
    if (response?.responses.every(({ errorCode }) => errorName(errorCode) === 'NONE')) return client.close();
    await client.pause();
  }
}

export interface ShareMembersOptions extends MembersOptions {
  readonly group: ShareGroup;
  readonly watch: ShareWatch;
}

/** Runs one member after the other, each with a new member id. */
export async function runShareMembers(options: ClientOptions, members: ShareMembersOptions): Promise<void> {
  for (let count = 0; !members.stopped(); count++) {
    const client = new Client(options);
    await new ShareMember(client, `${options.host}-${count}`, members).run();
    client.close();
    await client.think(options.random.nextInt(1000));
  }
}

interface Session {
  readonly address: Address;
  epoch: number;
  /** The records that the member has received and not yet acknowledged. */
  locks: Lock[];
  /** Set after a request got no response. The broker may still handle that request and release records because of it. */
  isInDoubt: boolean;
}

interface Acknowledgement {
  readonly lock: Lock;
  readonly type: AcknowledgeType;
}

type FetchedPartition = ShareFetchResponse['responses'][number]['partitions'][number];

/** What ShareFetch and ShareAcknowledge responses have in common. */
interface Outcome {
  readonly errorCode: number;
  readonly acknowledged: readonly { readonly partitionIndex: number; readonly errorCode: number }[];
  readonly fetched: readonly FetchedPartition[];
}

class ShareMember {
  readonly #client: Client;
  readonly #memberId: string;
  readonly #options: ShareMembersOptions;
  /** Keyed by the broker's host. */
  readonly #sessions = new Map<string, Session>();
  #memberEpoch = JOIN_EPOCH;
  #mustSubscribe = true;
  #nextHeartbeatMs = 0;
  #topicId = '';
  #assigned: readonly number[] = [];

  constructor(client: Client, memberId: string, options: ShareMembersOptions) {
    this.#client = client;
    this.#memberId = memberId;
    this.#options = options;
  }

  async run(): Promise<void> {
    const { random, time } = this.#client.options;
    const { isOver, stopped } = this.#options;
    while (!stopped()) {
      if (time.nowMs >= this.#nextHeartbeatMs) await this.#heartbeat();
      if (this.#assigned.length === 0) await this.#client.pause();
      else await this.#poll();
      if (isOver()) continue;
      if (random.oneIn(60)) return;
      if (random.oneIn(60)) return this.#leave();
      await this.#client.think(random.nextInt(random.oneIn(20) ? 2 * LOCK_DURATION_MS : 400));
    }
  }

  /** Makes one attempt, so that the member keeps fetching while its coordinator is unavailable. */
  async #heartbeat(): Promise<void> {
    const client = this.#client;
    const { group } = this.#options;
    const response = await client.ask(
      await client.coordinatorOf('group', group),
      { request: shareGroupHeartbeatRequest, response: shareGroupHeartbeatResponse },
      {
        body: {
          groupId: group,
          memberId: this.#memberId,
          memberEpoch: this.#memberEpoch,
          subscribedTopicNames: this.#mustSubscribe ? [TOPIC] : null,
        },
      },
    );
    this.#nextHeartbeatMs = client.options.time.nowMs + HEARTBEAT_INTERVAL_MS;
    const error = response === null ? null : errorName(response.errorCode);
    this.#mustSubscribe = error !== 'NONE';
    if (response !== null && error === 'NONE') {
      this.#memberEpoch = response.memberEpoch;
      if (response.assignment === null) return;
      const [topic] = response.assignment.topicPartitions;
      this.#topicId = topic?.topicId ?? this.#topicId;
      this.#assigned = topic?.partitions ?? [];
    } else if (error !== null && FENCES.includes(error)) {
      this.#memberEpoch = JOIN_EPOCH;
      this.#assigned = [];
    } else {
      if (error !== null) this.#expectRetriable('ShareGroupHeartbeat', error);
      client.forgetCoordinator('group', group);
    }
  }

  async #leave(): Promise<void> {
    for (const session of this.#sessions.values()) {
      if (session.epoch === OPEN_EPOCH) continue;
      session.epoch = CLOSE_EPOCH;
      await this.#acknowledge(session, this.#decide(session));
    }
    this.#memberEpoch = LEAVE_EPOCH;
    await this.#heartbeat();
  }

  async #poll(): Promise<void> {
    const client = this.#client;
    const { random } = client.options;
    const hosts = new Map<number, Address>();
    for (const partition of this.#assigned) hosts.set(partition, (await client.leaderOf(TOPIC, partition)).address);
    const address = random.pick([...hosts.values()]);
    const session = this.#sessions.get(address.host) ?? { address, epoch: OPEN_EPOCH, locks: [], isInDoubt: false };
    this.#sessions.set(address.host, session);
    if (session.locks.length > 0 && random.oneIn(8)) {
      const renewals = session.locks.map((lock) => ({ lock, type: 'renew' as const }));
      return this.#acknowledge(session, renewals);
    }
    const acknowledgements = this.#decide(session);
    if (acknowledgements.length > 0 && random.oneIn(4)) return this.#acknowledge(session, acknowledgements);
    const led = this.#assigned.filter((partition) => hosts.get(partition)!.host === address.host);
    return this.#fetch(session, led, acknowledgements);
  }

  /** Leaves some records unacknowledged, so that the completed ones are not contiguous. */
  #decide({ locks }: Session): Acknowledgement[] {
    const { random } = this.#client.options;
    const typeOf = ({ value, offset }: Lock): AcknowledgeType => {
      if (value === null) return 'gap';
      if (offset % POISON_INTERVAL === 0 || random.oneIn(12)) return 'release';
      return random.oneIn(20) ? 'reject' : 'accept';
    };
    return locks.filter(() => !random.oneIn(8)).map((lock) => ({ lock, type: typeOf(lock) }));
  }

  #fetch(session: Session, led: readonly number[], acknowledgements: readonly Acknowledgement[]): Promise<void> {
    const { random } = this.#client.options;
    const topicId = this.#topicId;
    return this.#exchange(session, acknowledgements, async () => {
      const response = await this.#client.ask(
        session.address,
        { request: shareFetchRequest, response: shareFetchResponse },
        {
          body: {
            ...this.#requestOf(session, led, acknowledgements),
            maxWaitMs: MAX_WAIT_MS,
            minBytes: 1,
            maxRecords: 1 + random.nextInt(40),
            batchSize: 1 + random.nextInt(20),
            shareAcquireMode: random.nextInt(2),
            forgottenTopicsData: [{ topicId, partitions: PARTITIONS.filter((partition) => !led.includes(partition)) }],
          },
        },
      );
      if (response === null) return null;
      const fetched = response.responses.flatMap(({ partitions }) => partitions);
      const acknowledged = fetched.map((result) => ({ ...result, errorCode: result.acknowledgeErrorCode }));
      return { errorCode: response.errorCode, acknowledged, fetched };
    });
  }

  #acknowledge(session: Session, acknowledgements: readonly Acknowledgement[]): Promise<void> {
    return this.#exchange(session, acknowledgements, async () => {
      const response = await this.#client.ask(
        session.address,
        { request: shareAcknowledgeRequest, response: shareAcknowledgeResponse },
        { body: this.#requestOf(session, [], acknowledgements) },
      );
      if (response === null) return null;
      const acknowledged = response.responses.flatMap(({ partitions }) => partitions);
      return { errorCode: response.errorCode, acknowledged, fetched: [] };
    });
  }

  #requestOf(session: Session, fetched: readonly number[], acknowledgements: readonly Acknowledgement[]) {
    const sorted = acknowledgements.toSorted((one, other) => one.lock.offset - other.lock.offset);
    const byPartition = Map.groupBy(sorted, ({ lock }) => lock.partition);
    const partitions = [...new Set([...fetched, ...byPartition.keys()])].map((partitionIndex) => ({
      partitionIndex,
      acknowledgementBatches: (byPartition.get(partitionIndex) ?? []).map(({ lock: { offset }, type }) => ({
        firstOffset: offset,
        lastOffset: offset,
        acknowledgeTypes: [ACKNOWLEDGE_TYPES.indexOf(type)],
      })),
    }));
    return {
      groupId: this.#options.group,
      memberId: this.#memberId,
      shareSessionEpoch: session.epoch,
      isRenewAck: acknowledgements.some(({ type }) => type === 'renew'),
      topics: [{ topicId: this.#topicId, partitions }],
    };
  }

  /** Sends one request of the session, and reports what its outcome proves. */
  async #exchange(
    session: Session,
    acknowledgements: readonly Acknowledgement[],
    send: () => Promise<Outcome | null>,
  ): Promise<void> {
    const { watch } = this.#options;
    const { time } = this.#client.options;
    const sentMs = time.nowMs;
    const terms = PARTITIONS.map((partition) => watch.termOf(session.address, partition));
    const outcome = await send();
    const trips = terms.map((termWhenSent, partition): RoundTrip => {
      const termWhenReceived = watch.termOf(session.address, partition);
      return { sentMs, receivedMs: time.nowMs, termWhenSent, termWhenReceived };
    });
    if (outcome === null) {
      for (const { lock, type } of acknowledgements) if (completes(type)) watch.completed(lock, null);
      session.isInDoubt = true;
      return this.#reset(session);
    }
    const error = errorName(outcome.errorCode);
    if (error !== 'NONE') {
      if (!SESSION_ERRORS.includes(error)) this.#expectRetriable('a share session', error);
      return this.#reset(session);
    }
    session.epoch++;
    if (!session.isInDoubt) for (const lock of session.locks) watch.sessionWasOpen(lock, sentMs);
    for (const acknowledgement of acknowledgements) {
      const { partition } = acknowledgement.lock;
      const result = outcome.acknowledged.find(({ partitionIndex }) => partitionIndex === partition)!;
      this.#acknowledged(session, acknowledgement, errorName(result.errorCode), trips[partition]!);
    }
    for (const result of outcome.fetched) await this.#receive(session, result, trips[result.partitionIndex]!);
  }

  #acknowledged(session: Session, { lock, type }: Acknowledgement, error: ErrorName, trip: RoundTrip): void {
    const { watch } = this.#options;
    if (type === 'renew' && error === 'NONE') {
      watch.renewed(lock, trip);
      return;
    }
    session.locks.splice(session.locks.indexOf(lock), 1);
    // These errors mean that the lock was lost. After any other error, the write may still have been committed.
    if (error === 'INVALID_RECORD_STATE' || error === 'INVALID_REQUEST') return;
    if (error !== 'NONE') this.#expectRetriable('an acknowledgement', error);
    if (completes(type)) watch.completed(lock, error === 'NONE' ? trip : null);
  }

  async #receive(session: Session, result: FetchedPartition, fetch: RoundTrip): Promise<void> {
    const { group, watch } = this.#options;
    const { partitionIndex: partition, acquiredRecords } = result;
    const error = errorName(result.errorCode);
    if (error !== 'NONE') {
      this.#expectRetriable('ShareFetch', error);
      this.#client.forgetLeader(TOPIC, partition);
      return this.#client.pause();
    }
    const values = valuesOf(result.records ?? Buffer.alloc(0));
    const memberId = this.#memberId;
    for (const { firstOffset, lastOffset, deliveryCount } of acquiredRecords) {
      for (let offset = firstOffset; offset <= lastOffset; offset++) {
        const value = values.get(offset) ?? null;
        session.locks = session.locks.filter((lock) => lock.partition !== partition || lock.offset !== offset);
        session.locks.push(watch.delivered({ group, partition, offset, memberId, deliveryCount, value, fetch }));
      }
    }
  }

  #reset(session: Session): Promise<void> {
    session.epoch = OPEN_EPOCH;
    session.locks = [];
    for (const partition of PARTITIONS) this.#client.forgetLeader(TOPIC, partition);
    return this.#client.pause();
  }

  #expectRetriable(what: string, error: ErrorName): void {
    if (!isRetriable(error)) this.#client.options.history.violated(`${what} of ${this.#memberId} failed with ${error}`);
  }
}

function completes(type: AcknowledgeType): boolean {
  return type === 'accept' || type === 'reject';
}

/** Returns the values by offset, without the transaction markers. */
function valuesOf(records: Buffer): Map<number, string> {
  const values = new Map<number, string>();
  for (const { position, sizeInBytes } of batches(records)) {
    const batch = records.subarray(position, position + sizeInBytes);
    if (header.isControl(header.attributes(batch, 0))) continue;
    for (const { offset, value } of readRecords(batch)) values.set(offset, String(value));
  }
  return values;
}
