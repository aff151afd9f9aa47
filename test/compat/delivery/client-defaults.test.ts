// The manual's recipe, with services that keep the defaults of confluent-kafka.
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { SHARD_CONFIG } from '../../support/clusters/short-waits.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { prepareService, startService, TOPICS } from './services.ts';

const python = await prepareService('librdkafka');
const ORDERS = Array.from({ length: 1000 }, (_, n) => ({ key: `order-${n}`, value: `${n}` }));

describe.skipIf(python.kind === 'missing').concurrent(suiteTitle('client defaults under chaos', python), () => {
  test.for([
    ['timer', 1, /\d+ lost of 1000/],
    ['timer', 3, /\d+ lost of 1000/],
    ['latest', 1, /^passed$/],
  ] as const)(
    '%s with %i brokers',
    { timeout: 180_000 },
    async ([variant, brokers, verdict], { expect, onTestFinished }) => {
      const kafka = await Broker.start({ port: 0, ephemeral: true, topics: TOPICS, config: SHARD_CONFIG, brokers });
      const start = () =>
        startService(
          [toolsOf(python)[0], join(import.meta.dirname, 'copy_orders.py')],
          variant,
          kafka.bootstrapServers,
        );
      let service = start();
      onTestFinished(() => service.stop('SIGKILL').then(() => kafka.stop()));
      await expect.poll(() => service.output().match(/at the end/g)?.length, { timeout: 60_000 }).toBe(3);
      const crash = async () => {
        await service.stop('SIGKILL');
        service = start();
      };
      const chaos = await kafka.chaos({ seed: 7, crash });
      await kafka.produce('orders', ORDERS);
      const report = await chaos.stop({ afterFaults: 20 });
      await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs: 30_000 });
      const outcome = await kafka.verifyDelivery({ from: 'orders', to: 'paid' }).then(() => 'passed', String);
      expect(outcome, JSON.stringify(report, null, 2)).toMatch(verdict);
    },
  );
});
