/**
 * The bit fields of authorized operations (KIP-430), in which the bit index is the code of an ACL operation. Without an
 * authorizer, every operation that applies to the resource is allowed.
 */
import { KafkaError } from '../../wire/errors.ts';

const READ = 1 << 3;
const WRITE = 1 << 4;
const CREATE = 1 << 5;
const DELETE = 1 << 6;
const ALTER = 1 << 7;
const DESCRIBE = 1 << 8;
const CLUSTER_ACTION = 1 << 9;
const DESCRIBE_CONFIGS = 1 << 10;
const ALTER_CONFIGS = 1 << 11;
const IDEMPOTENT_WRITE = 1 << 12;

/** The value of the field if the client did not request the authorized operations. */
export const OPERATIONS_OMITTED = -2147483648;

export const ALL_TOPIC_OPERATIONS =
  READ | WRITE | CREATE | DELETE | ALTER | DESCRIBE | DESCRIBE_CONFIGS | ALTER_CONFIGS;
export const ALL_GROUP_OPERATIONS = READ | DELETE | DESCRIBE | DESCRIBE_CONFIGS | ALTER_CONFIGS;
export const ALL_CLUSTER_OPERATIONS =
  CREATE | ALTER | DESCRIBE | CLUSTER_ACTION | DESCRIBE_CONFIGS | ALTER_CONFIGS | IDEMPOTENT_WRITE;

/** Returns a `handle` function that fails every ACL request with SECURITY_DISABLED. */
export function withoutAuthorizer(message: string): () => never {
  return () => {
    throw new KafkaError('SECURITY_DISABLED', message);
  };
}
