/** What one broker saw clients fetch, write and commit during the latest run of chaos. */

import { isOwnClient } from '../../../base/client-traits.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import type { ProduceRequest, ProduceResponse } from '../../../wire/schema/produce.ts';
import type { Place, RecordPath } from '../../client/delivery/record-path.ts';
import { ReusedSequences } from '../advice/reused-sequences.ts';
import { ClientGate, type ClientRequest } from '../faults/client-gate.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import { type Fact, factsOf, type TopicFields } from './observations.ts';

export const OBSERVATIONS_MAX = 20_000;
/** Clients choose the names, so a request with a longer one is not recorded. */
const NAME_LENGTH_MAX = 255;
const PER_ACTION_MAX = 20;

export interface Observation extends Fact {
  readonly time: number;
  readonly nodeId: number;
  /** Orders one broker's observations within a millisecond. */
  readonly sequence: number;
  readonly clientId: string;
}

class History {
  runId: string | null = null;
  #ring: Observation[] = [];
  #count = 0;

  get hasDropped(): boolean {
    return this.#count > OBSERVATIONS_MAX;
  }

  /** Returns the oldest first. */
  observations(): Observation[] {
    const oldest = this.#count % OBSERVATIONS_MAX;
    return this.#ring.slice(oldest).concat(this.#ring.slice(0, oldest)).sort(byTime);
  }

  record(node: TestkitNode, { handler, body, context }: ClientRequest, response: object | null): void {
    // The CLI's own check fetches every record.
    if (response === null || isOwnClient(context.connection.clientSoftwareName)) return;
    const origin = { time: node.clock.nowMs(), nodeId: node.nodeId, clientId: context.clientId ?? '' };
    try {
      for (const fact of factsOf(handler.request.name, body, response, (topic, index) => keyOf(node, topic, index))) {
        const names = [origin.clientId, fact.group ?? '', fact.transaction?.transactionalId ?? ''];
        if (names.some(({ length }) => length > NAME_LENGTH_MAX)) return;
        const sequence = this.#count++;
        this.#ring[sequence % OBSERVATIONS_MAX] = { ...fact, ...origin, sequence };
      }
    } catch (error) {
      // A corrupt batch must reach the consumer as it does without chaos.
      if (!(error instanceof RecordError)) throw error;
    }
  }

  clear(): void {
    this.runId = null;
    this.#ring = [];
    this.#count = 0;
  }
}

/** The key has the topic's ID, so that a topic which is created again does not inherit a history. */
function keyOf(node: TestkitNode, { name, topic, topicId }: TopicFields, partition: number): string {
  return `${node.image().topicsByName.get(name || topic || '')?.topicId ?? topicId} ${partition}`;
}

/** A broker may be assigned the same run again, and then keeps what it has recorded. */
export function startHistory(node: TestkitNode, runId: string): void {
  const history = node.lasting(History);
  if (history.runId !== runId) history.clear();
  history.runId = runId;
  const sequences = new ReusedSequences(node);
  node.service(ClientGate).observer = (request, response) => {
    history.record(node, request, response);
    if (response === null || request.handler.request.name !== 'ProduceRequest') return;
    sequences.compare(request.context, request.body as object as ProduceRequest, response as object as ProduceResponse);
  };
}

export function stopHistory({ interception: { interceptor } }: TestkitNode): void {
  if (interceptor instanceof ClientGate) interceptor.observer = null;
}

/** Whether chaos has run since the last reset. */
export function hasHistory(node: TestkitNode): boolean {
  return node.lasting(History).runId !== null;
}

export function clearHistory(node: TestkitNode): void {
  stopHistory(node);
  node.lasting(History).clear();
}

/** Returns the first observations about each record, or null if the broker has no history of the run. */
export const readHistory: NodeOperation<
  { runId: string; paths: readonly RecordPath[] },
  { byPath: Observation[][]; hasDropped: boolean } | null
> = {
  name: 'delivery.history',
  worksWhileDown: true,
  run(node, { runId, paths }) {
    const history = node.lasting(History);
    if (history.runId !== runId) return null;
    const all = history.observations();
    const covering = (wanted: Fact['action'], { topic, partition, offset }: Place): Observation[] => {
      const key = keyOf(node, { topic }, partition);
      const covers = ({ action, range }: Fact): boolean =>
        action === wanted && range!.startOffset <= offset && offset < range!.endOffset && range!.partitionKey === key;
      return all.filter(covers).slice(0, PER_ACTION_MAX);
    };
    const byPath = paths.map(({ input, outputs }) => [
      ...covering('fetch', input),
      ...covering('commit', input),
      ...new Set(outputs.flatMap((output) => covering('write', output))),
    ]);
    return { byPath, hasDropped: history.hasDropped };
  },
};

/** Returns, for each observation within a transaction, the first end of a transaction that its producer then requested. */
export const readTransactionEnds: NodeOperation<readonly Observation[], (Observation | null)[]> = {
  name: 'delivery.transactionEnds',
  worksWhileDown: true,
  run(node, observations) {
    const all = node.lasting(History).observations();
    const ends = all.filter(({ range }) => range === undefined);
    const isEndOf = (end: Observation, earlier: Observation): boolean =>
      end.transaction!.producerId === earlier.transaction?.producerId &&
      end.transaction!.producerEpoch === earlier.transaction.producerEpoch &&
      byTime(earlier, end) <= 0;
    return observations.map((earlier) => ends.find((end) => isEndOf(end, earlier)) ?? null);
  },
};

export function byTime(a: Observation, b: Observation): number {
  return a.time - b.time || (a.nodeId === b.nodeId ? a.sequence - b.sequence : 0);
}
