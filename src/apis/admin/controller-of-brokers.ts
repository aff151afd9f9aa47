/** The controller operations that brokers call. They reject with NOT_CONTROLLER on a standby controller. */
import type { Controller } from '../../controller/controller.ts';

export type ControllerOfBrokers = Pick<
  Controller,
  'registerBroker' | 'brokerHeartbeat' | 'allocateProducerIds' | 'alterPartition' | 'assignReplicasToDirs'
>;
