// A program written against release 1038990e that uses what this release added to the library. It is compiled and run
// as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import { Broker } from 'ottla';

async function newFields(): Promise<void> {
  const broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders' }] });
  const empty: readonly string[] | undefined = (await broker.explain({ relevant: true })).emptyAutoCreatedTopics;
  assert.equal(empty, undefined);
  const folded: readonly string[] | undefined = (await broker.overview()).foldedGroups;
  assert.equal(folded, undefined);
  await broker.stop();
}

void newFields().then(() => console.log('done'));
