// The error classes that the library exports, apart from ConfigError. This file's type declarations are published with
// the package, so its imports are kept to a minimum.

import { OttlaError, type OttlaErrorCode } from '../base/ottla-error.ts';
import type { ErrorName } from '../wire/errors.ts';

interface Details {
  /** OTTLA_START_FAILED if omitted. */
  readonly code?: OttlaErrorCode;
  readonly cause?: unknown;
}

/** A broker could not start. The message says why and what to do. */
export class StartError extends OttlaError {
  override name = 'StartError';
  readonly code: OttlaErrorCode;

  constructor(message: string, { code = 'OTTLA_START_FAILED', ...options }: Details = {}) {
    super(message, options);
    this.code = code;
  }
}

/** A cluster could not start, or a method of `Cluster` failed. The message says why and what to do. */
export class ClusterError extends OttlaError {
  override name = 'ClusterError';
  readonly code: OttlaErrorCode;

  constructor(message: string, { code = 'OTTLA_START_FAILED', ...options }: Details = {}) {
    super(message, options);
    this.code = code;
  }
}

/** A topic that was to be created at start was rejected. The message names the topic and the reason. */
export class WantedTopicError extends OttlaError {
  override name = 'WantedTopicError';
  readonly code = 'OTTLA_TOPIC_NOT_CREATED';
  readonly topic: string;
  /** The name of Kafka's error code, such as INVALID_REPLICATION_FACTOR. */
  readonly error: ErrorName;

  constructor(topic: string, error: ErrorName, message: string) {
    super(`topic ${topic} cannot be created: ${message}`);
    this.topic = topic;
    this.error = error;
  }
}
