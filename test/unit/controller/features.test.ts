import { expect, test } from 'vitest';
import type { FeatureUpdate } from '../../../src/controller/feature-control.ts';
import { supportedFeatures } from '../../../src/metadata/features.ts';
import { registration, TestController } from './fixture.ts';

const kraft = {
  level: 1,
  configuredVoters: [] as readonly number[],
  isMember: () => true,
  problem: (level: number) => (level === 1 ? null : 'not all of the voters support it'),
};

function update(controller: TestController, ...updates: FeatureUpdate[]) {
  return controller.run('updateFeatures', { updates, validateOnly: false, kraft });
}

test('a feature is lowered and raised again, each with a record', () => {
  const controller = TestController.withBroker();
  const lower = { name: 'streams.version', level: 0, upgradeType: 'safe downgrade' } as const;
  expect(update(controller, lower)).toEqual({
    response: { error: 'NONE', message: null },
    records: [['FeatureLevelRecord', 0, { name: 'streams.version', featureLevel: 0 }]],
  });
  expect(controller.machine.features.level('streams.version')).toBe(0);
  update(controller, { name: 'streams.version', level: 1, upgradeType: 'upgrade' });
  expect(controller.machine.features.level('streams.version')).toBe(1);
});

test('several updates in one request are atomic', () => {
  const controller = TestController.withBroker();
  const { records, response } = update(
    controller,
    { name: 'streams.version', level: 0, upgradeType: 'safe downgrade' },
    { name: 'share.version', level: 9, upgradeType: 'upgrade' },
  );
  expect(response).toEqual({
    error: 'INVALID_UPDATE_VERSION',
    message: 'Cannot set share.version to level 9. Controller 1 supports only levels 0-2.',
  });
  expect(records).toEqual([]);
});

test('an unknown feature cannot be disabled', () => {
  const controller = TestController.withBroker();
  expect(update(controller, { name: 'nonsense', level: 0, upgradeType: 'safe downgrade' }).response).toMatchObject({
    error: 'INVALID_UPDATE_VERSION',
    message: 'Cannot set nonsense to level 0. There is no feature with that name.',
  });
});

test('a level that a broker does not support is refused', () => {
  const controller = TestController.withBroker();
  update(controller, { name: 'share.version', level: 0, upgradeType: 'safe downgrade' });
  const { 'share.version': _, ...withoutShareVersion } = supportedFeatures;
  controller.addBroker(2, { supportedFeatures: withoutShareVersion });
  expect(update(controller, { name: 'share.version', level: 1, upgradeType: 'upgrade' }).response.message).toBe(
    'Cannot set share.version to level 1. Broker 2 has no support for it.',
  );
});

test('a configured controller that has never registered blocks an upgrade', () => {
  const controller = TestController.withBroker();
  const raise = () =>
    controller.run('updateFeatures', {
      updates: [{ name: 'share.version', level: 2, upgradeType: 'upgrade' }],
      validateOnly: true,
      kraft: { ...kraft, configuredVoters: [1, 2] },
    }).response;
  expect(raise()).toEqual({
    error: 'INVALID_UPDATE_VERSION',
    message:
      'Cannot set share.version to level 2. ' +
      'The levels that controller 2 supports are unknown. Start it so that it registers.',
  });
  const { incarnationId, listeners } = registration();
  controller.run('registerController', {
    registration: { controllerId: 2, incarnationId, listeners, supportedFeatures },
  });
  expect(raise().error).toBe('NONE');
});

test('a controller that does not support a level blocks the upgrade, unless it has left the quorum', () => {
  const controller = TestController.withBroker();
  const { incarnationId, listeners } = registration();
  controller.run('registerController', {
    registration: {
      controllerId: 2,
      incarnationId,
      listeners,
      supportedFeatures: { 'metadata.version': supportedFeatures['metadata.version']! },
    },
  });
  const raise = (isMember: boolean) =>
    controller.run('updateFeatures', {
      updates: [{ name: 'share.version', level: 2, upgradeType: 'upgrade' }],
      validateOnly: true,
      kraft: { ...kraft, isMember: () => isMember },
    }).response;
  expect(raise(true).message).toBe('Cannot set share.version to level 2. Controller 2 has no support for it.');
  expect(raise(false).error).toBe('NONE');
});

