/**
 * The values of `OttlaError.code`. A code never changes its meaning, and an embedded broker and an embedded cluster use
 * the same codes. `docs/testing/embedding.md` lists them.
 */
export type OttlaErrorCode =
  | 'OTTLA_INVALID_CONFIG'
  | 'OTTLA_INVALID_OPTION'
  | 'OTTLA_PORT_IN_USE'
  | 'OTTLA_DIRECTORY_LOCKED'
  | 'OTTLA_TOPIC_NOT_CREATED'
  | 'OTTLA_START_FAILED'
  | 'OTTLA_NO_SUCH_BROKER'
  | 'OTTLA_NOT_RUNNING'
  | 'OTTLA_CLUSTER_FAILED'
  | 'OTTLA_INVALID_ARGUMENT'
  | 'OTTLA_NOT_FOUND'
  | 'OTTLA_ALREADY_EXISTS'
  | 'OTTLA_TIMEOUT'
  | 'OTTLA_NOT_AUTHENTICATED'
  | 'OTTLA_NOT_AUTHORIZED'
  | 'OTTLA_NOT_ENABLED'
  | 'OTTLA_LIMIT_EXCEEDED'
  | 'OTTLA_FAULT_NOT_HIT'
  | 'OTTLA_DELIVERY_VIOLATED'
  | 'OTTLA_CRASH_SURVIVED'
  | 'OTTLA_REQUEST_FAILED'
  | 'OTTLA_UNREACHABLE';

/**
 * The base class of the errors with which the library's promises reject. Programs should check `code`, because the
 * message is written for people and may change.
 */
export abstract class OttlaError extends Error {
  abstract readonly code: OttlaErrorCode;
}
