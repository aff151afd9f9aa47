/** Describes a group that uses the consumer protocol of KIP-848. */
import { compileExpression, ExpressionError } from '../../base/re2.ts';
import { errorName } from '../../wire/errors.ts';
import {
  type ConsumerGroupDescribeResponse,
  consumerGroupDescribeRequest,
  consumerGroupDescribeResponse,
} from '../../wire/schema/consumer-group-describe.ts';
import { TestkitError } from '../api/errors.ts';
import { quoted } from '../checked-input.ts';
import type { ClusterClient } from '../client/cluster-client.ts';
import { assertSuccess } from '../client/request-errors.ts';
import { type GroupAddress, type GroupBatch, type Membership, sortedAssignment } from './group-type.ts';

const EXCHANGE = { request: consumerGroupDescribeRequest, response: consumerGroupDescribeResponse };

export async function describeConsumerGroup({ client, id, coordinator }: GroupAddress): Promise<Membership | null> {
  // Only a classic group can have an empty ID, and this request rejects it.
  if (id === '') return null;
  const response = await client.send(coordinator, EXCHANGE, { body: { groupIds: [id] } }).catch((error: unknown) => {
    if (error instanceof TestkitError && error.kafkaError === 'UNSUPPORTED_VERSION') return null;
    throw error;
  });
  if (response === null) return null;
  const group = response.body.groups[0]!;
  const error = errorName(group.errorCode);
  if (error === 'GROUP_ID_NOT_FOUND' || error === 'UNSUPPORTED_VERSION') return null;
  assertSuccess(`describe group ${quoted(id)}`, group);

  const patterns = new Set(group.members.flatMap(({ subscribedTopicRegex }) => subscribedTopicRegex || []));
  return membershipOf(group, await topicsMatching(client, [...patterns]));
}

/** Leaves out the groups that cannot be described. The topics that match a pattern are known from the assignments only. */
export async function describeConsumerGroups({ client, ids, coordinator }: GroupBatch): Promise<Membership[]> {
  const { body } = await client.send(coordinator, EXCHANGE, { body: { groupIds: ids } });
  return body.groups.filter(({ errorCode }) => errorCode === 0).map((group) => membershipOf(group, []));
}

function membershipOf(group: ConsumerGroupDescribeResponse['groups'][number], matchingTopics: string[]): Membership {
  return {
    id: group.groupId,
    type: 'consumer',
    protocolType: 'consumer',
    state: group.groupState,
    members: group.members.map(({ memberId, instanceId, clientId, clientHost, assignment }) => ({
      memberId,
      instanceId,
      clientId,
      host: clientHost.replace(/^\//, ''),
      assignment: sortedAssignment(
        assignment.topicPartitions.map(({ topicName, partitions }) => ({ topic: topicName, partitions })),
      ),
    })),
    subscribedTopics: new Set([
      ...group.members.flatMap(({ subscribedTopicNames }) => subscribedTopicNames),
      ...group.members.flatMap(({ assignment }) => assignment.topicPartitions.map(({ topicName }) => topicName)),
      ...matchingTopics,
    ]),
    // The broker's assignors assign every partition. A group still counts as stable until a heartbeat makes the
    // coordinator notice a new topic, a new partition or the matches of a pattern.
    mustAssign: () => true,
  };
}

async function topicsMatching(client: ClusterClient, patterns: readonly string[]): Promise<string[]> {
  if (patterns.length === 0) return [];
  const names = (await client.metadata(null)).topics.flatMap(({ name }) => name ?? []);
  return patterns.flatMap((pattern) => {
    try {
      return names.filter(compileExpression(pattern));
    } catch (error) {
      // Apache Kafka accepts larger expressions. Their topics are known from the assignments only.
      if (error instanceof ExpressionError) return [];
      throw error;
    }
  });
}
