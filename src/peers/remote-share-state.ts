/**
 * Sends operations on share state to the share coordinators of other brokers, with the APIs 83 to 87. A request holds
 * one kind of operation for one group, and names each partition once. Waiting writes of the same share partition are
 * therefore merged into one, so that the acknowledgements of many consumers share a round trip.
 */
import type { Uuid } from '../base/uuid.ts';
import {
  failure,
  type OperationKind,
  type OperationResult,
  type OperationValues,
  type ShareOperation,
} from '../coordinator/share-state/commands.ts';
import { coordinatorKeyOf } from '../coordinator/share-state/share-key.ts';
import type { ShareStateUpdate } from '../coordinator/share-state/share-state.ts';
import { furthestProgress, mergeStateBatches } from '../coordinator/share-state/state-batches.ts';
import { errorName } from '../wire/errors.ts';
import { type NodeClient, NodeUnavailableError } from '../wire/node-client.ts';
import {
  deleteShareGroupStateRequest,
  deleteShareGroupStateResponse,
} from '../wire/schema/delete-share-group-state.ts';
import {
  initializeShareGroupStateRequest,
  initializeShareGroupStateResponse,
} from '../wire/schema/initialize-share-group-state.ts';
import { readShareGroupStateRequest, readShareGroupStateResponse } from '../wire/schema/read-share-group-state.ts';
import {
  readShareGroupStateSummaryRequest,
  readShareGroupStateSummaryResponse,
} from '../wire/schema/read-share-group-state-summary.ts';
import { writeShareGroupStateRequest, writeShareGroupStateResponse } from '../wire/schema/write-share-group-state.ts';
import type { BrokerPeers } from './broker-peers.ts';
import { CoalescedRequests } from './coalesced-requests.ts';

const NO_RESPONSE = failure('COORDINATOR_NOT_AVAILABLE', 'The broker of the share coordinator does not respond.');
const NO_RESULT = failure('UNKNOWN_SERVER_ERROR', 'The share coordinator left the partition out of its response.');

export class RemoteShareState {
  readonly #peers: Pick<BrokerPeers, 'clientOf'>;
  readonly #requests = new CoalescedRequests<ShareOperation, OperationResult>({
    keyOf: (operation) => coordinatorKeyOf(operation.key),
    // Writes with the same epochs succeed or fail together, so they can be merged.
    unitOf: (operation) =>
      operation.kind === 'write' ? `${operation.update.stateEpoch} ${operation.update.leaderEpoch}` : operation,
    send: (brokerId, operations) => this.#send(brokerId, operations),
    noResponse: () => NO_RESPONSE,
  });

  constructor(peers: Pick<BrokerPeers, 'clientOf'>) {
    this.#peers = peers;
  }

  /** Never rejects. */
  run<Operation extends ShareOperation>(
    brokerId: number,
    operation: Operation,
  ): Promise<OperationResult<Operation['kind']>> {
    // The cast is safe because each kind of operation gets its result from that kind's API.
    return this.#requests.send(brokerId, operation) as Promise<OperationResult<Operation['kind']>>;
  }

  async #send(
    brokerId: number,
    operations: readonly ShareOperation[],
  ): Promise<(operation: ShareOperation) => OperationResult> {
    const client = this.#peers.clientOf(brokerId, 'share-state');
    if (client === null) return () => NO_RESPONSE;
    const results = new Map<string, OperationResult>();
    const requests = Map.groupBy(operations, ({ kind, key }) => `${kind} ${key.groupId}`);
    await Promise.all(
      [...requests.values()].map(async (ofRequest) => {
        const { kind, key } = ofRequest[0]!;
        const { groupId } = key;
        try {
          for (const { result, ...partition } of await exchange(client, kind, groupId, ofRequest)) {
            results.set(coordinatorKeyOf({ groupId, ...partition }), result);
          }
        } catch (error) {
          if (error instanceof NodeUnavailableError) throw error;
          // A request that cannot be encoded must not fail the requests of other groups.
          const failed = failure('UNKNOWN_SERVER_ERROR', `The request cannot be sent to broker ${brokerId}: ${error}`);
          for (const each of ofRequest) results.set(coordinatorKeyOf(each.key), failed);
        }
      }),
    );
    return ({ key }) => results.get(coordinatorKeyOf(key)) ?? NO_RESULT;
  }
}

