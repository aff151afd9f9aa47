/** The requests with which the controller moves replicas and elects leaders. */
import {
  CONTROLLER_WAIT_MS,
  LIST_REASSIGNMENTS,
  unlessControllerSilent,
} from '../../../toolkit/client/admin/missing-majority.ts';
import type { ClusterClient } from '../../../toolkit/client/cluster-client.ts';
import { assertSuccess, requestError } from '../../../toolkit/client/request-errors.ts';
import { errorName } from '../../../wire/errors.ts';
import type { Answer, Exchange, SendOptions } from '../../../wire/node-client.ts';
import {
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
} from '../../../wire/schema/alter-partition-reassignments.ts';
import { electLeadersRequest, electLeadersResponse } from '../../../wire/schema/elect-leaders.ts';
import type { MessageSchema } from '../../../wire/schema.ts';
import { idsByTopic, type Partition, sorted } from './partition-lists.ts';

export interface Reassignment extends Partition {
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}

export interface PartitionResult extends Partition {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

/** The position of a type is its code. */
export const ELECTION_TYPES = ['PREFERRED', 'UNCLEAN'];

/** It waits longer than `kafka-topics --describe`, because it has nothing to show without the controller. */
export function listReassignments(client: ClusterClient): Promise<Reassignment[]> {
  return client.retrying(async () => {
    const action = 'list the reassignments';
    const response = await unlessControllerSilent(client, () =>
      sendToController(client, LIST_REASSIGNMENTS, { body: {}, timeoutMs: CONTROLLER_WAIT_MS }),
    );
    if (response === null) throw requestError(action, 'REQUEST_TIMED_OUT');
    assertSuccess(action, response.body);
    return sorted(
      response.body.topics.flatMap(({ name, partitions }) =>
        partitions.map((each) => ({ ...each, topic: name, partition: each.partitionIndex })),
      ),
    );
  });
}

/** Null replicas cancel a reassignment. Returns the partitions that failed. */
export function alterReassignments(
  client: ClusterClient,
  targets: readonly (Partition & { readonly replicas: readonly number[] | null })[],
  { allowReplicationFactorChange = true } = {},
): Promise<PartitionResult[]> {
  const topics = [...Map.groupBy(targets, ({ topic }) => topic)].map(([name, group]) => ({
    name,
    partitions: group.map(({ partition, replicas }) => ({ partitionIndex: partition, replicas })),
  }));
  return client.retrying(async () => {
    const exchange = { request: alterPartitionReassignmentsRequest, response: alterPartitionReassignmentsResponse };
    const { body } = await sendToController(client, exchange, { body: { topics, allowReplicationFactorChange } });
    assertSuccess('change the reassignments', body);
    const results = body.responses.flatMap(({ name, partitions }) =>
      partitions.map((each) => ({ ...each, topic: name, partition: each.partitionIndex })),
    );
    return sorted(results.filter(({ errorCode }) => errorCode !== 0));
  });
}

/** Null selects all partitions, and omits those that need no election from the result. */
export function electLeaders(
  client: ClusterClient,
  type: string,
  partitions: readonly Partition[] | null,
): Promise<PartitionResult[]> {
  const request = { electionType: ELECTION_TYPES.indexOf(type), topicPartitions: partitions && idsByTopic(partitions) };
  return client.retrying(async () => {
    const exchange = { request: electLeadersRequest, response: electLeadersResponse };
    const { body } = await sendToController(client, exchange, { body: request });
    assertSuccess('elect leaders', body);
    return sorted(
      body.replicaElectionResults.flatMap(({ topic, partitionResult }) =>
        partitionResult.map((each) => ({ ...each, topic, partition: each.partitionId })),
      ),
    );
  });
}

/** Any broker of a KRaft cluster forwards a request, but one that uses ZooKeeper does not. */
async function sendToController<Req extends MessageSchema, Res extends MessageSchema>(
  client: ClusterClient,
  exchange: Exchange<Req, Res>,
  options: SendOptions<Req>,
): Promise<Answer<Res>> {
  return client.send((await client.metadata([])).controllerId, exchange, options);
}

export function reasonOf({ errorCode, errorMessage }: PartitionResult): string {
  return errorMessage || errorName(errorCode);
}
