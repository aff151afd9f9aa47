import { expect, test } from 'vitest';
import { ottlaIncarnationId } from '../../../src/metadata/broker-kinds.ts';
import { registration, TestController } from './fixture.ts';

test('a mixed cluster refuses to turn on remote storage, but lets a tiered topic change', () => {
  const controller = TestController.withBroker();
  const set = (resourceName: string, name: string, value: string) => {
    const resources = [{ resourceType: 2, resourceName, configs: [{ name, configOperation: 0, value }] }];
    return controller.run('incrementalAlterConfigs', { resources, validateOnly: false }).response[0]!;
  };
  controller.createTopic('before');
  controller.createTopic('after');
  expect(set('before', 'remote.storage.enable', 'true').error).toBe('NONE');
  const incarnationId = ottlaIncarnationId(registration().incarnationId);
  controller.run('registerBroker', {
    hasValidSession: false,
    registration: registration({ brokerId: 2, incarnationId, logDirs: ['BbCdEfGhIjKlMnOpQrStUg'] }),
  });
  expect(set('after', 'remote.storage.enable', 'true').message).toMatch(/both Ottla and Apache Kafka/);
  expect(set('before', 'retention.ms', '1000').error).toBe('NONE');
});
