import { describe, expect, it, onTestFinished } from 'vitest';
import { TopicFeeder } from '../../../../src/toolkit/check/topic-feeder.ts';
import { createTopic, describeTopic } from '../../../../src/toolkit/client/admin/topics.ts';
import { ClusterClient } from '../../../../src/toolkit/client/cluster-client.ts';
import { readyTopic } from '../../../../src/toolkit/control-api/seeds/load-seeds.ts';
import { type ErrorName, errorCode } from '../../../../src/wire/errors.ts';
import { VirtualTime } from '../../../support/disks/logs.ts';

const UNAVAILABLE = 'OFFSET_NOT_AVAILABLE';

/** One broker leads both partitions of a topic. `errorAt` decides whether it reveals the end of the second. */
function cluster(errorAt: (nowMs: number) => ErrorName, usableBytes = 1e9) {
  const time = new VirtualTime(0);
  let ticking = setImmediate(function tick() {
    time.advance(10);
    ticking = setImmediate(tick);
  });
  onTestFinished(() => clearImmediate(ticking));

  const partitions = [0, 1].map((partitionIndex) => ({
    partitionIndex,
    leaderId: 1,
    replicaNodes: [1],
    isrNodes: [1],
  }));
  const offsetOf = ({ partitionIndex, timestamp }) => {
    const error = partitionIndex === 1 && timestamp === -1 ? errorAt(time.nowMs()) : 'NONE';
    return { partitionIndex, errorCode: errorCode(error), offset: error !== 'NONE' ? -1 : timestamp === -1 ? 7 : 3 };
  };
  const responses = {
    MetadataRequest: () => ({ brokers: [{ nodeId: 1 }], topics: [{ name: 't', errorCode: 0, partitions }] }),
    CreateTopicsRequest: () => ({ topics: [{ errorCode: 0 }] }),
    DescribeLogDirsRequest: () => ({ results: [{ logDir: '/data', totalBytes: 1e10, usableBytes }] }),
    DescribeConfigsRequest: () => ({ results: [{ errorCode: 0, configs: [] }] }),
    ListOffsetsRequest: ({ topics }) => ({ topics: [{ name: 't', partitions: topics[0].partitions.map(offsetOf) }] }),
  };
  const broker = { send: async ({ request }, { body }) => ({ body: responses[request.name](body) }) };
  const waits = { clock: time, timer: time, signal: new AbortController().signal };
  return {
    ...waits,
    client: new ClusterClient({ ...waits, brokers: { bootstrap: () => [broker], at: () => broker } }),
  };
}

const endsOf = ({ partitions }) => partitions.map(({ endOffset }) => endOffset);

describe('a description of a topic', () => {
  it.each([UNAVAILABLE, 'LEADER_NOT_AVAILABLE'])('has null offsets after two seconds of %s', async (error) => {
    const session = cluster((nowMs) => (nowMs < 2500 ? error : 'NONE'));
    expect((await describeTopic(session, { topic: 't' })).partitions).toMatchObject([
      { leader: 1, startOffset: 3, endOffset: 7 },
      { leader: 1, startOffset: null, endOffset: null },
    ]);
  });

  it.each([
    ['a short delay', (nowMs) => (nowMs < 1900 ? UNAVAILABLE : 'NONE')],
    ['a long failover', (nowMs) => (nowMs < 9000 ? 'NOT_LEADER_OR_FOLLOWER' : nowMs < 10_000 ? UNAVAILABLE : 'NONE')],
  ])('has all offsets after %s', async (_cause, errorAt) => {
    expect(endsOf(await describeTopic(cluster(errorAt), { topic: 't' }))).toEqual([7, 7]);
  });
});

describe('the creation of a topic whose log cannot be opened', () => {
  it('names the full disk without waiting for its timeout', async () => {
    const session = cluster((nowMs) => (nowMs < 5000 ? 'KAFKA_STORAGE_ERROR' : 'NONE'), 4096);
    await expect(createTopic(session, { name: 't' })).rejects.toMatchObject({
      kafkaError: 'KAFKA_STORAGE_ERROR',
      message: expect.stringMatching(/ERROR\. The disk of broker 1 is full: \/data has 4096 bytes free.*has been made/),
    });
  });

  it('keeps waiting if the disk has space, and then suspects the disk', async () => {
    const recovering = cluster((nowMs) => (nowMs < 20_000 ? 'KAFKA_STORAGE_ERROR' : 'NONE'));
    expect(endsOf(await createTopic(recovering, { name: 't' }))).toEqual([7, 7]);
    const failed = cluster(() => 'KAFKA_STORAGE_ERROR');
    await expect(createTopic(failed, { name: 't' })).rejects.toThrow(/Timed out.*disk may be full or have failed/);
  });
});

describe('a caller that needs the end offsets', () => {
  it('loads a seed only when they are known, even if the leader changes after it was ready', async () => {
    let requests = 0;
    const session = cluster((nowMs) => (requests++ > 0 && nowMs < 5000 ? UNAVAILABLE : 'NONE'));
    expect(endsOf(await readyTopic(session, 't'))).toEqual([7, 7]);
  });

  it('starts a check only when they are known', async () => {
    const session = cluster((nowMs) => (nowMs < 5000 ? UNAVAILABLE : 'NONE'));
    const backend = async (name, input) => (name === 'describeTopic' ? describeTopic(session, input) : []);
    const feeder = new TopicFeeder({ session, backend }, { delivery: { from: ['t'] } }, null, { read: async () => [] });
    await feeder.prepare();
    expect([...feeder.endOffsets.values()]).toEqual([7, 7]);
  });
});
