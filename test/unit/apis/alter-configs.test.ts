import { expect, test } from 'vitest';
import { alterConfigsHandler } from '../../../src/apis/alter-configs.ts';
import { incrementalAlterConfigsHandler } from '../../../src/apis/incremental-alter-configs.ts';
import { decode, encode } from '../../../src/wire/codec.ts';
import { errorName } from '../../../src/wire/errors.ts';
import { alterConfigsRequest, alterConfigsResponse } from '../../../src/wire/schema/alter-configs.ts';
import {
  type IncrementalAlterConfigsRequest,
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../../src/wire/schema/incremental-alter-configs.ts';
import { neverSpent } from '../../support/budgets.ts';
import { testBrokerConfig } from '../config/fixture.ts';
import { contextOf } from './api-fakes.ts';

const context = contextOf(1);

const [TOPIC, BROKER, BROKER_LOGGER] = [2, 4, 8] as const;
const [SET, DELETE, APPEND] = [0, 1, 2] as const;

/** A controller that commits and records every change. */
class RecordingController {
  readonly seen: string[] = [];

  async alterConfigs(resources: readonly { resourceType: number; resourceName: string }[]) {
    return this.#commit(resources);
  }

  async incrementalAlterConfigs(resources: readonly { resourceType: number; resourceName: string }[]) {
    return this.#commit(resources);
  }

  #commit(resources: readonly { resourceType: number; resourceName: string }[]) {
    return resources.map(({ resourceType, resourceName }) => {
      this.seen.push(`${resourceType}:${resourceName}`);
      return resourceName === 'missing'
        ? ({ resourceType, resourceName, error: 'UNKNOWN_TOPIC_OR_PARTITION', message: 'no such topic' } as const)
        : ({ resourceType, resourceName, error: 'NONE', message: null } as const);
    });
  }
}

class Levels {
  readonly byLogger = new Map([
    ['root', 'INFO'],
    ['raft', 'INFO'],
  ]);
  levels = () => this.byLogger;
  setLevel = (logger: string, level: string) => void this.byLogger.set(logger, level);
  unsetLevel = (logger: string) => void this.byLogger.set(logger, 'INFO');
}

type IncrementalResource = IncrementalAlterConfigsRequest['resources'][number];

async function incremental(resources: readonly IncrementalResource[], validateOnly = false) {
  const controller = new RecordingController();
  const loggers = new Levels();
  const handler = incrementalAlterConfigsHandler({
    timeBudget: neverSpent,
    controller,
    loggers,
    brokerConfig: testBrokerConfig(),
  });
  const request = decode(
    incrementalAlterConfigsRequest,
    1,
    encode(incrementalAlterConfigsRequest, 1, { resources: [...resources], validateOnly }),
  );
  const response = await handler.handle(request, context);
  const { responses } = decode(
    incrementalAlterConfigsResponse,
    1,
    encode(incrementalAlterConfigsResponse, 1, response!),
  );
  return {
    answers: responses.map((answer) => [errorName(answer.errorCode), answer.errorMessage]),
    controller,
    loggers,
  };
}

function resource(
  resourceType: number,
  resourceName: string,
  ...configs: [name: string, operation: number, value: string | null][]
): IncrementalResource {
  return {
    resourceType,
    resourceName,
    configs: configs.map(([name, configOperation, value]) => ({ name, configOperation, value })),
  };
}

test("resources that pass the broker's validation go to the controller, and the results keep the request order", async () => {
  const { answers, controller } = await incremental([
    resource(TOPIC, 'a', ['retention.ms', SET, '1']),
    resource(BROKER, '2', ['message.max.bytes', SET, '1']),
    resource(TOPIC, 'missing', ['retention.ms', DELETE, null]),
    resource(BROKER, '', ['message.max.bytes', SET, '1']),
  ]);
  expect(controller.seen).toEqual(['2:a', '2:missing', '4:']);
  expect(answers).toEqual([
    ['NONE', null],
    ['INVALID_REQUEST', 'This is node 1. Send requests about node 2 to that node.'],
    ['UNKNOWN_TOPIC_OR_PARTITION', 'no such topic'],
    ['NONE', null],
  ]);
});

