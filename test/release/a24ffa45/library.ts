// A program written against release a24ffa45 that uses what this release added to the library. It is compiled and run
// as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import { Broker, type FindingCause } from 'ottla';

export const cause: FindingCause = 'injected-error';

async function assignToGetter(): Promise<void> {
  const broker = await Broker.start({ port: 0, ephemeral: true });
  Object.assign(broker, { schemaRegistryUrl: 'assigned' });
  assert.equal(broker.schemaRegistryUrl, 'assigned');
  await broker.stop();
}

void assignToGetter().then(() => console.log('done'));
