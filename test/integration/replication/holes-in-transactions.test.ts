/** All three copies of a partition lose a segment that begins inside a transaction. The nodes run on virtual time. */
import { describe, expect, test } from 'vitest';
import { segmentFileName } from '../../../src/log/log-files.ts';
import { buildEndTransactionBatch } from '../../../src/wire/records/control-batch.ts';
import { nextOffset } from '../../../src/wire/records/record-batch.ts';
import { QuietCluster } from '../../simulation/quiet-cluster.ts';
import { committedRecords } from '../../support/disks/compaction.ts';
import { batchOf, splitBatches } from '../../support/disks/logs.ts';

const REPLICAS = [1, 2, 3];
const PRODUCER = { producerId: 7, producerEpoch: 0 };

async function clusterWithTopic() {
  const cluster = await QuietCluster.start();
  const { nodes } = cluster;
  const partitionsOf = (nodeId) => nodes.running.get(nodeId)?.broker?.partitions;
  const replicaOf = (nodeId) => partitionsOf(nodeId)?.find('t', 0);
  const leaderId = () => REPLICAS.find((nodeId) => replicaOf(nodeId)?.isLeader);
  const leader = () => replicaOf(leaderId());
  const replicated = (isrSize = REPLICAS.length) =>
    cluster.until(() => leader()?.state.isr.length === isrSize && leader().highWatermark === leader().log.logEndOffset);
  let sequence = 0;

  const assignments = [{ partitionIndex: 0, brokerIds: REPLICAS }];
  const configs = [{ name: 'min.insync.replicas', value: '2' }];
  const topics = [{ name: 't', numPartitions: -1, replicationFactor: -1, assignments, configs }];
  void nodes.running.get(cluster.activeControllerId)!.quorum!.controller.createTopics({ topics, validateOnly: false });
  await replicated();

  function append(value: string) {
    const nowMs = cluster.time.clock.nowMs();
    if (value === '!' || value === '.') {
      const type = value === '!' ? 'abort' : 'commit';
      const marker = buildEndTransactionBatch({ ...PRODUCER, type, coordinatorEpoch: 0, nowMs });
      return leader().append(marker, 'coordinator', nowMs);
    }
    const producer = /[A-Z]/.test(value) ? { ...PRODUCER, baseSequence: sequence++, transactional: true } : {};
    return leader().append(batchOf([value], { ...producer, nowMs }), 'client', nowMs);
  }

  /** Each character is a batch. A capital is transactional, `!` aborts, `.` commits, and a space rolls the logs. */
  async function write(batches: string) {
    for (const value of batches) {
      if (value === ' ') for (const nodeId of REPLICAS) replicaOf(nodeId).log.roll();
      else expect(append(value)).toMatchObject({ kind: 'appended' });
      await replicated();
    }
  }

  async function restartWithoutSegment(baseOffset: number) {
    await cluster.settled(Promise.all(nodes.nodeIds.map((nodeId) => nodes.stop(nodeId))));
    for (const nodeId of REPLICAS) nodes.diskOf(nodeId).remove(`/data/t-0/${segmentFileName(baseOffset, '.log')}`);
    for (const nodeId of nodes.nodeIds) nodes.start(nodeId);
    await cluster.run(0);
    await replicated();
  }

  async function failOver() {
    nodes.crash(leaderId(), 'kill');
    await replicated(REPLICAS.length - 1);
  }

  async function fetchFrom(fetchOffset: number) {
    const unset = { currentLeaderEpoch: -1, lastFetchedEpoch: -1, fetcherLogStartOffset: -1 };
    const { topic, topicId, partition } = leader();
    const [result] = await partitionsOf(leaderId()).fetch({
      replicaId: -1,
      replicaEpoch: -1,
      leaderOnly: true,
      isolation: 'transactions-committed',
      maxWaitMs: 0,
      minBytes: 1,
      maxBytes: 10_000,
      partitions: [{ topic, topicId, partition, fetchOffset, partitionMaxBytes: 10_000, ...unset }],
    });
    return result;
  }

  /** Returns the values that a read_committed consumer receives. */
  async function consume(offset = 0): Promise<string> {
    const { records, abortedTransactions } = await cluster.settled(fetchFrom(offset));
    const batches = splitBatches(records);
    if (batches.length === 0) return '';
    const values = committedRecords(batches, abortedTransactions).map(({ value }) => value);
    return values.join('') + (await consume(nextOffset(batches.at(-1)!, 0)));
  }

  return { write, restartWithoutSegment, failOver, consume };
}

describe.each([
  ['a committed transaction', { marker: '.', next: '', served: 'aBe' }],
  ['an aborted transaction', { marker: '!', next: '', served: 'ae' }],
  ['a committed transaction before an aborted one', { marker: '.', next: 'F!g', served: 'aBeg' }],
  ['an aborted transaction before a committed one', { marker: '!', next: 'F.g', served: 'aeFg' }],
])('%s', (_name, { marker, next, served }) => {
  async function clusterWithHole(batches: string) {
    const cluster = await clusterWithTopic();
    await cluster.write(batches);
    await cluster.restartWithoutSegment(2);
    await cluster.write(next);
    return cluster;
  }

  test('keeps its outcome if its marker follows a hole, also after a failover', async () => {
    const { consume, failOver } = await clusterWithHole(`aB cd ${marker}e`);
    expect(await consume()).toBe(served);

    await failOver();
    expect(await consume()).toBe(served);
  });

  // The followers cannot fetch the marker, so they do not know the outcome.
  test('keeps its outcome on the elected replica if its marker was in a hole', async () => {
    const { consume } = await clusterWithHole(`aB c${marker} e`);
    expect(await consume()).toBe(served);
  });
});
