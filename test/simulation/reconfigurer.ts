/**
 * An admin client that changes, during an outage, the conditions under which records were acknowledged. It reassigns partitions, cancels
 * reassignments, and changes `min.insync.replicas`. A request covers several partitions, so that one outage meets many combinations.
 */
import { errorName } from '../../src/wire/errors.ts';
import {
  alterPartitionReassignmentsRequest,
  alterPartitionReassignmentsResponse,
} from '../../src/wire/schema/alter-partition-reassignments.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../src/wire/schema/incremental-alter-configs.ts';
import { shuffled } from './administrator.ts';
import { Client, type ClientOptions } from './client.ts';
import type { ExistingPartition } from './existing-partition.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';
import type { Watch } from './watch.ts';

export const RECONFIGURATIONS = ['reassignment', 'cancelled reassignment', 'min.insync.replicas change'] as const;
export type Reconfiguration = (typeof RECONFIGURATIONS)[number];

const TIMEOUT_MS = 1000;
const TOPIC_RESOURCE = 2;
const BROKER_RESOURCE = 4;
const SET = 0;

export class Reconfigurer {
  readonly #client: Client;
  readonly #cluster: SimulatedCluster;
  readonly #watch: Watch;

  constructor(options: ClientOptions, cluster: SimulatedCluster, watch: Watch) {
    this.#client = new Client(options);
    this.#cluster = cluster;
    this.#watch = watch;
  }

  /** Calls `confirmed` for each request that the controller has accepted. */
  async run(stopped: () => boolean, confirmed: (kind: Reconfiguration, detail: string) => void): Promise<void> {
    const { random } = this.#client.options;
    while (!stopped()) {
      const kind = random.pick(RECONFIGURATIONS);
      const changes = await this.#request(kind);
      if (changes.length > 0) confirmed(kind, `of ${changes.join(', ')}`);
      await this.#client.think(random.nextInt(1000));
    }
  }

  /** Returns a description of each accepted change. */
  #request(kind: Reconfiguration): Promise<string[]> {
    const { random } = this.#client.options;
    const { partitions } = this.#watch;
    switch (kind) {
      case 'reassignment': {
        const some = partitions.filter(() => random.oneIn(4));
        return this.#reassign(some, () =>
          shuffled(this.#cluster.nodeIds, random).slice(0, random.pick([1, 2, 2, 3, 3])),
        );
      }
      case 'cancelled reassignment': {
        const moving = partitions.filter(
          ({ state }) => state.addingReplicas.length + state.removingReplicas.length > 0,
        );
        return this.#reassign(moving, () => null);
      }
      case 'min.insync.replicas change':
        return this.#changeMinIsr([...new Set(partitions.map(({ topic }) => topic))].filter(() => random.oneIn(2)));
    }
  }

  async #reassign(partitions: readonly ExistingPartition[], target: () => number[] | null): Promise<string[]> {
    const topics = [...new Set(partitions.map(({ topic }) => topic))].map((name) => ({
      name,
      partitions: partitions
        .filter(({ topic }) => topic === name)
        .map(({ partition }) => ({ partitionIndex: partition, replicas: target() })),
    }));
    const response = await this.#client.ask(
      this.#client.anyBroker(),
      { request: alterPartitionReassignmentsRequest, response: alterPartitionReassignmentsResponse },
      { body: { timeoutMs: TIMEOUT_MS, topics } },
    );
    return (response?.responses ?? []).flatMap(({ name, partitions: results }) =>
      results.filter(isAccepted).map(({ partitionIndex }) => `${name}-${partitionIndex}`),
    );
  }

  /** Sometimes changes the cluster's default instead of the topics. */
  async #changeMinIsr(topics: readonly string[]): Promise<string[]> {
    const { random } = this.#client.options;
    const value = random.pick(['1', '1', '2', '2', '3']);
    const configs = [{ name: 'min.insync.replicas', configOperation: SET, value }];
    const resources = random.oneIn(4)
      ? [{ resourceType: BROKER_RESOURCE, resourceName: '', configs }]
      : topics.map((resourceName) => ({ resourceType: TOPIC_RESOURCE, resourceName, configs }));
    const response = await this.#client.ask(
      this.#client.anyBroker(),
      { request: incrementalAlterConfigsRequest, response: incrementalAlterConfigsResponse },
      { body: { resources, validateOnly: false } },
    );
    const accepted = response?.responses.filter(isAccepted) ?? [];
    return accepted.map(({ resourceName }) => `${resourceName || 'the cluster'} to ${value}`);
  }
}

function isAccepted({ errorCode }: { readonly errorCode: number }): boolean {
  return errorName(errorCode) === 'NONE';
}
