import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { javaScriptClients } from './clients/programs.ts';

it("Confluent's deserializer fails during an outage of the registry, and recovers", async () => {
  const require = createRequire(join(await javaScriptClients(), 'package.json'));
  const { AvroDeserializer, SchemaRegistryClient, SerdeType } = require('@confluentinc/schemaregistry');
  const kafka = await Broker.start({ port: 0, ephemeral: true });
  onTestFinished(() => kafka.stop());
  await kafka.registerSchema('t-value', {
    schema: { type: 'record', name: 'A', fields: [{ name: 'n', type: 'int' }] },
  });
  for (const [effect, message] of [
    [{ error: '503' }, /injected/],
    [{ disconnect: true }, /hang up|ECONNRESET/],
    [{ delayMs: 60_000 }, /timeout/],
  ] as const) {
    const client = new SchemaRegistryClient({
      baseURLs: [`http://${kafka.bootstrapServers}`],
      maxRetries: 0,
      createAxiosDefaults: { timeout: 2000, proxy: false },
    });
    const deserializer = new AvroDeserializer(client, SerdeType.VALUE, {});
    const read = () => deserializer.deserialize('t', Buffer.from([0, 0, 0, 0, 1, 14]));
    const outage = await kafka.fault({ api: 'SchemaRegistry', times: 'always', ...effect });
    await expect(read()).rejects.toThrow(message);
    await outage.remove();
    expect(await read()).toEqual({ n: 7 });
  }
}, 450_000);
