/** An idempotent producer retries its last five batches after the broker has stopped cleanly. */
import { afterEach, expect, test } from 'vitest';
import { sendFiveBatches } from '../../support/clients/retried-batches.ts';
import {
  createTopic,
  moveTo,
  newDisk,
  produceTo,
  replicasOf,
  startNode,
  stopNodes,
} from '../../support/clusters/jbod-node.ts';
import { batchOf } from '../../support/disks/logs.ts';
import { until } from '../../support/until.ts';

const SETTINGS = { 'log.retention.ms': '-1', 'message.max.bytes': '20000000' };

afterEach(stopNodes);

async function restartedAfter(write) {
  const disk = newDisk();
  const first = await startNode(disk, SETTINGS);
  await createTopic(first, 't');
  await write(first);
  await stopNodes();
  return { disk, ...(await startNode(disk, SETTINGS)) };
}

test.each([10, 10_000_000])('pipelined retries of %i bytes get the offsets of their originals', async (valueBytes) => {
  const send = ({ node }) => sendFiveBatches(node.bootstrapServers, 't', valueBytes);
  await send(await restartedAfter(send));
});

test('a replica that has moved to another directory recognizes them, also after a second restart', async () => {
  const send = ({ node }) => sendFiveBatches(node.bootstrapServers, 't');
  const restarted = await restartedAfter(send);
  const target = (await replicasOf(restarted, 0))[0].path === '/a' ? '/b' : '/a';
  expect(await moveTo(restarted, target, 0)).toBe('NONE');
  await until(
    () => replicasOf(restarted, 0),
    (replicas) => replicas.length === 1 && replicas[0].path === target,
  );
  await send(restarted);

  await stopNodes();
  await send(await startNode(restarted.disk, SETTINGS));
});

const batch = (baseSequence: number) =>
  batchOf(['x'], { producerId: 7, producerEpoch: 0, baseSequence, nowMs: Date.now() });

async function writeThree(node) {
  for (const partition of [0, 1]) for (const sequence of [0, 1, 2]) await produceTo(node, partition, batch(sequence));
}

test('a request can mix retries and new batches', async () => {
  const { ask } = await restartedAfter(writeThree);
  const partitionData = [1, 0, 0].map((sequence, index) => ({ index, records: batch(sequence) }));
  const { responses } = await ask('Produce', 7, {
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ name: 't', partitionData }],
  });
  expect(responses[0].partitionResponses).toMatchObject([1, 0, 0].map((baseOffset) => ({ errorCode: 0, baseOffset })));
});

test('a retry whose search cannot read the log gets a retriable error, and is not appended', async () => {
  const restarted = await restartedAfter(writeThree);
  restarted.disk.fault = ({ kind, path }) => (kind === 'read' && /t-0.*log$/.test(path) ? 'EMFILE' : null);
  expect(await produceTo(restarted, 0, batch(0))).toBe('KAFKA_STORAGE_ERROR');
  restarted.disk.fault = null;
  expect([await produceTo(restarted, 0, batch(0)), await produceTo(restarted, 0, batch(3))]).toEqual([0, 3]);
});
