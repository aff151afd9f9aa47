/**
 * Starts whole nodes on directories that Apache Kafka wrote. Their responses must match those that Apache Kafka gave before it was stopped.
 * test/unit/log/golden-datadir.test.ts checks only the logs, in more detail.
 */
import { afterEach, describe, expect, test } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';
import type { MemoryFileSystem } from '../../../src/io/memory-file-system.ts';
import { Node } from '../../../src/node/node.ts';
import { systemPlatform } from '../../../src/node/platform.ts';
import { errorName } from '../../../src/wire/errors.ts';
import { readEndTransactionMarker } from '../../../src/wire/records/control-batch.ts';
import * as header from '../../../src/wire/records/record-batch.ts';
import { batches, readRecords } from '../../../src/wire/records/records.ts';
import type { DescribeClientQuotasResponse } from '../../../src/wire/schema/describe-client-quotas.ts';
import type { DescribeConfigsResponse } from '../../../src/wire/schema/describe-configs.ts';
import type { DescribeProducersResponse } from '../../../src/wire/schema/describe-producers.ts';
import type { DescribeTransactionsResponse } from '../../../src/wire/schema/describe-transactions.ts';
import type { FetchResponse } from '../../../src/wire/schema/fetch.ts';
import type { ListOffsetsResponse } from '../../../src/wire/schema/list-offsets.ts';
import type { MetadataResponse } from '../../../src/wire/schema/metadata.ts';
import type { OffsetFetchResponse } from '../../../src/wire/schema/offset-fetch.ts';
import { type Ask, connectTo, stopNodes } from '../../support/clusters/jbod-node.ts';
import {
  dataDirectoryNames,
  type ExpectedPartition,
  lastMetadataMs,
  readExpectedDirectory,
  readServerProperties,
  unpackDataDirectory,
} from '../../support/disks/data-directory.ts';

const PRODUCER_ID_EXPIRATION_MS = 86_400_000;
const READ_UNCOMMITTED = 0;
const READ_COMMITTED = 1;
const RESOURCE_TYPES: Record<string, number> = { TOPIC: 2, BROKER: 4, CLIENT_METRICS: 16, GROUP: 32 };
// Sources of configs.
const TOPIC_CONFIG = 1;
const STATIC_BROKER_CONFIG = 4;
const DEFAULT_CONFIG = 5;

afterEach(stopNodes);

