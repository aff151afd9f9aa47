/**
 * A code never changes its meaning, and is the same for a broker and a cluster. `docs/embedding.md` lists the codes.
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
  | 'OTTLA_CLUSTER_FAILED';

/**
 * The base class of the errors that the library rejects with. Programs test `code`; the message is for people and may
 * change.
 */
export abstract class OttlaError extends Error {
  abstract readonly code: OttlaErrorCode;
}
