// Tests the built compaction thread on a real disk, while the broker serves requests, stops, or deletes the topic.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, test } from 'vitest';
import { batches, buildBatch, readRecords } from '../../src/wire/records/records.ts';
import { type Body, RawConnection } from '../support/clients/raw-client.ts';
import { type RunningBroker, startOttla } from '../support/clusters/brokers.ts';
import { until } from '../support/until.ts';

const KEYS = 50;
const VALUE_SIZE = 2000;
const WAIT_MS = 60_000;

let broker: RunningBroker | null = null;

afterEach(async () => {
  await broker?.remove();
  broker = null;
});

class Client {
  readonly #connection: RawConnection;

  constructor(connection: RawConnection) {
    this.#connection = connection;
  }

  static async open({ port }: RunningBroker): Promise<Client> {
    return new Client(await RawConnection.open({ host: '127.0.0.1', port }));
  }

  async ask(api: string, version: number, body: Body): Promise<Body> {
    const answer = await this.#connection.send({ api, version, body }, WAIT_MS);
    if (answer.kind !== 'answer') throw new Error(`${api}: ${answer.kind}`);
    return answer.body;
  }

  close(): void {
    this.#connection.close();
  }

  create(name: string): Promise<Body> {
    const settings = {
      'cleanup.policy': 'compact',
      'segment.bytes': '1048576',
      'min.cleanable.dirty.ratio': '0.01',
      'file.delete.delay.ms': '0',
    };
    const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }));
    const topic = { name, numPartitions: 1, replicationFactor: 1, assignments: [], configs };
    return this.ask('CreateTopics', 6, { topics: [topic], timeoutMs: WAIT_MS });
  }

  /** Writes every key once, in one batch. */
  async writeRound(topic: string, round: number): Promise<void> {
    const records = buildBatch({
      nowMs: Date.now(),
      records: Array.from({ length: KEYS }, (_, key) => ({
        key: Buffer.from(`key-${key}`),
        value: Buffer.from(`${round} `.padEnd(VALUE_SIZE, '.')),
      })),
    });
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
    const answer = await this.ask('Produce', 9, { acks: -1, timeoutMs: WAIT_MS, topicData });
    expect(JSON.stringify(answer)).toContain('"errorCode":0');
  }

  /** Returns all offsets and the last value of each key. */
  async readAll(topic: string, endOffset: number): Promise<{ offsets: number[]; last: Map<string, string> }> {
    const offsets: number[] = [];
    const last = new Map<string, string>();
    for (let fetchOffset = 0; fetchOffset < endOffset;) {
      const partition = { partition: 0, fetchOffset, partitionMaxBytes: 1_048_576, currentLeaderEpoch: -1 };
      const answer = await this.ask('Fetch', 12, {
        ...{ maxWaitMs: 100, minBytes: 1, sessionId: 0, sessionEpoch: -1 },
        topics: [{ topic, partitions: [partition] }],
      });
      // The cast follows the response schema.
      const [response] = answer['responses'] as { partitions: { records: Buffer; errorCode: number }[] }[];
      const { records, errorCode } = response!.partitions[0]!;
      expect(errorCode).toBe(0);
      for (const { position, sizeInBytes } of batches(records)) {
        for (const record of readRecords(records.subarray(position, position + sizeInBytes))) {
          if (record.offset < fetchOffset) continue;
          offsets.push(record.offset);
          last.set(String(record.key), String(record.value).split(' ')[0]!);
          fetchOffset = record.offset + 1;
        }
      }
    }
    return { offsets, last };
  }
}

function cleanedTo(dataPath: string, topic: string): number {
  const path = join(dataPath, 'cleaner-offset-checkpoint');
  if (!existsSync(path)) return 0;
  return Number(new RegExp(`^${topic} 0 (\\d+)$`, 'm').exec(readFileSync(path, 'utf8'))?.[1] ?? 0);
}

describe('the compaction thread', () => {
  test('compacts while the broker serves requests, and again after a restart', { timeout: 4 * WAIT_MS }, async () => {
    broker = await startOttla({ properties: { 'log.cleaner.backoff.ms': '50' } });
    let client = await Client.open(broker);
    await client.create('t');
    const rounds = 60;
    for (let round = 0; round < rounds; round++) await client.writeRound('t', round);
    const { dataPath } = broker;
    await until(() => cleanedTo(dataPath, 't') > KEYS * 20);
    const newest = new Map(Array.from({ length: KEYS }, (_, key) => [`key-${key}`, String(rounds - 1)]));
    const { offsets, last } = await client.readAll('t', rounds * KEYS);
    expect(last).toEqual(newest);
    expect(offsets).toEqual([...offsets].sort((a, b) => a - b));
    expect(offsets.length).toBeLessThan(rounds * KEYS);
    expect(broker.output()).toContain('compacted a log');

    client.close();
    await broker.stop();
    expect(readdirSync(join(dataPath, 't-0')).filter((name) => /\.(cleaned|swap)$/.test(name))).toEqual([]);
    await broker.restart();
    client = await Client.open(broker);
    const before = cleanedTo(dataPath, 't');
    for (let round = rounds; round < 2 * rounds; round++) await client.writeRound('t', round);
    await until(() => cleanedTo(dataPath, 't') > before);
    for (const key of newest.keys()) newest.set(key, String(2 * rounds - 1));
    expect((await client.readAll('t', 2 * rounds * KEYS)).last).toEqual(newest);
    client.close();
  });

  test('stops when its topic is deleted or the broker stops, and leaves no temporary files', {
    timeout: 4 * WAIT_MS,
  }, async () => {
    // The throttle is so low that a compaction is always in progress.
    const properties = {
      'log.cleaner.backoff.ms': '50',
      'log.cleaner.io.max.bytes.per.second': '200000',
      // The topic's file.delete.delay.ms no longer applies once the topic is deleted.
      'log.segment.delete.delay.ms': '0',
    };
    broker = await startOttla({ properties });
    const { dataPath } = broker;
    const client = await Client.open(broker);
    const isCleaning = (topic: string) =>
      readdirSync(join(dataPath, `${topic}-0`)).some((name) => name.endsWith('.cleaned'));
    for (const topic of ['deleted', 'kept']) await client.create(topic);
    for (let round = 0; round < 30; round++) await client.writeRound('deleted', round);
    await until(() => isCleaning('deleted'));
    await client.ask('DeleteTopics', 5, { topicNames: ['deleted'], timeoutMs: WAIT_MS });
    await until(() => readdirSync(dataPath).every((name) => !name.startsWith('deleted-0')));

    for (let round = 0; round < 30; round++) await client.writeRound('kept', round);
    await until(() => isCleaning('kept'));
    client.close();
    await broker.stop();
    expect(readdirSync(join(dataPath, 'kept-0')).filter((name) => /\.(cleaned|swap|deleted)$/.test(name))).toEqual([]);
    await broker.restart();
    const again = await Client.open(broker);
    const { offsets } = await again.readAll('kept', 30 * KEYS);
    expect(offsets).toEqual(Array.from({ length: 30 * KEYS }, (_, offset) => offset));
    // Compaction restarts, throttled too hard to finish in time until the limit is raised.
    for (const limit of ['1000', '1000000000']) {
      const configs = [{ name: 'log.cleaner.io.max.bytes.per.second', configOperation: 0, value: limit }];
      const resources = [{ resourceType: 4, resourceName: '', configs }];
      await again.ask('IncrementalAlterConfigs', 1, { resources, validateOnly: false });
      if (limit === '1000') await sleep(300);
    }
    await until(() => cleanedTo(dataPath, 'kept') > 0);
    again.close();
  });
});
