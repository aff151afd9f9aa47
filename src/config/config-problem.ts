/** The reason why configs were rejected, as the name of a Kafka error code and a message. */
export interface ConfigProblem {
  readonly error: 'INVALID_CONFIG' | 'INVALID_REQUEST' | 'INVALID_TOPIC_EXCEPTION';
  readonly message: string;
}
