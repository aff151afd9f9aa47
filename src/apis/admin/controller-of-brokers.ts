/** The controller operations that are available to brokers. A standby controller rejects them with NOT_CONTROLLER. */
import type { Controller } from '../../controller/controller.ts';

export type ControllerOfBrokers = Pick<
  Controller,
  'registerBroker' | 'brokerHeartbeat' | 'allocateProducerIds' | 'alterPartition' | 'assignReplicasToDirs'
>;
