/** Writes one of everything that a broker stores. */
import { deepStrictEqual } from 'node:assert';
import { compressionTypes } from '../../src/wire/records/record-batch.ts';
import { type BatchOptions, buildBatch } from '../../src/wire/records/records.ts';
import type { Body } from '../support/clients/raw-client.ts';
import { eventually } from './cli-process.ts';
import { type ClusterClient, firstIn } from './cluster-client.ts';
import { readLog, resourceTypes } from './stored-state.ts';

export interface Producer {
  readonly transactionalId: string | null;
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** The state that clients keep across a restart of the cluster. */
export interface Sessions {
  /** It has written the sequences 0 and 1 to `orders-2`. */
  readonly idempotent: Producer;
  /** Its open transaction has a record in `payments-0` and an offset of the group `processor`. */
  readonly open: Producer;
  readonly classicMember: { readonly groupId: string; readonly memberId: string; readonly generationId: number };
  readonly consumerMember: { readonly groupId: string; readonly memberId: string; readonly memberEpoch: number };
}

/** The overrides that the workload needs to finish quickly. */
export const WORKLOAD_ARGUMENTS = ['--override', 'log.cleaner.backoff.ms=50'];
const timeoutMs = 30_000;

export class Workload {
  readonly #client: ClusterClient;
  /** The timestamp of the records, by the broker's clock. */
  readonly #nowMs: number;

  constructor(client: ClusterClient, nowMs: number) {
    this.#client = client;
    this.#nowMs = nowMs;
  }

