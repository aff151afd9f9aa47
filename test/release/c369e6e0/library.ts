// A program written against release c369e6e0 that uses what this release added to the library. It is compiled and run
// as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import { Broker, type FindingCause } from 'ottla';

export const cause: FindingCause = 'initial-rebalance-delay';

async function explainRelevant(): Promise<void> {
  const broker = await Broker.start({ port: 0, ephemeral: true });
  assert.deepEqual((await broker.explain({ relevant: true })).findings, []);
  await broker.stop();
}

void explainRelevant().then(() => console.log('done'));