interface PartitionResult {
  readonly topicId: Uuid;
  readonly partition: number;
  readonly result: OperationResult;
}

/** The operations of one request that name the same partition. There are several only if they are writes. */
type SamePartition<Kind extends OperationKind> = readonly [ShareOperation<Kind>, ...ShareOperation<Kind>[]];

async function exchange(
  client: NodeClient,
  kind: OperationKind,
  groupId: string,
  operations: readonly ShareOperation[],
): Promise<PartitionResult[]> {
  const bodyOf = <Kind extends OperationKind, Fields>(
    _kind: Kind,
    fieldsOf: (same: SamePartition<Kind>) => Fields,
  ) => ({
    groupId,
    topics: [...Map.groupBy(operations, ({ key }) => key.topicId)].map(([topicId, ofTopic]) => ({
      topicId,
      partitions: [...Map.groupBy(ofTopic, ({ key }) => key.partition)].map(([partition, same]) => ({
        partition,
        // The cast is safe because all operations of a request have the same kind, and no group is empty.
        ...fieldsOf(same as unknown as SamePartition<Kind>),
      })),
    })),
  });

  switch (kind) {
    case 'initialize': {
      const api = { request: initializeShareGroupStateRequest, response: initializeShareGroupStateResponse };
      const body = bodyOf(kind, ([{ stateEpoch, startOffset }]) => ({ stateEpoch, startOffset }));
      return resultsOf((await client.send(api, { body })).body, () => null);
    }
    case 'read': {
      const api = { request: readShareGroupStateRequest, response: readShareGroupStateResponse };
      const body = bodyOf(kind, ([{ leaderEpoch }]) => ({ leaderEpoch }));
      return resultsOf((await client.send(api, { body })).body, ({ stateEpoch, startOffset, stateBatches }) => ({
        stateEpoch,
        startOffset,
        stateBatches,
      }));
    }
    case 'write': {
      const api = { request: writeShareGroupStateRequest, response: writeShareGroupStateResponse };
      return resultsOf((await client.send(api, { body: bodyOf(kind, mergedUpdate) })).body, () => null);
    }
    case 'read-summary': {
      const api = { request: readShareGroupStateSummaryRequest, response: readShareGroupStateSummaryResponse };
      const { body } = await client.send(api, { body: bodyOf(kind, () => ({ leaderEpoch: -1 })) });
      return resultsOf(body, ({ stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount }) => ({
        stateEpoch,
        leaderEpoch,
        startOffset,
        deliveryCompleteCount,
      }));
    }
    case 'delete': {
      const api = { request: deleteShareGroupStateRequest, response: deleteShareGroupStateResponse };
      return resultsOf((await client.send(api, { body: bodyOf(kind, () => ({})) })).body, () => null);
    }
  }
}

function mergedUpdate(writes: SamePartition<'write'>): ShareStateUpdate {
  const { stateEpoch, leaderEpoch } = writes[0].update;
  const progress = writes.reduce<ReturnType<typeof furthestProgress>>(
    (furthest, { update }) => furthestProgress(furthest, update),
    writes[0].update,
  );
  const batches = writes.flatMap(({ update }) => update.stateBatches);
  return { stateEpoch, leaderEpoch, ...progress, stateBatches: mergeStateBatches([], batches, progress.startOffset) };
}

function resultsOf<Partition extends { partition: number; errorCode: number; errorMessage: string | null }>(
  response: { readonly results: readonly { readonly topicId: Uuid; readonly partitions: readonly Partition[] }[] },
  toValue: (partition: Partition) => OperationValues[OperationKind],
): PartitionResult[] {
  return response.results.flatMap(({ topicId, partitions }) =>
    partitions.map((each) => ({
      topicId,
      partition: each.partition,
      result:
        each.errorCode === 0
          ? ({ kind: 'done', value: toValue(each) } as const)
          : failure(errorName(each.errorCode), each.errorMessage),
    })),
  );
}
