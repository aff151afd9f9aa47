/** The table of all operations, and the function that runs one for a caller. */

import { CLUSTER_RESOURCE_NAME, displayName } from '../../security/authorization/acl-types.ts';
import { checkedInput } from '../client/checked-input.ts';
import { TestkitError } from '../public/errors.ts';
import { DEFINITIONS, type OperationName, type Output } from '../public/operations.ts';
import { adviceOperations } from './advice/operations.ts';
import { brokerOperations } from './brokers/operations.ts';
import { browseOperations } from './browse/operations.ts';
import { chaosOperations } from './chaos/operations.ts';
import { connectedClientOperations } from './clients/operations.ts';
import { clusterOperations } from './cluster/operations.ts';
import { explainedDeliveryOperations } from './delivery/broker-operations.ts';
import { eventOperations } from './events/operations.ts';
import { explainOperations } from './explain/operations.ts';
import { faultOperations } from './faults/operations.ts';
import { KAFKA_OPERATIONS } from './kafka-operations.ts';
import { kdcOperations } from './kdc/operations.ts';
import { loginOperations } from './logins/operations.ts';
import type { Complete, OperationTable } from './operation.ts';
import { overviewOperations } from './overview/operations.ts';
import { recordOperations } from './records/operations.ts';
import { reportOperations } from './report/operations.ts';
import { explainedWaits } from './report/timed-out-waits.ts';
import { resetOperations } from './reset/operations.ts';
import type { Session } from './session.ts';
import { snapshotOperations } from './snapshots/operations.ts';
import { timeOperations } from './time/operations.ts';

export const IMPLEMENTATIONS = {
  ...recordOperations,
  ...browseOperations,
  ...KAFKA_OPERATIONS,
  ...explainedWaits,
  ...explainedDeliveryOperations,
  ...clusterOperations,
  ...brokerOperations,
  ...faultOperations,
  ...chaosOperations,
  ...timeOperations,
  ...kdcOperations,
  ...loginOperations,
  ...resetOperations,
  ...snapshotOperations,
  ...eventOperations,
  ...connectedClientOperations,
  ...adviceOperations,
  ...explainOperations,
  ...reportOperations,
  ...overviewOperations,
};

export const OPERATIONS: OperationTable<OperationName> = IMPLEMENTATIONS satisfies Complete<typeof IMPLEMENTATIONS>;

export async function runOperation<Name extends OperationName>(
  session: Session,
  name: Name,
  input: unknown,
): Promise<Output<Name>> {
  const operation = OPERATIONS[name];
  const [first, ...alternatives] = DEFINITIONS[name].permissions;
  // Any other operation sends Kafka requests on the caller's behalf, and the brokers authorize each of those.
  const clusterAccess = first?.[1] === 'CLUSTER' && alternatives.length === 0 ? first[0] : null;
  if (clusterAccess !== null && !session.permissions().allows(clusterAccess, 'CLUSTER', CLUSTER_RESOURCE_NAME)) {
    const message = `This call needs the ${displayName(clusterAccess)} permission on the cluster.`;
    throw new TestkitError('OTTLA_NOT_AUTHORIZED', message, { kafkaError: 'CLUSTER_AUTHORIZATION_FAILED' });
  }
  return operation.run(session, checkedInput<typeof name>(operation, input));
}
