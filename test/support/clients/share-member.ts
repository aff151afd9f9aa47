// A member of a share group that only sends heartbeats, and the admin requests for its group.

import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../until.ts';
import { errorOf, first, isCoordinatorStarting, type PlainClient } from './plain-client.ts';
import type { Body } from './raw-client.ts';

/** `client` must be connected to the group's coordinator. */
export class ShareMember {
  epoch = 0;
  readonly #client: PlainClient;
  readonly #request: Body;

  constructor(client: PlainClient, request: { groupId: string; memberId: string; subscribedTopicNames: string[] }) {
    this.#client = client;
    this.#request = request;
  }

  async heartbeat(memberEpoch = this.epoch): Promise<Body> {
    const response = await until(
      () => this.#client.send('ShareGroupHeartbeat', 1, { ...this.#request, memberEpoch }),
      (each) => !isCoordinatorStarting(errorOf(each)),
    );
    if (errorOf(response) === 'NONE') this.epoch = response['memberEpoch'] as number;
    return response;
  }

  /** Sends heartbeats until it has `count` partitions. Returns the intervals that the coordinator asked it to wait. */
  async untilAssigned(count: number): Promise<number[]> {
    const intervalsMs: number[] = [];
    for (;;) {
      const response = await this.heartbeat();
      if (errorOf(response) !== 'NONE') throw new Error(`ShareGroupHeartbeat: ${errorOf(response)}`);
      const { topicPartitions } = response['assignment'] as { topicPartitions: { partitions: number[] }[] };
      if (topicPartitions.flatMap(({ partitions }) => partitions).length === count) return intervalsMs;
      intervalsMs.push(response['heartbeatIntervalMs'] as number);
      await sleep(20);
    }
  }
}

/** Sets the start offsets of the partitions 0, 1, … of a topic, and waits until that succeeds. */
export async function alterShareOffsets(client: PlainClient, groupId: string, topicName: string, offsets: number[]) {
  const partitions = offsets.map((startOffset, partitionIndex) => ({ partitionIndex, startOffset }));
  await until(
    () => client.send('AlterShareGroupOffsets', 0, { groupId, topics: [{ topicName, partitions }] }),
    (response) => !/"errorCode":[^0]/.test(JSON.stringify(response)),
  );
}

/** Returns the sorted lines `topic-partition startOffset lag` of a group. */
export async function shareOffsets(client: PlainClient, groupId: string): Promise<string[]> {
  const group = await until(
    async () =>
      first(await client.send('DescribeShareGroupOffsets', 1, { groups: [{ groupId, topics: null }] }), 'groups'),
    (each) => !isCoordinatorStarting(errorOf(each)),
  );
  return (group['topics'] as Body[])
    .flatMap(({ topicName, partitions }) =>
      (partitions as Body[]).map(
        (each) => `${topicName}-${each['partitionIndex']} ${each['startOffset']} ${each['lag']}`,
      ),
    )
    .sort();
}
