/** The operations and resource types of Kafka's ACLs, with the codes that they have on the wire and in metadata records. */

export const OPERATION_CODES = {
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
  CREATE_TOKENS: 13,
  DESCRIBE_TOKENS: 14,
  TWO_PHASE_COMMIT: 15,
} as const;

export type Operation = keyof typeof OPERATION_CODES;

export const RESOURCE_TYPE_CODES = {
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
  USER: 7,
} as const;

export type ResourceType = keyof typeof RESOURCE_TYPE_CODES;

/** The name of the only resource of type CLUSTER. */
export const CLUSTER_RESOURCE_NAME = 'kafka-cluster';
