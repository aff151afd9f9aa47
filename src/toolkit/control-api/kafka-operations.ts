/** The operations that need only the Kafka protocol or a registry's API. The CLI runs them itself, against Apache Kafka too. */

import { adminOperations } from './admin/operations.ts';
import { configOperations } from './configs/operations.ts';
import { copyOperations } from './copy/operations.ts';
import { deliveryOperations } from './delivery/operations.ts';
import { schemaOperations } from './schemas/operations.ts';
import { securityOperations } from './security/operations.ts';
import { transactionOperations } from './transactions/operations.ts';

export const KAFKA_OPERATIONS = {
  ...adminOperations,
  ...configOperations,
  ...deliveryOperations,
  ...copyOperations,
  ...schemaOperations,
  ...securityOperations,
  ...transactionOperations,
};
