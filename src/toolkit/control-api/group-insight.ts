/** What the brokers know about a group beyond the Kafka protocol. A wait for lag relies on it. */
import { FetchNotes } from '../../apis/evidence/fetch-notes.ts';
import { GroupNotes } from '../../apis/evidence/group-notes.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import { configResourceType } from '../../config/config-resource.ts';
import type { GroupTopics } from '../../coordinator/group/former-topics.ts';
import type { ConnectionFate } from '../../wire/connection-context.ts';
import type { BrokerInsight } from '../client/broker-insight.ts';
import { requestError } from '../client/request-errors.ts';
import type { NodeOperation, NodeOperations, TestkitNode } from './link/cluster-links.ts';

/** The calls return null for a broker that does not respond, or whose private API is off. */
export interface NodeCalls {
  ask<Args, Result>(nodeId: number, operation: NodeOperation<Args, Result>, args: Args): Promise<Result | null>;
  askAll<Args, Result>(operation: NodeOperation<Args, Result>, args: Args): Promise<(Result | null)[]>;
  home(): Pick<TestkitNode, 'image'>;
}

/** The time in which a client used a partition. */
interface Use {
  readonly key: string;
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Returns 'moved' for a group that the broker does not coordinate. */
const groupTopics: NodeOperation<readonly string[], (GroupTopics | null | 'moved')[]> = {
  name: 'groups.topics',
  run: (node, groupIds) =>
    groupIds.map((id) => {
      const outcome = node.groups.shards.read(id, (shard) => shard.topicsOf(id));
      return outcome.kind === 'done' ? outcome.value : 'moved';
    }),
};

const wasDeleted: NodeOperation<string, boolean> = {
  name: 'groups.wasDeleted',
  run(node, id) {
    const outcome = node.groups.shards.read(id, (shard) => shard.wasDeleted(id));
    return outcome.kind === 'done' && outcome.value;
  },
};

const selfAssigned: NodeOperation<readonly string[], (TopicPartition & { group: string })[]> = {
  name: 'groups.selfAssigned',
  worksWhileDown: true,
  run: (node, ids) => node.lasting(GroupNotes).selfAssignments.partitionsOf(new Set(ids), node.image()),
};

/** A fetch names no group, so the clients that looked up or committed the group's offsets link the two. */
const groupClaims: NodeOperation<string, Use[]> = {
  name: 'groups.claims',
  run: (node, id) =>
    [...node.lasting(GroupNotes).claims.values()]
      .filter(({ group }) => group === id)
      .map(({ client, topic, partition, firstMs, lastMs, fates }) => ({
        key: `${topic} ${partition} ${client.clientId}`,
        fromMs: firstMs,
        untilMs: Math.max(lastMs, ...fates.map(closingMs)),
      })),
};

const claimedReads: NodeOperation<readonly Use[], (Use & { readonly isReadCommitted: boolean })[]> = {
  name: 'groups.claimedReads',
  run(node, claims) {
    const byKey = Map.groupBy(claims, ({ key }) => key);
    const { topicsById } = node.image();
    return node.lasting(FetchNotes).reads.flatMap(({ client, topicId, partition, firstMs, fate, isReadCommitted }) => {
      const key = `${topicsById.get(topicId)?.name} ${partition} ${client.clientId}`;
      const read = { key, fromMs: firstMs, untilMs: closingMs(fate), isReadCommitted };
      return byKey.get(key)?.some((claim) => overlap(claim, read)) === true ? read : [];
    });
  },
};

export const groupNodeOperations = (): NodeOperations => [
  groupTopics,
  wasDeleted,
  selfAssigned,
  groupClaims,
  claimedReads,
];

export function groupInsight({
  ask,
  askAll,
  home,
}: NodeCalls): Pick<BrokerInsight, 'groupTopics' | 'wasDeleted' | 'selfAssigned' | 'readsUncommitted'> {
  return {
    async groupTopics(coordinator, ids) {
      return ((await ask(coordinator, groupTopics, ids)) ?? []).map((topics) => {
        if (topics === 'moved') throw requestError('read the topics of a group', 'NOT_COORDINATOR');
        return topics;
      });
    },

    wasDeleted: async (id) => (await askAll(wasDeleted, id)).includes(true),

    async selfAssigned(ids) {
      // An earlier coordinator keeps the lookups that were made with it.
      const partitions = (await askAll(selfAssigned, ids)).flatMap((each) => each ?? []);
      return Map.groupBy(partitions, ({ group }) => group);
    },

    async readsUncommitted({ id, type }) {
      if (type === 'share') {
        return (
          home().image().configs.resource(configResourceType.GROUP, id).get('share.isolation.level')?.trim() !==
          'read_committed'
        );
      }
      // An earlier coordinator keeps the claims that were made with it.
      const claims = (await askAll(groupClaims, id)).flatMap((each) => each ?? []);
      const reads = claims.length === 0 ? [] : (await askAll(claimedReads, claims)).flatMap((each) => each ?? []);
      // An earlier run may have had another level. Other clients may share the client ID, so concurrent reads must agree.
      const latest = reads.toSorted((a, b) => a.untilMs - b.untilMs).at(-1);
      return latest !== undefined && !reads.some((read) => read.isReadCommitted && overlap(read, latest));
    },
  };
}

function closingMs({ closedBy, closedAtMs = 0 }: ConnectionFate): number {
  return closedBy === null ? Number.MAX_SAFE_INTEGER : closedAtMs;
}

function overlap(first: Use, second: Use): boolean {
  return first.fromMs <= second.untilMs && second.fromMs <= first.untilMs;
}
