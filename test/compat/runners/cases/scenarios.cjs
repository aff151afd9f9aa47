// Both runners run these. `withKafka(options)` returns a `test` that passes the broker to its function.
module.exports = ({ describe, expect, timers, withKafka }) => {
  describe('a broker', () => {
    const test = withKafka({ topics: [{ name: 'orders', records: [{ value: 'seed' }] }] });
    let address;
    for (const name of ['is clean at first', 'is reused and reset under fake timers']) {
      test(name, async (kafka) => {
        address ??= kafka.bootstrapServers;
        expect(kafka.kafkajsConfig()).toStrictEqual({ brokers: [address] });
        expect((await kafka.records('orders')).map((record) => record.text())).toStrictEqual(['seed']);
        expect(await kafka.faults()).toEqual([]);
        await kafka.createTopic('extra');
        await kafka.produce('orders', [{ value: 'left' }]);
        await kafka.fault({ api: 'Fetch', error: 'NOT_LEADER_OR_FOLLOWER' });
        timers.useFakeTimers();
      });
    }
    test('fails with a report', async (kafka) => {
      await kafka.createTopic('evidence');
      await kafka.seek('crm', { to: 'earliest', topic: 'orders' });
      await kafka.fault({ api: 'Produce', topic: 'orders', error: 'NOT_ENOUGH_REPLICAS' });
      expect('found').toBe('wanted');
    });
  });

  describe('a cluster', () => {
    const test = withKafka({ brokers: 3, topics: [{ name: 'orders', replicas: 3 }] });
    let address;
    test('is left broken', async (kafka) => {
      address = kafka.bootstrapServers;
      await kafka.chaos({ seed: 1 });
      await kafka.kill(1);
      await kafka.pause(2);
    });
    test('has recovered', async (kafka) => {
      expect(kafka.bootstrapServers).toBe(address);
      expect((await kafka.topic('orders')).partitions[0].isr).toHaveLength(3);
      await Promise.all(kafka.nodeIds.map((id) => kafka.kill(id)));
    });
    test('has recovered from the loss of every broker', async (kafka) => {
      timers.useRealTimers();
      expect(kafka.bootstrapServers).toBe(address);
      await kafka.produce('orders', [{ value: 'a' }]);
    });
  });

  describe('a project file', () => {
    // Kerberos needs a temporary directory, which must be gone after the run.
    const test = withKafka({ project: 'cases/ottla.yaml', kerberos: true, users: [{ username: 'a', password: 'b' }] });
    test('declares topics', (kafka) => kafka.topic('declared'));
  });

  describe('without a reset', () => {
    const test = withKafka({ reset: false });
    test('one test creates a topic', (kafka) => kafka.createTopic('kept'));
    test('the next one finds it', async (kafka) => {
      await kafka.topic('kept');
      // Events are timed in milliseconds.
      await new Promise((resolve) => setTimeout(resolve, 5));
      // The next test begins at a later date than the broker's.
      timers.useFakeTimers({ now: Date.UTC(2101, 0) });
    });
    test('fails with its own events', async (kafka) => {
      await kafka.createTopic('own');
      throw new Error('wanted');
    });
    test('wrong options are refused', () => {
      timers.useRealTimers();
      expect(() => withKafka({ topic: 'a' })).toThrow("no option 'topic'");
      expect(() => withKafka({ reset: { keep: [] } })).toThrow("no option 'keep'");
    });
  });
};
