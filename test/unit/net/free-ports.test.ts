import { expect, test } from 'vitest';
import { FreePorts } from '../../../src/net/free-ports.ts';

test('a reserved port is not handed out again before it is bound', async () => {
  const takers = [0, 1].map(() => {
    let next = 0;
    return new FreePorts({ nextInt: () => next++, bytes: (count) => Buffer.alloc(count) });
  });
  try {
    const ports = (await Promise.all(takers.map((taker) => taker.take(5)))).flat();
    expect(new Set(ports).size).toBe(10);
  } finally {
    for (const taker of takers) taker.release();
  }
});
