import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Broker } from '../../../../src/index.ts';

const WAIT = { timeoutMs: 60_000 };
let kafka: Broker;
beforeAll(async () => {
  const topics = [
    { name: 'orders', partitions: 3 },
    { name: 'keyless', partitions: 3 },
  ];
  kafka = await Broker.start({ port: 0, ephemeral: true, topics });
});
afterAll(() => kafka.stop());

describe('produce and records', () => {
  it('round-trip', async () => {
    const positions = await kafka.produce('orders', [{ key: 'a', value: { total: 12n }, headers: { source: 'test' } }]);
    const [record] = await kafka.records('orders');
    expect(record).toMatchObject({ ...positions[0], headers: { source: 'test' } });
    expect(record.json()).toEqual({ total: 12 });
    const waiting = kafka.records('later', { atLeast: 2, ...WAIT });
    await kafka.produce('later', [{ value: 1 }]);
    await kafka.produce('later', [{ value: 2 }]);
    expect((await waiting).map((item) => item.json())).toEqual([1, 2]);
  });
});
