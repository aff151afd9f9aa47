// A share group that works through a topic in rounds, over raw requests. Each round checks that the brokers remember exactly what
// the previous round acknowledged, so it can follow any take-over or change of leaders.

import { expect } from 'vitest';
import { buildBatch } from '../../../src/wire/records/records.ts';
import { acquire, append, configureGroup, createTopic } from '../../support/clients/dead-letters.ts';
import { errorOf, first, PlainClient } from '../../support/clients/plain-client.ts';
import type { Body } from '../../support/clients/raw-client.ts';
import { type Acknowledge, ShareClient } from '../../support/clients/share-client.ts';
import type { RunningBroker } from '../../support/clusters/brokers.ts';
import { until } from '../../support/until.ts';

const PER_ROUND = 4;

export class ShareProgress {
  /** The name of both the group and its topic. */
  readonly #name: string;
  readonly #replicas: readonly (readonly number[])[];
  #round = 0;
  #memberCount = 0;

  constructor(name: string, replicas: readonly (readonly number[])[]) {
    this.#name = name;
    this.#replicas = replicas;
  }

  /** `brokers` must list all running brokers. */
  async advance(...brokers: readonly RunningBroker[]): Promise<void> {
    const groupId = this.#name;
    await withClients(brokers, async (clients) => {
      if (this.#round === 0) {
        await createTopic(clients[0]!, groupId, this.#replicas);
        await configureGroup(clients, groupId, { 'share.auto.offset.reset': 'earliest' });
      }
      const { coordinator, leaders } = await this.#locate(clients, brokers);
      const member = await this.#memberAt(coordinator);
      try {
        // A coordinator that had lost track of the group's state would initialize it again here.
        await member.join();
        await Promise.all(leaders.map((leader, partition) => this.#consume(leader, partition)));
        const describe = () =>
          member.plain.send('DescribeShareGroupOffsets', 1, { groups: [{ groupId, topics: null }] });
        const described = await until(describe, (body) => partitionsIn(body).length === leaders.length);
        expect(partitionsIn(described)).toMatchObject(leaders.map(() => ({ errorCode: 0, lag: 1 })));
        await member.leave();
      } finally {
        member.close();
      }
    });
    this.#round++;
  }

  /** Deletes the group, which makes its coordinator delete the state of every partition. */
  async delete(...brokers: readonly RunningBroker[]): Promise<void> {
    await withClients(brokers, async (clients) => {
      const { coordinator } = await this.#locate(clients, brokers);
      const deleted = await clients[brokers.indexOf(coordinator)]!.send('DeleteGroups', 2, {
        groupsNames: [this.#name],
      });
      expect(errorOf(first(deleted, 'results'))).toBe('NONE');
    });
  }

  /** Leaves the second record of the round released, and accepts the one that the previous round left. */
  async #consume(leader: RunningBroker, partition: number): Promise<void> {
    const base = this.#round * PER_ROUND;
    const leftover = this.#round === 0 ? [] : [base - PER_ROUND + 1];
    const records = Array.from({ length: PER_ROUND }, () => ({ key: null, value: Buffer.from('value') }));
    const expected = [...leftover.map((offset) => [offset, 2]), ...records.map((_, i) => [base + i, 1])];
    const member = await this.#memberAt(leader);
    try {
      await append(member.plain, this.#name, partition, buildBatch({ records, nowMs: Date.now() }));
      const deliveries: number[][] = [];
      while (deliveries.length < expected.length) {
        for (const [firstOffset, lastOffset, count] of (await acquire(member, partition)).acquired) {
          for (let offset = firstOffset; offset <= lastOffset; offset++) deliveries.push([offset, count]);
        }
      }
      expect(deliveries).toEqual(expected);
      const acknowledgements: Acknowledge[] = [
        ...leftover.map((offset): Acknowledge => [offset, offset, 'accept']),
        [base, base + PER_ROUND - 1, 'accept', 'release', 'accept', 'reject'],
      ];
      expect(await member.acknowledge(acknowledgements, partition)).toBe('NONE');
    } finally {
      member.close();
    }
  }

  #memberAt({ bootstrap }: RunningBroker): Promise<ShareClient> {
    const memberId = `member-${++this.#memberCount}`;
    return ShareClient.open(bootstrap, { groupId: this.#name, memberId, topic: this.#name });
  }

  /** Waits until all brokers name the same running brokers as the group's coordinator and the partitions' leaders. */
  async #locate(clients: readonly PlainClient[], brokers: readonly RunningBroker[]) {
    const portsSeenBy = async (client: PlainClient): Promise<unknown[]> => {
      const found = await client.send('FindCoordinator', 3, { key: this.#name, keyType: 0 });
      const metadata = await client.send('Metadata', 12, {
        topics: [{ name: this.#name }],
        allowAutoTopicCreation: false,
      });
      const portOf = (id: unknown) => (metadata['brokers'] as Body[]).find(({ nodeId }) => nodeId === id)?.['port'];
      const partitions = first(metadata, 'topics')['partitions'] as Body[];
      const leaderOf = (index: number) =>
        partitions.find(({ partitionIndex }) => partitionIndex === index)?.['leaderId'];
      return [found['port'], ...this.#replicas.map((_, index) => portOf(leaderOf(index)))];
    };
    const brokerAt = (port: unknown) => brokers.find((broker) => broker.port === port);
    const [ports] = await until(
      () => Promise.all(clients.map(portsSeenBy)),
      (views) => views.every((view) => view.join() === views[0]!.join() && view.every(brokerAt)),
    );
    const [coordinator, ...leaders] = ports!.map((port) => brokerAt(port)!);
    return { coordinator: coordinator!, leaders };
  }
}

function partitionsIn(body: Body): Body[] {
  return (first(body, 'groups')['topics'] as Body[]).flatMap((topic) => topic['partitions'] as Body[]);
}

async function withClients(
  brokers: readonly RunningBroker[],
  use: (clients: readonly PlainClient[]) => Promise<void>,
): Promise<void> {
  const clients = await Promise.all(brokers.map(({ bootstrap }) => PlainClient.open(bootstrap)));
  try {
    await use(clients);
  } finally {
    for (const client of clients) client.close();
  }
}

/** Makes the first of `replicas` the preferred leader of `__consumer_offsets-0`. */
export async function preferGroupCoordinator(broker: RunningBroker, replicas: readonly number[]): Promise<void> {
  await withClients([broker], async ([client]) => {
    const topics = [{ name: '__consumer_offsets', partitions: [{ partitionIndex: 0, replicas }] }];
    const body = await client!.send('AlterPartitionReassignments', 0, { timeoutMs: 20_000, topics });
    expect(errorOf(first(body, 'responses', 'partitions'))).toBe('NONE');
  });
}
