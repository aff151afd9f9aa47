import { test } from 'vitest';
import { Broker } from '../../../src/index.ts';

/** The session of 9 s begins with the last heartbeat, which is usually at most 2 s before the kill. */
const WAIT_MIN_MS = 4000;

test.concurrent.for([
  ['a reset', 3, (kafka) => kafka.reset()],
  ['a read', 3, (kafka) => kafka.records('orders')],
  ['a restart', 1, (kafka) => kafka.restart(1)],
])(
  "without shortcuts, %s waits for a killed broker's session to expire",
  { timeout: 90_000 },
  async ([, brokers, operation], { expect, onTestFinished }) => {
    const topics = [{ name: 'orders', partitions: 3, replicas: brokers }];
    const kafka = await Broker.start({ port: 0, ephemeral: true, shortcuts: false, brokers, topics });
    onTestFinished(() => kafka.stop());
    const killedMs = performance.now();
    await kafka.kill(kafka.controllerId);
    await operation(kafka);
    expect(performance.now() - killedMs).toBeGreaterThan(WAIT_MIN_MS);
    await kafka.produce('orders', [{ value: 'a' }]);
    expect(await kafka.records('orders')).toHaveLength(1);
  },
);