/** Uses Apache Kafka's settings, except for its ports and those that Ottla would refuse. */
async function start(name: string, fileSystem: MemoryFileSystem, nowMs: number): Promise<Ask> {
  const settings = readServerProperties(name)
    .split('\n')
    .filter((line) => !/^(authorizer|super\.users|sasl|listener|advertised|delegation)/.test(line));
  const startMs = systemPlatform.clock.nowMs();
  const node = await Node.start({
    config: loadNodeConfig({
      file: settings.join('\n'),
      overrides: new Map([
        ['log.dirs', '/data'],
        ['listeners', 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0'],
        // Compaction would be valid, but would change the data to compare.
        ['log.cleaner.enable', 'false'],
      ]),
    }),
    ...{ ephemeral: true, format: false, topics: [], logger: silentLogger, fileSystem },
    // The clock resumes where Apache Kafka was stopped, because producers and transactions expire.
    platform: {
      ...systemPlatform,
      clock: {
        nowMs: () => nowMs + systemPlatform.clock.nowMs() - startMs,
        monotonicMs: () => systemPlatform.clock.monotonicMs(),
      },
    },
  });
  return await connectTo(node);
}

const base64 = (bytes: Buffer | null) => (bytes === null ? null : bytes.toString('base64'));

/** Reads batch by batch as a consumer does, and skips the aborted transactions that the response lists. */
async function consume(ask: Ask, { topic, partition, logStartOffset }: ExpectedPartition, isolationLevel: number) {
  const records: object[] = [];
  for (let offset = logStartOffset; ;) {
    const answer = await ask<FetchResponse>('Fetch', 12, {
      ...{ replicaId: -1, maxWaitMs: 0, minBytes: 0, maxBytes: 50_000_000, isolationLevel, sessionId: 0 },
      ...{ sessionEpoch: -1, forgottenTopicsData: [], rackId: '' },
      topics: [{ topic, partitions: [{ partition, fetchOffset: offset, partitionMaxBytes: 1_000_000 }] }],
    });
    const found = answer.responses[0]!.partitions[0]!;
    expect(errorName(found.errorCode)).toBe('NONE');
    const bytes = found.records ?? Buffer.alloc(0);
    const { highWatermark, lastStableOffset } = found;
    if (bytes.length === 0) return { records, highWatermark, lastStableOffset, logStartOffset: found.logStartOffset };
    const aborted = [...(found.abortedTransactions ?? [])].sort((a, b) => a.firstOffset - b.firstOffset);
    const producers = new Set<number>();
    for (const { position, sizeInBytes } of batches(bytes)) {
      const batch = bytes.subarray(position, position + sizeInBytes);
      const from = offset;
      offset = header.nextOffset(batch, 0);
      while (aborted.length > 0 && aborted[0]!.firstOffset < offset) producers.add(aborted.shift()!.producerId);
      const attributes = header.attributes(batch, 0);
      const read = readRecords(batch);
      if (header.isControl(attributes)) {
        const isAbort = read[0] !== undefined && readEndTransactionMarker(read[0])?.type === 'abort';
        if (isAbort) producers.delete(header.producerId(batch, 0));
        continue;
      }
      if (header.isTransactional(attributes) && producers.has(header.producerId(batch, 0))) continue;
      const leaderEpoch = header.partitionLeaderEpoch(batch, 0);
      for (const { offset: each, timestamp, key, value, headers } of read) {
        if (each < from) continue;
        records.push({
          ...{ offset: each, timestamp, key: base64(key), value: base64(value) },
          ...(header.isLogAppendTime(attributes) ? { timestampType: 'LogAppendTime' } : {}),
          ...(headers.length === 0 ? {} : { headers: headers.map((one) => [one.key, base64(one.value)]) }),
          ...(leaderEpoch === 0 ? {} : { leaderEpoch }),
        });
      }
    }
  }
}

async function offsetFor(ask: Ask, { topic, partition }: ExpectedPartition, timestamp: number) {
  const answer = await ask<ListOffsetsResponse>('ListOffsets', 9, {
    ...{ replicaId: -1, isolationLevel: READ_UNCOMMITTED },
    topics: [{ name: topic, partitions: [{ partitionIndex: partition, timestamp }] }],
  });
  const { errorCode, offset, timestamp: found } = answer.topics[0]!.partitions[0]!;
  expect(errorName(errorCode)).toBe('NONE');
  return offset < 0 ? null : { offset, timestamp: found };
}

describe.each(dataDirectoryNames())("a node on Apache Kafka's %s directory", (name) => {
  test('returns the same responses as Apache Kafka', async () => {
    const expected = readExpectedDirectory(name);
    const fileSystem = unpackDataDirectory(name, '/data');
    const nowMs = lastMetadataMs(fileSystem, '/data');
    const ask = await start(name, fileSystem, nowMs);

    const metadata = await ask<MetadataResponse>('Metadata', 12, { topics: null });
    const topics = metadata.topics.map((topic) => ({
      ...{ name: topic.name, id: topic.topicId, internal: topic.isInternal, partitions: topic.partitions.length },
    }));
    const byName = (a: { name: string | null }, b: { name: string | null }) => (a.name! < b.name! ? -1 : 1);
    expect(topics.sort(byName)).toEqual(expected.topics.map(({ configs: _, ...topic }) => topic).sort(byName));
    expect(metadata.clusterId).toBe(expected.clusterId);

    const dynamicConfigs = [
      ...expected.topics.map(({ name: topic, configs }) => ({ type: 'TOPIC', name: topic, configs })),
      ...expected.configs.map(({ type, name: resource, dynamic }) => ({
        ...{ type, name: resource },
        configs: Object.fromEntries(Object.entries(dynamic).map(([key, { value }]) => [key, value])),
      })),
    ];
    const { results } = await ask<DescribeConfigsResponse>('DescribeConfigs', 4, {
      resources: dynamicConfigs.map(({ type, name: resource }) => ({
        ...{ resourceType: RESOURCE_TYPES[type], resourceName: resource, configurationKeys: null },
      })),
    });
    const described = results.map(({ resourceType, configs }) => {
      // A topic also inherits the dynamic broker configs.
      const own = configs.filter(({ configSource: source }) =>
        resourceType === RESOURCE_TYPES['TOPIC']
          ? source === TOPIC_CONFIG
          : source < STATIC_BROKER_CONFIG || source > DEFAULT_CONFIG,
      );
      return Object.fromEntries(own.map(({ name: key, value }) => [key, value]));
    });
    expect(described).toEqual(dynamicConfigs.map(({ configs }) => configs));

    for (const partition of expected.partitions) {
      const what = `${partition.topic}-${partition.partition}`;
      const { logStartOffset, highWatermark, lastStableOffset } = partition;
      const all = await consume(ask, partition, READ_UNCOMMITTED);
      expect(all, what).toEqual({ logStartOffset, highWatermark, lastStableOffset, records: partition.records });
      const committed = await consume(ask, partition, READ_COMMITTED);
      const offsets = partition.readCommitted;
      expect(committed.records, `${what}, read_committed`).toEqual(
        offsets === 'same' ? partition.records : partition.records.filter(({ offset }) => offsets.includes(offset)),
      );
      for (const { ask: timestamp, offset, timestamp: found } of partition.offsetsForTimes ?? []) {
        const wanted = offset === null || offset < 0 ? null : { offset, timestamp: found };
        expect(await offsetFor(ask, partition, timestamp), `${what} at ${timestamp}`).toEqual(wanted);
      }
      const max = partition.maxTimestamp;
      const wanted = max === null || max.offset < 0 ? null : { offset: max.offset, timestamp: max.timestamp };
      expect(await offsetFor(ask, partition, -3), `${what}, the largest timestamp`).toEqual(wanted);

      const { topics: producing } = await ask<DescribeProducersResponse>('DescribeProducers', 0, {
        topics: [{ name: partition.topic, partitionIndexes: [partition.partition] }],
      });
      const known = expected.producers.filter(
        (producer) =>
          producer.topic === partition.topic &&
          producer.partition === partition.partition &&
          // Producers that have been idle for too long expire at startup.
          (producer.currentTransactionStartOffset !== null ||
            nowMs - producer.lastTimestamp < PRODUCER_ID_EXPIRATION_MS),
      );
      const ids = (producers: readonly { producerId: number }[]) =>
        producers.map(({ producerId }) => producerId).sort();
      expect(ids(producing[0]!.partitions[0]!.activeProducers), `${what}, producers`).toEqual(ids(known));
      for (const producer of producing[0]!.partitions[0]!.activeProducers) {
        const row = known.find(({ producerId }) => producerId === producer.producerId)!;
        expect(producer).toMatchObject({
          ...{ producerEpoch: row.producerEpoch, lastSequence: row.lastSequence, lastTimestamp: row.lastTimestamp },
          ...{ coordinatorEpoch: row.coordinatorEpoch ?? -1 },
          currentTxnStartOffset: row.currentTransactionStartOffset ?? -1,
        });
      }
    }

    for (const { group, type, offsets } of expected.groups) {
      if (type === 'Share') continue;
      const answer = await ask<OffsetFetchResponse>('OffsetFetch', 9, { groups: [{ groupId: group, topics: null }] });
      const [found] = answer.groups;
      expect([group, errorName(found!.errorCode)]).toEqual([group, 'NONE']);
      const committed = found!.topics.flatMap((topic) =>
        topic.partitions.map((each) => ({
          ...{ topic: topic.name, partition: each.partitionIndex, offset: each.committedOffset },
          leaderEpoch: each.committedLeaderEpoch < 0 ? null : each.committedLeaderEpoch,
          metadata: each.metadata,
        })),
      );
      const inOrder = (rows: readonly { topic: string; partition: number }[]) =>
        [...rows].sort((a, b) => (a.topic < b.topic ? -1 : a.topic > b.topic ? 1 : a.partition - b.partition));
      expect(inOrder(committed), group).toEqual(inOrder(offsets));
    }

    const transactionalIds = expected.transactions.map(({ transactionalId }) => transactionalId);
    const { transactionStates } = await ask<DescribeTransactionsResponse>('DescribeTransactions', 0, {
      transactionalIds,
    });
    expect(
      transactionStates.map((state) => ({
        ...{ transactionalId: state.transactionalId, producerId: state.producerId, state: state.transactionState },
        ...{ producerEpoch: state.producerEpoch, timeoutMs: state.transactionTimeoutMs },
        partitions: state.topics
          .flatMap(({ topic, partitions }) => partitions.map((each) => `${topic}-${each}`))
          .sort(),
      })),
    ).toEqual(
      expected.transactions.map(({ partitions, ...rest }) => ({
        ...rest,
        partitions: partitions.slice(1, -1).split(', ').filter(Boolean).sort(),
      })),
    );

    const quotas = await ask<DescribeClientQuotasResponse>('DescribeClientQuotas', 1, {
      components: [],
      strict: false,
    });
    const entries = (quotas.entries ?? []).map(({ entity, values }) => ({
      entity: Object.fromEntries(entity.map(({ entityType, entityName }) => [entityType, entityName])),
      quotas: Object.fromEntries(values.map(({ key, value }) => [key, value])),
    }));
    expect(entries).toHaveLength(expected.clientQuotas.length);
    expect(entries).toEqual(expect.arrayContaining(expected.clientQuotas as object[]));
  });
});
