// Mixes control operations, client traffic, restarts and resets, and compares the cluster with a model after every step.
// The model has no rule for a restart, because a restart must change nothing.

import { expect } from 'vitest';
import { fc } from '../../../support/seeded-check.ts';
import { until } from '../../../support/until.ts';
import { valuesOf, wireClient } from '../faults/wire-client.ts';

const RETENTION_DAYS = 7;
const ADVANCE_DAYS = 4;

export const modelOptions = (brokers: number) => ({
  topics: [{ name: 'orders', replicas: brokers }],
  config: { 'offsets.topic.num.partitions': 1 },
});

/** Each round runs every step once, in a seeded order. Only every second round resets, so that restarts meet much state. */
export async function runModel(kafka, rounds: number): Promise<void> {
  const addresses = kafka.bootstrapServers.split(',');
  const startup = { records: [], topicLimit: null, brokerLimit: null };
  const evidence = () => ({ faults: [], hitClients: [], riskyClients: [] });
  let data = structuredClone(startup);
  let seen = evidence();
  let saved = null;
  let quota = null;
  let down = null;
  let serial = 0;
  // Only the next verification rejects for a fault that was removed without a hit.
  let missedAt = null;

  const running = (choice) => {
    const nodeIds = addresses.map((_, index) => index + 1).filter((nodeId) => nodeId !== down);
    return nodeIds[choice % nodeIds.length];
  };
  const partition = async (topic = 'orders') => (await kafka.topic(topic)).partitions[0];
  const settled = () =>
    until(partition, ({ isr }) => !isr.includes(down) && isr.length === addresses.length - Number(down !== null));
  const restart = async (nodeId) => {
    await kafka.restart(nodeId);
    down = null;
    await settled();
  };
  const request = async (choice) => {
    const clientId = `lister${serial}`;
    const client = await wireClient(addresses[running(choice) - 1], clientId);
    const fault = seen.faults.find(({ hits, times }) => hits < times);
    expect((await client.send('DescribeCluster', 1)).errorCode).toBe(fault ? -1 : 0);
    client.close();
    if (fault === undefined) return;
    fault.hits++;
    seen.hitClients.push(clientId);
  };
  const addFault = async (choice) => {
    const times = 1 + (choice % 3);
    const handle = await kafka.fault({ api: 'DescribeCluster', error: 'UNKNOWN_SERVER_ERROR', times });
    seen.faults.push({ handle, times, hits: 0 });
  };
  const steps = {
    addFault,
    addAnotherFault: addFault,
    request,
    requestAgain: request,
    async removeFault() {
      const fault = seen.faults.shift();
      await fault?.handle.remove();
      if (fault?.hits === 0) missedAt = serial;
    },
    async produce() {
      await kafka.produce('orders', [{ value: `v${serial}` }]);
      data.records.push({ value: `v${serial}`, days: 0 });
    },
    async clientWrite() {
      const clientId = `writer${serial}`;
      const write = async () =>
        (await wireClient(addresses[(await partition()).leader - 1], clientId)).produce('orders', clientId, {
          batch: { nowMs: Date.now() },
        });
      expect(await until(write, (error) => error !== 'NOT_LEADER_OR_FOLLOWER')).toBe('NONE');
      data.records.push({ value: clientId, days: 0 });
      seen.riskyClients.push(clientId);
    },
    async configure(choice) {
      const limit = String(100_000 + serial);
      if (choice % 2 === 0) await kafka.setTopicConfigs('orders', { 'max.message.bytes': limit });
      else await kafka.setBrokerConfigs('all', { 'message.max.bytes': limit });
      data[choice % 2 === 0 ? 'topicLimit' : 'brokerLimit'] = limit;
    },
    async setQuota() {
      quota = 1_000_000 + serial;
      await kafka.setQuotas({ user: 'bob' }, { producer_byte_rate: quota });
    },
    async advance() {
      await kafka.advance(`${ADVANCE_DAYS}d`);
      for (const record of data.records) record.days += ADVANCE_DAYS;
      data.records = data.records.filter(({ days }) => days < RETENTION_DAYS);
    },
    async snapshot() {
      const records = data.records.map(({ value }) => ({ value, days: 0 }));
      saved = { snapshot: await kafka.snapshot(), data: { ...data, records } };
    },
    async reset(choice) {
      const target = choice % 2 === 0 ? saved : null;
      await (target ? kafka.reset(target.snapshot) : kafka.reset());
      data = structuredClone(target?.data ?? startup);
      seen = evidence();
    },
    restart: (choice) => restart(down ?? running(choice)),
    async kill(choice) {
      if (down !== null) await restart(down);
      down = running(choice);
      await kafka.kill(down);
      await (addresses.length === 1 ? restart(down) : settled());
    },
  };

  const observed = async () => ({
    values: await valuesOf(kafka, 'orders'),
    limit: (await kafka.topicConfigs('orders')).find(({ name }) => name === 'max.message.bytes').value,
    quota: (await kafka.quotas())[0]?.quotas.producer_byte_rate ?? null,
    faults: (await kafka.faults()).map(({ id, hits }) => [id, hits]),
    verdict: await kafka.verifyFaults().catch(({ code }) => code),
    hitClients: (await kafka.events({ kind: 'fault-hit' })).map(({ clientId }) => clientId).sort(),
    riskyClients: (await kafka.advice()).map(({ clientId }) => clientId),
  });
  const expected = () => ({
    values: data.records.map(({ value }) => value),
    limit: data.topicLimit ?? data.brokerLimit ?? '1048588',
    quota,
    faults: seen.faults.map(({ handle, hits }) => [handle.id, hits]),
    verdict: missedAt === serial || seen.faults.some(({ hits }) => hits === 0) ? 'OTTLA_FAULT_NOT_HIT' : undefined,
    hitClients: seen.hitClients.toSorted(),
    riskyClients: seen.riskyClients.toSorted(),
  });

  const names = Object.keys(steps);
  const shuffled = await fc.sample(fc.noBias(fc.shuffledSubarray(names, { minLength: names.length })), {
    numRuns: rounds,
  });
  const order = shuffled.flatMap((round, index) => round.filter((name) => name !== 'reset' || index % 2 === 1));
  const choices = await fc.sample(fc.noBias(fc.nat(5)), { numRuns: order.length });
  const history = [];
  for (; serial < order.length; serial++) {
    history.push(`${order[serial]}(${choices[serial]})`);
    try {
      await steps[order[serial]](choices[serial]);
      expect(await observed()).toEqual(expected());
    } catch (error) {
      error.message += `\nSteps: ${history.join(' ')}`;
      throw error;
    }
  }
}
