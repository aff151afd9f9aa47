import { expect, test } from 'vitest';
import type { ConfigChange } from '../../../src/controller/config-control.ts';
import { newControlRecord } from '../../../src/controller/control-record.ts';
import { featureLevelRecord } from '../../../src/wire/schema/feature-level-record.ts';
import { TestController } from './fixture.ts';

const SET = 0;
const DELETE = 1;
const APPEND = 2;
const SUBTRACT = 3;

function alter(controller: TestController, resourceType: number, resourceName: string, ...configs: ConfigChange[]) {
  const resources = [{ resourceType, resourceName, configs }];
  const { records, response } = controller.run('incrementalAlterConfigs', { resources, validateOnly: false });
  const { error, message } = response[0]!;
  return { records, error, message };
}

const change = (name: string, configOperation: number, value: string | null): ConfigChange => ({
  name,
  configOperation,
  value,
});

test('APPEND and SUBTRACT start from the default of a list', () => {
  const controller = TestController.withBroker();
  controller.createTopic('t');
  const value = () => controller.machine.configs.resource(2, 't').get('cleanup.policy');
  alter(controller, 2, 't', change('cleanup.policy', APPEND, 'compact'));
  expect(value()).toBe('delete,compact');
  alter(controller, 2, 't', change('cleanup.policy', SUBTRACT, 'delete'));
  expect(value()).toBe('compact');
  alter(controller, 2, 't', change('cleanup.policy', APPEND, 'delete,'));
  expect(value()).toBe('compact,delete');
  expect(alter(controller, 2, 't', change('retention.ms', APPEND, '1'))).toMatchObject({
    error: 'INVALID_CONFIG',
    message: 'APPEND needs a config of type LIST, which retention.ms is not. Use SET.',
  });
});

test('an unchanged value writes a record only for broker configs, so that brokers reload it', () => {
  const controller = TestController.withBroker();
  controller.createTopic('t');
  alter(controller, 2, 't', change('retention.ms', SET, '1'));
  expect(alter(controller, 2, 't', change('retention.ms', SET, '1')).records).toEqual([]);
  alter(controller, 4, '1', change('ssl.keystore.location', SET, 'a'));
  expect(alter(controller, 4, '1', change('ssl.keystore.location', SET, 'a')).records).toEqual([
    ['ConfigRecord', 0, { resourceType: 4, resourceName: '1', name: 'ssl.keystore.location', value: 'a' }],
  ]);
});

test('each resource is altered atomically, independently of the others in the request', () => {
  const controller = TestController.withBroker();
  controller.createTopic('t');
  const resources = [
    { resourceType: 2, resourceName: 't', configs: [change('a', SET, '1'), change('b', SET, 'bad')] },
    { resourceType: 2, resourceName: 'nowhere', configs: [change('a', SET, '1')] },
    { resourceType: 32, resourceName: 'g', configs: [change('a', SET, '1')] },
  ];
  const { records, response } = controller.run('incrementalAlterConfigs', { resources, validateOnly: false });
  expect(response.map(({ error, message }) => [error, message])).toEqual([
    ['INVALID_CONFIG', 'bad is bad'],
    ['UNKNOWN_TOPIC_OR_PARTITION', "There is no topic 'nowhere'. Create it first."],
    ['NONE', null],
  ]);
  expect(records).toEqual([['ConfigRecord', 0, { resourceType: 32, resourceName: 'g', name: 'a', value: '1' }]]);
});

test('with ELR, min.insync.replicas cannot be deleted for the cluster or set per broker (KIP-966)', () => {
  const controller = TestController.withBroker();
  const name = 'min.insync.replicas';
  expect(alter(controller, 4, '', change(name, DELETE, null))).toMatchObject({
    error: 'INVALID_CONFIG',
    message:
      'Cluster-level min.insync.replicas is required by eligible leader replicas (ELR). ' +
      'Change its value instead of deleting it.',
  });
  expect(alter(controller, 4, '1', change(name, SET, '2')).message).toBe(
    'Broker-level values of min.insync.replicas conflict with eligible leader replicas (ELR). ' +
      'Set the cluster-wide default or a topic config instead.',
  );
  expect(alter(controller, 4, '1', change(name, DELETE, null)).error).toBe('INVALID_CONFIG');
  expect(alter(controller, 4, '', change(name, SET, '2')).records).toEqual([
    ['ConfigRecord', 0, { resourceType: 4, resourceName: '', name, value: '2' }],
    ['ClearElrRecord', 0, { topicName: '' }],
  ]);
});

test('APPEND cannot make a value longer than the protocol allows', () => {
  const controller = TestController.withBroker();
  controller.createTopic('t');
  const half = 'x'.repeat(20_000);
  expect(alter(controller, 2, 't', change('list.key', SET, half)).error).toBe('NONE');
  expect(alter(controller, 2, 't', change('list.key', APPEND, `${half}y`))).toMatchObject({
    error: 'INVALID_CONFIG',
    message: 'The new value of list.key would be longer than the limit of 32767 bytes.',
  });
});

test('cordoning directories requires metadata.version 4.3-IV0', () => {
  const controller = TestController.withBroker();
  const cordon = change('cordoned.log.dirs', SET, '/data');
  expect(alter(controller, 4, '1', cordon).error).toBe('NONE');
  controller.replay([newControlRecord(featureLevelRecord, 0, { name: 'metadata.version', featureLevel: 29 })]);
  expect(alter(controller, 4, '1', cordon)).toMatchObject({
    error: 'INVALID_CONFIG',
    message:
      'cordoned.log.dirs needs metadata.version 30 (4.3-IV0) or higher. Run "kafka-features.sh --bootstrap-server ' +
      'HOST:PORT upgrade --feature metadata.version=30", or start with a new data directory and --release-version 4.3 ' +
      "(releaseVersion: '4.3').",
  });
});

test('the old AlterConfigs replaces everything', () => {
  const controller = TestController.withBroker();
  controller.createTopic('t', {
    configs: [
      { name: 'a', value: '1' },
      { name: 'b', value: '2' },
    ],
  });
  const resources = [{ resourceType: 2, resourceName: 't', configs: [{ name: 'b', value: '3' }] }];
  const { records } = controller.run('alterConfigs', { resources, validateOnly: false });
  expect(records).toEqual([
    ['ConfigRecord', 0, { resourceType: 2, resourceName: 't', name: 'b', value: '3' }],
    ['ConfigRecord', 0, { resourceType: 2, resourceName: 't', name: 'a' }],
  ]);
  expect(Object.fromEntries(controller.machine.configs.resource(2, 't'))).toEqual({ b: '3' });
});
