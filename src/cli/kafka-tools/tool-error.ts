import type { ErrorName } from '../../wire/errors.ts';

/** A failure whose message is written for the user. It goes to standard error, and the command exits with 1. */
export class ToolError extends Error {
  override name = 'ToolError';
  /** The error code whose exception Kafka's tool reports for this failure. */
  readonly kafkaError: ErrorName | null;

  constructor(message: string, options: ErrorOptions & { kafkaError?: ErrorName } = {}) {
    super(message, options);
    this.kafkaError = options.kafkaError ?? null;
  }
}
