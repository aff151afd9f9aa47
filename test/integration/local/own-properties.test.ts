import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';

test.each([{}, { brokers: 1 }])('a program can assign the properties that releases added to %j', async (options) => {
  const broker = await Broker.start({ port: 0, ephemeral: true, ...options });
  onTestFinished(() => broker.stop());
  const own = { host: 'a', port: '1', schemaRegistryUrl: 'b', caCertificate: 'c', kerberos: 'd', oidcTokenUrl: 'e' };

  Object.assign(broker, { port: 0 }, own);

  expect({ ...broker }).toMatchObject(own);
  expect(broker.kafkajsConfig().brokers).toEqual([broker.bootstrapServers]);
});
