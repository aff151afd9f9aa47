// A program written against release 23310752 that uses what this release added to the library. It is compiled and run
// as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import { Broker } from 'ottla';

async function newFields(): Promise<void> {
  const broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'empty' }, { name: 'orders' }] });
  await broker.produce('orders', [{ value: 'first' }]);
  const { topics } = await broker.overview();
  const lastWriteTimeOf = (topic: string): number | undefined =>
    topics.find(({ name }) => name === topic)!.lastWriteTime;
  assert.equal(typeof lastWriteTimeOf('orders'), 'number');
  assert.equal(lastWriteTimeOf('empty'), undefined);
  await broker.stop();
}

void newFields().then(() => console.log('done'));
