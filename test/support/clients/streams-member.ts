// A member of a streams group that is driven by single requests, for tests that need a group but no Streams application.

import { expect, vi } from 'vitest';
import { type Body, RawConnection, versionsOf } from './raw-client.ts';

export const IN_MEMORY_DESCRIPTIONS = {
  'group.streams.topology.description.plugin.class':
    'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin',
};

/** With these settings a member gets its tasks at once, and stays without sending heartbeats. */
export const PATIENT_STREAMS_GROUPS = {
  'group.streams.initial.rebalance.delay.ms': '0',
  'group.streams.assignment.interval.ms': '0',
  'group.streams.max.session.timeout.ms': '600000',
  'group.streams.session.timeout.ms': '600000',
};

const PATIENCE = { timeout: 60_000, interval: 50 };

export async function askBroker(
  port: number,
  api: string,
  body: Body,
  version = versionsOf(api).at(-1)!,
): Promise<Body> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port });
  const answer = await connection.send({ api, version, body, clientId: 'streams-member' });
  connection.close();
  if (answer.kind !== 'answer') throw new Error(`${api}: ${answer.kind}`);
  return answer.body;
}

/** The only member of a group whose topology reads `<group>-input`, repartitions it and counts. */
export class RawStreamsMember {
  readonly groupId: string;
  readonly memberId = 'member';
  #memberEpoch = 0;

  constructor(groupId: string) {
    this.groupId = groupId;
  }

  /** Joins, and waits until the broker has created the internal topics and assigned the tasks. */
  async join(port: number): Promise<void> {
    const { groupId } = this;
    const repartition = `${groupId}-words-repartition`;
    const changelog = {
      name: `${groupId}-counts-changelog`,
      topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }],
    };
    const subtopologies = [
      { subtopologyId: '0', sourceTopics: [`${groupId}-input`], repartitionSinkTopics: [repartition] },
      { subtopologyId: '1', repartitionSourceTopics: [{ name: repartition }], stateChangelogTopics: [changelog] },
    ];
    await askBroker(port, 'FindCoordinator', { key: groupId }, 0);
    let response = await this.heartbeat(port, {
      rebalanceTimeoutMs: 60_000,
      processId: 'process',
      userEndpoint: { host: '127.0.0.1', port: 1 },
      topology: { epoch: 0, subtopologies },
      activeTasks: [],
      standbyTasks: [],
      warmupTasks: [],
    });
    await vi.waitFor(async () => {
      const hasTasks = (): boolean => (response['activeTasks'] as unknown[] | null)?.length === 2;
      if (!hasTasks()) response = await this.heartbeat(port);
      expect(hasTasks(), JSON.stringify(response)).toBe(true);
    }, PATIENCE);
  }

  /** Repeats the heartbeat until it succeeds, because the coordinator may still be loading. Apache Kafka 4.3 has only version 0. */
  async heartbeat(port: number, fields: Body = {}, version = 0): Promise<Body> {
    const body = { groupId: this.groupId, memberId: this.memberId, memberEpoch: this.#memberEpoch, ...fields };
    const response = await vi.waitFor(async () => {
      const attempt = await askBroker(port, 'StreamsGroupHeartbeat', body, version);
      expect(attempt).toMatchObject({ errorCode: 0, errorMessage: null });
      return attempt;
    }, PATIENCE);
    this.#memberEpoch = Number(response['memberEpoch']);
    return response;
  }

  async commit(port: number, committedOffset: number): Promise<void> {
    const { groupId, memberId } = this;
    const topics = [{ name: `${groupId}-input`, partitions: [{ partitionIndex: 0, committedOffset }] }];
    const body = { groupId, memberId, generationIdOrMemberEpoch: this.#memberEpoch, topics };
    expect(await askBroker(port, 'OffsetCommit', body, 9)).toMatchObject({
      topics: [{ partitions: [{ errorCode: 0 }] }],
    });
  }
}
