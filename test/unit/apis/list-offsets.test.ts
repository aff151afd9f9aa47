import { describe, expect, test } from 'vitest';
import { listOffsetsHandler } from '../../../src/apis/list-offsets.ts';
import type { SliceBudget } from '../../../src/base/steps.ts';
import { decode, encode } from '../../../src/wire/codec.ts';
import { errorName } from '../../../src/wire/errors.ts';
import {
  type ListOffsetsRequest,
  listOffsetsRequest,
  listOffsetsResponse,
} from '../../../src/wire/schema/list-offsets.ts';
import { budgetOf, OneStepTurns } from '../../support/budgets.ts';
import { Hosted, newPartitionState, settle } from '../replication/fakes.ts';
import { contextOf } from './api-fakes.ts';

async function list(
  hosted: Hosted,
  version: number,
  timestamps: readonly number[],
  partitionIndexes = [0, 1, 2],
  timeBudget: SliceBudget = budgetOf(hosted.time),
) {
  const partitions = timestamps.map((timestamp, index) => ({ partitionIndex: partitionIndexes[index]!, timestamp }));
  const asked = { replicaId: -1, topics: [{ name: 't', partitions }] };
  const request: ListOffsetsRequest = decode(listOffsetsRequest, version, encode(listOffsetsRequest, version, asked));
  const handler = listOffsetsHandler({ partitions: hosted.partitions, timeBudget });
  const response = await handler.handle(request, contextOf(version));
  const { topics } = decode(listOffsetsResponse, version, encode(listOffsetsResponse, version, response!));
  return topics[0]!.partitions.map((each) => [errorName(each.errorCode), each.offset, each.leaderEpoch]);
}

describe('ListOffsets', () => {
  test('works in every version, and returns leader epochs from v4 on', async () => {
    const hosted = new Hosted();
    await hosted.produce(1, { records: 3 });
    await settle();
    for (let version = 1; version <= 11; version++) {
      expect(await list(hosted, version, [-1])).toEqual([['NONE', 3, version >= 4 ? 0 : -1]]);
      expect(await list(hosted, version, [-2])).toEqual([['NONE', 0, version >= 4 ? 0 : -1]]);
    }
  });

  test('accepts each special timestamp from the version that introduced it', async () => {
    const hosted = new Hosted();
    for (const [timestamp, first] of [
      [-3, 7],
      [-4, 8],
      [-5, 9],
      [-6, 11],
      [-7, 99],
    ] as const) {
      for (let version = 1; version <= 11; version++) {
        const [[error]] = (await list(hosted, version, [timestamp])) as [[string]];
        expect(`${timestamp} v${version} ${error}`).toBe(
          `${timestamp} v${version} ${version >= first ? 'NONE' : 'UNSUPPORTED_VERSION'}`,
        );
      }
    }
  });

  test('rejects a duplicate partition with a single error entry', async () => {
    expect(await list(new Hosted(), 11, [-1, -2], [0, 0])).toEqual([['INVALID_REQUEST', -1, -1]]);
  });

  test('returns LEADER_NOT_AVAILABLE to clients that do not know OFFSET_NOT_AVAILABLE (KIP-207)', async () => {
    const hosted = new Hosted();
    const two = { isr: [1, 2], replicas: [1, 2] };
    hosted.setTopic('t', [newPartitionState({ ...two, partitionEpoch: 1 })]);
    await hosted.produce(1);
    hosted.setTopic('t', [newPartitionState({ ...two, leaderEpoch: 1, partitionEpoch: 2 })]);
    expect(await list(hosted, 4, [-1])).toEqual([['LEADER_NOT_AVAILABLE', -1, -1]]);
    expect(await list(hosted, 5, [-1])).toEqual([['OFFSET_NOT_AVAILABLE', -1, -1]]);
  });

  test('is time-sliced for many partitions', async () => {
    const hosted = new Hosted();
    hosted.setTopic(
      't',
      Array.from({ length: 600 }, () => newPartitionState()),
    );
    await hosted.produce(1, { records: 3 });
    await settle();
    const indexes = Array.from({ length: 600 }, (_, index) => index);
    const latest = indexes.map(() => -1);
    const timeBudget = new OneStepTurns();
    const answer = await list(hosted, 7, latest, indexes, timeBudget);
    // It yields twice for 256 partitions each, and once before encoding the response.
    expect(timeBudget.count).toBe(3);
    expect(answer).toHaveLength(600);
    expect(answer).toEqual(await list(hosted, 7, latest, indexes));

    const few = new OneStepTurns();
    await list(hosted, 7, [-1], [0], few);
    expect(few.count).toBe(0);
  });
});
