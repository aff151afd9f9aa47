/** The names of the Java client's exceptions, for which scripts search the output of Kafka's commands. */
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { ErrorName } from '../../wire/errors.ts';
import { ToolError } from './tool-error.ts';

/** Every other class is named after its error code, as NotEnoughReplicasException is after NOT_ENOUGH_REPLICAS. */
const IRREGULAR_CLASSES: Readonly<Record<string, string>> = {
  CORRUPT_MESSAGE: 'CorruptRecordException',
  DELEGATION_TOKEN_AUTH_DISABLED: 'DelegationTokenDisabledException',
  DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: 'UnsupportedByAuthenticationException',
  DUPLICATE_SEQUENCE_NUMBER: 'DuplicateSequenceException',
  INVALID_CONFIG: 'InvalidConfigurationException',
  INVALID_PRODUCER_ID_MAPPING: 'InvalidPidMappingException',
  INVALID_REGULAR_EXPRESSION: 'InvalidRegularExpression',
  INVALID_TRANSACTION_TIMEOUT: 'InvalidTxnTimeoutException',
  MESSAGE_TOO_LARGE: 'RecordTooLargeException',
  NON_EMPTY_GROUP: 'GroupNotEmptyException',
  OFFSET_METADATA_TOO_LARGE: 'OffsetMetadataTooLarge',
  OUT_OF_ORDER_SEQUENCE_NUMBER: 'OutOfOrderSequenceException',
  RECORD_LIST_TOO_LARGE: 'RecordBatchTooLargeException',
  REQUEST_TIMED_OUT: 'TimeoutException',
  STALE_CONTROLLER_EPOCH: 'ControllerMovedException',
  TOPIC_ALREADY_EXISTS: 'TopicExistsException',
} satisfies Partial<Record<ErrorName, string>>;

/** Returns the qualified class name for the name of an error code. */
export function exceptionOf(error: string): string {
  const words = error
    .replace(/_(ERROR|EXCEPTION|FAILURE)$|(?<=AUTHORIZATION|AUTHENTICATION)_FAILED$/, '')
    .toLowerCase();
  const stem = words.replace(/(?:^|_)(.)/g, (_, initial: string) => initial.toUpperCase());
  const javaPackage = error === 'INVALID_RECORD' ? 'org.apache.kafka.common' : 'org.apache.kafka.common.errors';
  return `${javaPackage}.${IRREGULAR_CLASSES[error] ?? `${stem}Exception`}`;
}

/** A failed login or TLS handshake. It has no `kafkaError`, because a command may exit with 0 after one of those. */
export class AuthenticationError extends TestkitError {
  readonly layer: 'SASL' | 'SSL';

  constructor(layer: 'SASL' | 'SSL', { code, message }: TestkitError) {
    super(code, message);
    this.layer = layer;
  }
}

/** Returns the exception that the Java client would throw for a failure, or null. */
export function exceptionFor(error: Error): string | null {
  if (error instanceof AuthenticationError) return exceptionOf(`${error.layer}_AUTHENTICATION_FAILED`);
  if (!(error instanceof TestkitError || error instanceof ToolError)) return null;
  if (error.kafkaError !== null) return exceptionOf(error.kafkaError);
  return error instanceof TestkitError && error.code === 'OTTLA_TIMEOUT' ? exceptionOf('REQUEST_TIMED_OUT') : null;
}

/** Returns the message, after the name of the exception if there is one. */
export function withException(error: Error): string {
  const exception = exceptionFor(error);
  return exception === null ? error.message : `${exception}: ${error.message}`;
}
