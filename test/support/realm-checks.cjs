// Checks of the library that must hold in any realm. A test runner's sandbox evaluates this file.
const { deepStrictEqual: same, ok, match } = require('node:assert');

function assertOwn(value, path = 'result') {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return;
  ok(value instanceof Object, `${path} belongs to another realm`);
  for (const [key, item] of value instanceof Map ? value : Object.entries(value)) assertOwn(item, `${path}.${key}`);
  assertOwn(value.cause, `${path}.cause`);
}

const failureOf = (action) =>
  (async () => action())().then(
    () => ok(false, 'no failure'),
    (error) => error,
  );

module.exports = ({ Broker, connect, OttlaError }) => {
  const withBroker = (options, check) => async () => {
    const broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'a' }], ...options });
    await check(broker).finally(() => broker.stop());
  };
  const seen = { logger: [], policy: [], filter: [] };
  class Logger {
    #lines = seen.logger;
    info(_message, fields) {
      this.#lines.push(fields);
    }
  }
  const policies = Object.freeze({
    createTopic(topic) {
      seen.policy.push(topic);
      if (topic.name === 'refused') throw new Error('Not this one.');
      return topic.name === 'async' ? Promise.resolve() : undefined;
    },
  });
  return {
    results: withBroker({}, async (broker) => {
      await broker.produce('a', [{ value: { items: [1] }, headers: { h: 'v' } }]);
      for (const kafka of [broker, await connect(broker.bootstrapServers)]) {
        same((await kafka.records('a'))[0].json(), { items: [1] });
        const promises = [kafka.records('a'), kafka.topic('a'), kafka.describeCluster(), kafka.events()];
        assertOwn([kafka, promises, await Promise.all(promises)]);
      }
      const chaos = await broker.chaos({ seed: 1 });
      assertOwn([chaos, await chaos.report()]);
    }),
    getters: withBroker({ brokers: 1 }, async (cluster) => same(cluster.nodeIds, [1])),
    errors: withBroker({}, async (broker) => {
      await broker.produce('a', [{ value: '{' }]);
      const [record] = await broker.records('a');
      const port = Number(broker.bootstrapServers.split(':')[1]);
      const actions = [() => record.json(), () => broker.topic('b'), () => Broker.start({ port, ephemeral: true })];
      const errors = await Promise.all(actions.map(failureOf));
      assertOwn(errors);
      ok(errors.every((error) => error instanceof Error && error instanceof OttlaError));
      ok(errors[0].cause instanceof SyntaxError);
    }),
    callbacks: withBroker({ logger: new Logger(), policies }, async (broker) => {
      await broker.produce('a', [{ value: [1] }]);
      await broker.records('a', { filter: (record) => seen.filter.push([record, record.json()]) });
      match((await failureOf(() => broker.createTopic('async'))).message, /must be synchronous/);
      match((await failureOf(() => broker.createTopic('refused'))).message, /(?<!Error: )Not this one/);
      ok(Object.values(seen).every((calls) => calls.length > 0));
      assertOwn(seen);
    }),
    inputs: withBroker({}, async (broker) => {
      const bytes = new Uint8Array([104, 105]);
      await broker.produce('a', [{ key: bytes, value: { at: new Date(0) }, headers: { h: bytes } }]);
      const [record] = await broker.records('a');
      same([String(record.key), record.headers, record.json()], ['hi', { h: 'hi' }, { at: new Date(0).toJSON() }]);
      await broker.events({ since: new Date(0) });
      match((await failureOf(() => broker.topic(new Date(0)))).message, /the Date 1970/);
      const from = await broker.snapshot();
      await withBroker({ from }, async (copy) => same(await copy.records('a'), [record]))();
    }),
  };
};