  async writeEverything(): Promise<Sessions> {
    await this.#writeTopics();
    await this.#writeConfigs();
    const idempotent = await this.initProducer(null);
    for (const baseSequence of [0, 1])
      await this.produce('orders', 2, [`once=${baseSequence}`], { ...idempotent, baseSequence });
    const members = await this.#writeGroups();
    return { idempotent, open: await this.#writeTransactions(), ...members };
  }

  async createTopic(name: string, numPartitions: number, configs: Record<string, string> = {}): Promise<void> {
    const entries = Object.entries(configs).map(([key, value]) => ({ name: key, value }));
    const topics = [{ name, numPartitions, replicationFactor: this.#client.brokerCount, configs: entries }];
    await this.#client.send('CreateTopics', 7, { topics, timeoutMs });
  }

  /** Sends one batch of `key=value` records; a key alone is a tombstone. Returns the partition's response. */
  async produce(
    name: string,
    index: number,
    texts: readonly string[],
    { transactionalId = null, version = 12, ...options }: Partial<BatchOptions & Producer & { version: number }> = {},
  ): Promise<Body> {
    const records = buildBatch({
      nowMs: this.#nowMs,
      transactional: transactionalId !== null,
      records: texts.map((text) => {
        const [key, value] = text.split('=');
        const headers = [{ key: 'source', value: Buffer.from('tëst') }];
        return { key: Buffer.from(key!), value: value === undefined ? null : Buffer.from(value), headers };
      }),
      ...options,
    });
    const request = {
      transactionalId,
      acks: -1,
      timeoutMs,
      topicData: [{ name, partitionData: [{ index, records }] }],
    };
    return firstIn(await this.#client.send('Produce', version, request), 'responses', 'partitionResponses');
  }

  async initProducer(transactionalId: string | null): Promise<Producer> {
    if (transactionalId !== null) await this.#client.send('FindCoordinator', 3, { key: transactionalId, keyType: 1 });
    const response = await this.#client.send('InitProducerId', 4, { transactionalId, transactionTimeoutMs: 900_000 });
    return {
      transactionalId,
      producerId: response['producerId'] as number,
      producerEpoch: response['producerEpoch'] as number,
    };
  }

  async commitOffset(
    member: { groupId: string; memberId: string },
    epoch: number,
    committedOffset: number,
  ): Promise<void> {
    const partitions = [0, 1].map((partitionIndex) => ({
      partitionIndex,
      committedOffset,
      committedLeaderEpoch: 0,
      committedMetadata: `by ${member.groupId}`,
    }));
    const { groupId, memberId } = member;
    const topics = [{ name: 'orders', partitions }];
    await this.#client.send('OffsetCommit', 9, { groupId, memberId, generationIdOrMemberEpoch: epoch, topics });
  }

  async #writeTopics(): Promise<void> {
    const client = this.#client;
    await this.createTopic('orders', 2, { 'retention.ms': '86400000', 'max.message.bytes': '500000' });
    await client.send('CreatePartitions', 3, { topics: [{ name: 'orders', count: 3, assignments: null }], timeoutMs });
    for (const partition of [0, 1]) await this.produce('orders', partition, [`a=${partition}`, 'b=', 'c=größe']);

    await this.createTopic('codecs', 1);
    for (const compressionType of compressionTypes) {
      await this.produce('codecs', 0, [`first=${compressionType}`, `second=${'ab'.repeat(20)}`], { compressionType });
    }

    // The log start offset ends up in the middle of a segment.
    await this.createTopic('trimmed', 1);
    for (const text of ['a=deleted', 'b=deleted', 'c=kept']) await this.produce('trimmed', 0, [text]);
    const partitions = [{ partitionIndex: 0, offset: 2 }];
    await client.send('DeleteRecords', 2, { topics: [{ name: 'trimmed', partitions }], timeoutMs });

    await this.createTopic('deleted', 1);
    await this.produce('deleted', 0, ['a=deleted']);
    await client.send('DeleteTopics', 5, { topicNames: ['deleted'], timeoutMs });

    // The last record rolls the segment. Its key is new, so a later compaction finds nothing more to remove.
    await this.createTopic('compacted', 1, { 'cleanup.policy': 'compact', 'segment.ms': '3600000' });
    await this.produce('compacted', 0, ['a=old', 'b=old', 'c=kept'], { nowMs: this.#nowMs - 7_200_000 });
    await this.produce('compacted', 0, ['a=new', 'b'], { nowMs: this.#nowMs - 7_200_000 });
    await this.produce('compacted', 0, ['d=active']);
    await eventually(async () => {
      const records = (await readLog(client, 'compacted', 0)).flatMap((line) => /: (\S+)/.exec(line)?.[1] ?? []);
      deepStrictEqual(records, ['c=kept', 'a=new', 'b=null', 'd=active']);
    });
  }

  async #writeConfigs(): Promise<void> {
    const client = this.#client;
    for (const [type, resourceName, name, value] of [
      ['topic', 'codecs', 'retention.bytes', '9007199254740993'],
      ['broker', '', 'log.retention.ms', '172800000'],
      ['broker', '1', 'log.cleaner.min.cleanable.ratio', '0.25'],
      ['group', 'modern', 'consumer.session.timeout.ms', '60000'],
      ['clientMetrics', 'producers', 'metrics', 'org.apache.kafka.producer.'],
    ] as const) {
      const resources = [
        { resourceType: resourceTypes[type], resourceName, configs: [{ name, configOperation: 0, value }] },
      ];
      await client.send('IncrementalAlterConfigs', 1, { resources }, 1);
    }
    const quota = (key: string, value: number, entity: Record<string, string | null>) => ({
      entity: Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName })),
      ops: [{ key, value, remove: false }],
    });
    const entries = [
      quota('producer_byte_rate', 1_000_000, { 'client-id': 'shop' }),
      quota('request_percentage', 12.5, { user: 'alice', 'client-id': null }),
      quota('connection_creation_rate', 50, { ip: '192.0.2.1' }),
    ];
    await client.send('AlterClientQuotas', 1, { entries });
    const upsertions = [
      { name: 'alice', mechanism: 1, iterations: 4096, salt: Buffer.from('salt'), saltedPassword: Buffer.alloc(32, 1) },
      { name: 'bob', mechanism: 2, iterations: 8192, salt: Buffer.from('pepper'), saltedPassword: Buffer.alloc(64, 2) },
    ];
    await client.send('AlterUserScramCredentials', 0, { upsertions });
  }

  async #writeGroups(): Promise<Pick<Sessions, 'classicMember' | 'consumerMember'>> {
    const client = this.#client;
    await client.send('FindCoordinator', 3, { key: 'standalone' });
    await this.commitOffset({ groupId: 'standalone', memberId: '' }, -1, 1);

    const joined = await client.send('JoinGroup', 3, {
      groupId: 'classic',
      sessionTimeoutMs: 1_800_000,
      rebalanceTimeoutMs: timeoutMs,
      protocolType: 'workers',
      protocols: [{ name: 'simple', metadata: Buffer.from('subscription') }],
    });
    const classicMember = {
      groupId: 'classic',
      memberId: String(joined['memberId']),
      generationId: joined['generationId'] as number,
    };
    const assignments = [{ memberId: classicMember.memberId, assignment: Buffer.from('assignment') }];
    await client.send('SyncGroup', 3, { ...classicMember, assignments });
    await this.commitOffset(classicMember, classicMember.generationId, 2);

    const member = { groupId: 'modern', memberId: 'modern-member' };
    const { memberEpoch } = await client.send('ConsumerGroupHeartbeat', 1, {
      ...member,
      memberEpoch: 0,
      rebalanceTimeoutMs: timeoutMs,
      subscribedTopicNames: ['orders'],
      topicPartitions: [],
    });
    await this.commitOffset(member, memberEpoch as number, 3);
    return { classicMember, consumerMember: { ...member, memberEpoch: memberEpoch as number } };
  }

  /** Returns the producer whose transaction stays open. */
  async #writeTransactions(): Promise<Producer> {
    const client = this.#client;
    await this.createTopic('payments', 2);
    const write = async (producer: Producer, partitions: number[], version: number): Promise<void> => {
      const text = `${producer.transactionalId}=1`;
      for (const index of partitions)
        await this.produce('payments', index, [text], { ...producer, baseSequence: 0, version });
    };
    const commitOffset = (producer: Producer, committedOffset: number): Promise<Body> => {
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
      return client.send('TxnOffsetCommit', 5, { ...producer, groupId: 'processor', topics });
    };

    const committed = await this.initProducer('committed');
    await write(committed, [0, 1], 12);
    await commitOffset(committed, 1);
    await client.send('EndTxn', 5, { ...committed, committed: true });

    // This producer uses the protocol from before KIP-890, in which the client adds the partitions.
    const aborted = await this.initProducer('aborted');
    await client.send('AddPartitionsToTxn', 3, {
      v3AndBelowTransactionalId: aborted.transactionalId,
      v3AndBelowProducerId: aborted.producerId,
      v3AndBelowProducerEpoch: aborted.producerEpoch,
      v3AndBelowTopics: [{ name: 'payments', partitions: [0, 1] }],
    });
    await write(aborted, [0, 1], 9);
    await client.send('EndTxn', 3, { ...aborted, committed: false });

    const open = await this.initProducer('open');
    await write(open, [0], 12);
    await commitOffset(open, 2);
    return open;
  }
}
