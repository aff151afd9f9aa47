/**
 * Implements dynamic log levels (KIP-412). This module defines the logger interface that IncrementalAlterConfigs and
 * DescribeConfigs use, and the rules for changing a level. There is a `root` logger, and one logger per source folder.
 */
import { configOperation } from '../../config/incremental-configs.ts';
import type { ErrorName } from '../../wire/errors.ts';

export interface LoggerLevels {
  /** Maps each logger to its level, using Kafka's names: TRACE, DEBUG, INFO, WARN, ERROR, FATAL. */
  levels(): ReadonlyMap<string, string>;
  setLevel(logger: string, level: string): void;
  /** Makes the logger inherit the level of `root` again. */
  unsetLevel(logger: string): void;
}

export interface LoggerChange {
  readonly name: string;
  readonly configOperation: number;
  readonly value: string | null;
}

export interface Problem {
  readonly error: ErrorName;
  readonly message: string;
}

const rootLogger = 'root';
const validLevels: readonly string[] = ['DEBUG', 'ERROR', 'FATAL', 'INFO', 'TRACE', 'WARN'];

/** Validates all changes first, and applies either all of them or none. */
export function alterLoggerLevels(
  loggers: LoggerLevels,
  changes: readonly LoggerChange[],
  validateOnly: boolean,
): Problem | null {
  for (const change of changes) {
    const problem = changeProblem(loggers, change);
    if (problem !== null) return problem;
  }
  if (validateOnly) return null;
  for (const { name, configOperation: operation, value } of changes) {
    if (operation === configOperation.SET && value !== null) loggers.setLevel(name, value);
    else loggers.unsetLevel(name);
  }
  return null;
}

function changeProblem(loggers: LoggerLevels, change: LoggerChange): Problem | null {
  const { name, configOperation: operation, value } = change;
  switch (operation) {
    case configOperation.APPEND:
    case configOperation.SUBTRACT: {
      const word = operation === configOperation.APPEND ? 'APPEND' : 'SUBTRACT';
      return invalidRequest(`BROKER_LOGGER resources do not support ${word}. Use SET or DELETE.`);
    }
    case configOperation.SET:
    case configOperation.DELETE:
      break;
    default:
      return invalidRequest(`BROKER_LOGGER resources do not support operation ${operation}. Use SET or DELETE.`);
  }
  if (!loggers.levels().has(name)) {
    return {
      error: 'INVALID_CONFIG',
      message: `There is no logger named ${name}. Describe the broker's loggers to list them.`,
    };
  }
  if (operation === configOperation.SET && (value === null || !validLevels.includes(value))) {
    return {
      error: 'INVALID_CONFIG',
      message: `Logger ${name} cannot have the level ${value}. Use one of ${validLevels.join(', ')}.`,
    };
  }
  if (operation === configOperation.DELETE && name === rootLogger) {
    return invalidRequest(`The ${rootLogger} logger must have a level. Set another level instead of deleting it.`);
  }
  return null;
}

function invalidRequest(message: string): Problem {
  return { error: 'INVALID_REQUEST', message };
}

/** Parses the name of a broker resource. Returns null if it is not a 32-bit integer. */
export function parseNodeId(name: string): number | null {
  return /^[+-]?[0-9]{1,10}$/.test(name) && Math.abs(Number(name)) < 2 ** 31 ? Number(name) : null;
}