test.each([
  [
    resource(BROKER, '1', ['num.partitions', SET, '2']),
    'Cannot update these configs dynamically, as they need a restart with a changed static configuration: [num.partitions]',
  ],
  [resource(BROKER, 'x', ['message.max.bytes', SET, '2']), 'The resource name x is not a node id. Use an integer.'],
  [
    resource(BROKER, '1', ['message.max.bytes', 7, '2']),
    'Operation 7 is not supported. Use SET, DELETE, APPEND or SUBTRACT.',
  ],
  [
    resource(TOPIC, 't', ['retention.ms', 7, '2']),
    'Operation 7 is not supported. Use SET, DELETE, APPEND or SUBTRACT.',
  ],
  [resource(TOPIC, 't', ['a', SET, null], ['b', APPEND, null]), 'These configs need a value other than null: a, b.'],
  [
    resource(TOPIC, 't', ['a', SET, '1'], ['a', DELETE, null]),
    'The request lists a config key of this resource more than once. List each key once.',
  ],
  [resource(99, 't', ['a', SET, '1']), 'IncrementalAlterConfigs does not support resource type 99.'],
] as const)('the broker rejects %j without forwarding it to the controller', async (refused, message) => {
  const { answers, controller } = await incremental([refused]);
  expect(answers).toEqual([['INVALID_REQUEST', message]]);
  expect(controller.seen).toEqual([]);
});

test('both entries of a duplicate resource are rejected', async () => {
  const { answers } = await incremental([resource(TOPIC, 't'), resource(TOPIC, 'u'), resource(TOPIC, 't')]);
  expect(answers).toEqual([
    ['INVALID_REQUEST', 'The request lists this resource more than once. List it once.'],
    ['NONE', null],
    ['INVALID_REQUEST', 'The request lists this resource more than once. List it once.'],
  ]);
});

test('log levels change immediately, unless validateOnly is set', async () => {
  const change = resource(BROKER_LOGGER, '1', ['raft', SET, 'TRACE']);
  const asked = await incremental([change], true);
  expect(asked.loggers.byLogger.get('raft')).toBe('INFO');
  const { answers, loggers, controller } = await incremental([change]);
  expect(answers).toEqual([['NONE', null]]);
  expect(loggers.byLogger.get('raft')).toBe('TRACE');
  expect(controller.seen).toEqual([]);
});

test.each([
  [['raft', SET, 'LOUD'], 'INVALID_CONFIG', 'Use one of DEBUG, ERROR, FATAL, INFO, TRACE, WARN'],
  [
    ['nobody', SET, 'INFO'],
    'INVALID_CONFIG',
    "There is no logger named nobody. Describe the broker's loggers to list them.",
  ],
  [
    ['root', DELETE, null],
    'INVALID_REQUEST',
    'The root logger must have a level. Set another level instead of deleting it.',
  ],
  [['raft', APPEND, 'INFO'], 'INVALID_REQUEST', 'BROKER_LOGGER resources do not support APPEND. Use SET or DELETE.'],
] as const)('log level change %j is refused', async ([name, operation, value], error, message) => {
  const { answers } = await incremental([resource(BROKER_LOGGER, '1', [name, operation, value])]);
  expect(answers[0]![0]).toBe(error);
  expect(answers[0]![1]).toContain(message);
});

test('legacy AlterConfigs validates each resource, and does not support loggers', async () => {
  const controller = new RecordingController();
  const handler = alterConfigsHandler({ timeBudget: neverSpent, controller, brokerConfig: testBrokerConfig() });
  const request = decode(
    alterConfigsRequest,
    2,
    encode(alterConfigsRequest, 2, {
      resources: [
        { resourceType: TOPIC, resourceName: 't', configs: [{ name: 'retention.ms', value: '1' }] },
        { resourceType: BROKER, resourceName: '1', configs: [{ name: 'message.max.bytes', value: 'x' }] },
        { resourceType: BROKER_LOGGER, resourceName: '1', configs: [] },
        { resourceType: TOPIC, resourceName: 'u', configs: [{ name: 'retention.ms', value: null }] },
      ],
      validateOnly: false,
    }),
  );
  const response = await handler.handle(request, context);
  const { responses } = decode(alterConfigsResponse, 2, encode(alterConfigsResponse, 2, response!));
  expect(controller.seen).toEqual(['2:t']);
  expect(responses.map((answer) => [errorName(answer.errorCode), answer.errorMessage])).toEqual([
    ['NONE', null],
    ['INVALID_REQUEST', 'message.max.bytes cannot be "x". Use an integer that fits the type INT.'],
    ['INVALID_REQUEST', 'AlterConfigs does not support resource type 8.'],
    ['INVALID_REQUEST', 'These configs need a value other than null: retention.ms.'],
  ]);
});