test('a metadata.version downgrade that would lose metadata is refused', () => {
  const controller = TestController.withBroker();
  expect(update(controller, { name: 'metadata.version', level: 29, upgradeType: 'safe downgrade' }).response).toEqual({
    error: 'INVALID_UPDATE_VERSION',
    message:
      'Cannot lower metadata.version from level 33 to 29. ' +
      'The lower level cannot represent all metadata, so some could be lost.',
  });
});

test('enabling ELR writes a cluster-wide min.insync.replicas to the log (KIP-966)', () => {
  const controller = TestController.withBroker();
  const elr = 'eligible.leader.replicas.version';
  update(controller, { name: elr, level: 0, upgradeType: 'safe downgrade' });
  const config = (resourceName: string, configOperation: number, value: string | null) =>
    controller.run('incrementalAlterConfigs', {
      resources: [
        { resourceType: 4, resourceName, configs: [{ name: 'min.insync.replicas', configOperation, value }] },
      ],
      validateOnly: false,
    });
  config('', 1, null);
  config('1', 0, '2');
  expect(update(controller, { name: elr, level: 1, upgradeType: 'upgrade' }).records).toEqual([
    ['ConfigRecord', 0, { resourceType: 4, resourceName: '', name: 'min.insync.replicas', value: '1' }],
    ['ConfigRecord', 0, { resourceType: 4, resourceName: '1', name: 'min.insync.replicas' }],
    ['FeatureLevelRecord', 0, { name: elr, featureLevel: 1 }],
  ]);
});

test('a kraft.version upgrade uses control records, so the controller waits for a NoOpRecord after them', () => {
  const controller = TestController.withBroker();
  const raise = (level: number, upgradeType: FeatureUpdate['upgradeType'], ready: boolean) =>
    controller.run('updateFeatures', {
      updates: [{ name: 'kraft.version', level, upgradeType }],
      validateOnly: false,
      kraft: { ...kraft, level: 0, problem: () => (ready ? null : 'not all of the voters support it') },
    });
  expect(raise(1, 'upgrade', false)).toEqual({
    response: { error: 'INVALID_UPDATE_VERSION', message: 'not all of the voters support it' },
    records: [],
  });
  expect(raise(1, 'upgrade', true)).toEqual({
    response: { error: 'NONE', message: null },
    records: [['NoOpRecord', 0, {}]],
  });
  expect(raise(0, 'safe downgrade', true)).toEqual({ response: { error: 'NONE', message: null }, records: [] });
  expect(raise(2, 'upgrade', true).response.message).toBe(
    'Cannot set kraft.version to level 2. Controller 1 supports only levels 0-1.',
  );
});

test('among the levels of 4.4, only 4.4-IV0 and share.version can be downgraded', () => {
  const controller = TestController.withBroker();
  const lower = (name: string, level: number) =>
    update(controller, { name, level, upgradeType: 'safe downgrade' }).response.error;
  expect(lower('share.version', 1)).toBe('NONE');
  for (const [level, error] of [
    [33, 'INVALID_UPDATE_VERSION'],
    [32, 'INVALID_UPDATE_VERSION'],
    [31, 'NONE'],
  ] as const) {
    controller.machine.features.replay({ name: 'metadata.version', featureLevel: level });
    expect(lower('metadata.version', level - 1)).toBe(error);
  }
});

test('a controller is unregistered once, unless it is the active one or metadata.version is too low', () => {
  const controller = TestController.withBroker();
  const { incarnationId, listeners } = registration();
  for (const controllerId of [1, 2, 3]) {
    controller.run('registerController', {
      registration: { controllerId, incarnationId, listeners, supportedFeatures },
    });
  }
  const unregister = (controllerId: number) => controller.run('unregisterController', { controllerId });
  expect(unregister(1).response.error).toBe('INVALID_REQUEST');
  expect(unregister(2).records).toEqual([['UnregisterControllerRecord', 0, { controllerId: 2 }]]);
  expect(unregister(2).response.error).toBe('CONTROLLER_ID_NOT_REGISTERED');
  controller.machine.features.replay({ name: 'metadata.version', featureLevel: 32 });
  expect(unregister(3)).toEqual({
    records: [],
    response: {
      error: 'UNSUPPORTED_VERSION',
      message:
        'Unregistering a controller needs metadata.version 33 (4.4-IV2) or higher. Run "kafka-features.sh ' +
        '--bootstrap-server HOST:PORT upgrade --feature metadata.version=33", or start with a new data directory and ' +
        "--release-version 4.4 (releaseVersion: '4.4').",
    },
  });
});
