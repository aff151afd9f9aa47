// A program written against release 3a1a47ae that uses what this release added to the library. It is compiled and run
// as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import { Broker } from 'ottla';

async function endedGroups(): Promise<void> {
  const broker = await Broker.start({ port: 0, ephemeral: true });
  const ended: readonly string[] | undefined = (await broker.explain()).endedGroups;
  assert.equal(ended, undefined);
  await broker.stop();
}

void endedGroups().then(() => console.log('done'));
