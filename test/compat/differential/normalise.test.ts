// Two brokers assign different producer ids if a transaction timed out on one of them a moment earlier.

import { expect, test } from 'vitest';
import { fetchResponse } from '../../../src/wire/schema/fetch.ts';
import { batchOf } from '../../support/disks/logs.ts';
import { Normaliser } from './normalise.ts';

const VERSION = 12;

function recordsBy(...producerIds: number[]): unknown {
  const normaliser = new Normaliser({ clusterId: 'cluster', ports: [], dataPath: '/data' });
  const records = Buffer.concat(
    producerIds.map((producerId) => batchOf(['a'], { producerId, producerEpoch: 0, baseSequence: 0 })),
  );
  return normaliser.normalise(fetchResponse, VERSION, { responses: [{ topic: 't', partitions: [{ records }] }] }, []);
}

test('records are compared by which batches share a producer, not by the producer ids themselves', () => {
  expect(recordsBy(22, 22, 25)).toEqual(recordsBy(23, 23, 24));
  expect(recordsBy(22, 22, 25)).not.toEqual(recordsBy(22, 25, 25));
});
