/** Connects the cluster administration APIs to the controller in this process. */

import type { Timer } from '../../base/clock.ts';
import type { Controller } from '../../controller/controller.ts';
import type { ClusterController } from './cluster-controller.ts';
import { withinTimeout } from './within-timeout.ts';

export class LocalClusterController implements ClusterController {
  readonly #controller: Controller;
  readonly #timer: Timer;

  constructor(options: { readonly controller: Controller; readonly timer: Timer }) {
    this.#controller = options.controller;
    this.#timer = options.timer;
  }

  electLeaders(
    command: Parameters<ClusterController['electLeaders']>[0],
  ): ReturnType<ClusterController['electLeaders']> {
    return withinTimeout(this.#timer, command.timeoutMs, () => this.#controller.electLeaders(command));
  }

  alterPartitionReassignments(
    command: Parameters<ClusterController['alterPartitionReassignments']>[0],
  ): ReturnType<ClusterController['alterPartitionReassignments']> {
    return withinTimeout(this.#timer, command.timeoutMs, () => this.#controller.alterPartitionReassignments(command));
  }

  listPartitionReassignments(
    command: Parameters<ClusterController['listPartitionReassignments']>[0],
  ): ReturnType<ClusterController['listPartitionReassignments']> {
    // Kafka applies no timeout to this read-only request.
    return this.#controller.listPartitionReassignments(command);
  }

  unregisterBroker(brokerId: number): ReturnType<ClusterController['unregisterBroker']> {
    return this.#controller.unregisterBroker(brokerId);
  }

  unregisterController(controllerId: number): ReturnType<ClusterController['unregisterController']> {
    return this.#controller.unregisterController(controllerId);
  }

  updateFeatures(
    command: Parameters<ClusterController['updateFeatures']>[0],
  ): ReturnType<ClusterController['updateFeatures']> {
    return this.#controller.updateFeatures(command);
  }
}
