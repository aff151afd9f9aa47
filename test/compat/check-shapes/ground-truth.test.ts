// Establishes which forms lose records, with the stores' own failures, plain broker faults and SIGKILL. It uses neither the check nor its proxy.
import { setTimeout as sleep } from 'node:timers/promises';
import { Broker } from 'ottla';
import { describe, test, vi } from 'vitest';
import { needsProof } from '../../support/keyed-proof.ts';
import { freePort, startProcess } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import type { Command } from '../check-libraries/services.ts';
import { type Case, casesOf, type Fault, LANGUAGES } from './cases.ts';
import { prepareProgram } from './programs.ts';
import { createStore, type Outage } from './stores.ts';

// These tests mostly wait.
vi.setConfig({ maxConcurrency: 6 });

/** This is twice the longest commit interval. A lossy form ends its outage with a promise, however long that takes. */
const OUTAGE_MS = 10_000;
const TOPICS = ['orders', 'orders.dlq', 'paid'].map((name) => ({ name, partitions: 1 }));

/** Sends one order during each fault, and returns the faults after which a promised order did not arrive. */
async function harmfulFaults([program, ...args]: Command, { shape, form, faults }: Case): Promise<Fault[]> {
  const store = await createStore(shape);
  const config = { 'ottla.fast.rejoin.enable': 'true', 'offsets.topic.num.partitions': '1' };
  const kafka = await Broker.start({ port: 0, ephemeral: true, topics: TOPICS, config });
  const port = String(await freePort());
  const env = { ...process.env, ...store.env, PORT: port, KAFKA_BOOTSTRAP_SERVERS: kafka.bootstrapServers };
  const start = () => startProcess(program, [...args, shape, form], { env, ownSession: true });
  let service = start();
  let earlierOutput = '';
  const output = () => earlierOutput + service.output();
  const runUntil = (isDone: () => Promise<boolean>) =>
    until(async () => {
      await sleep(1000);
      if (service.child.exitCode !== null || service.child.signalCode !== null)
        [earlierOutput, service] = [output(), start()];
      return isDone();
    }).catch((cause) => Promise.reject(new Error(output().slice(-4000), { cause })));

  const isEndpoint = shape.endsWith('endpoint');
  const accepted = new Set<string>();
  // In the input topic, the ID of an order is its offset.
  let orderCount = 0;
  const nextId = () => String(orderCount++);
  async function order(id: string): Promise<void> {
    if (!isEndpoint) return void (await kafka.produce('orders', [{ key: id, value: JSON.stringify({ id }) }]));
    const request = { method: 'POST', body: new URLSearchParams({ id }) };
    const response = await fetch(`http://127.0.0.1:${port}/payments`, request).catch(() => null);
    if (response?.ok) accepted.add(id);
  }
  const isPromised = async (id: string) =>
    isEndpoint
      ? accepted.has(id) || (await store.ids()).includes(id)
      : ((await kafka.group('shop')).partitions[0]?.committedOffset ?? 0) > Number(id);
  const hasArrived = async (id: string) =>
    isEndpoint || shape === 'processor'
      ? (await kafka.records('paid')).some(({ key }) => String(key) === id)
      : (await store.ids()).includes(id);

  /** The services work in order, so no earlier order can arrive after this one. */
  async function deliverOne(): Promise<void> {
    const id = nextId();
    await runUntil(() => order(id).then(() => !isEndpoint || accepted.has(id)));
    await runUntil(async () => (await hasArrived(id)) && isPromised(id));
  }

  async function startOutage(fault: Fault): Promise<Outage> {
    const hold = fault.endsWith('hold');
    if (fault.startsWith('store')) return store.fail({ hold });
    // The disconnect discards the held writes when the fault is removed.
    const effect = hold ? { hold, disconnect: true } : ({ error: 'INVALID_RECORD' } as const);
    const rule = await kafka.fault({ api: 'Produce', topic: 'paid', times: 'always', ...effect });
    return { hit: () => rule.hit({ timeoutMs: 120_000 }), remove: () => rule.remove() };
  }

  async function losesOrder(fault: Fault): Promise<boolean> {
    const outage = await startOutage(fault);
    const id = nextId();
    const ordered = order(id);
    await outage.hit();
    // A lossy processor may commit only after its restart.
    const isOpenEnded = form === 'lossy' && !(shape === 'processor' && fault === 'kafka-hold');
    const endMs = isOpenEnded ? Infinity : performance.now() + OUTAGE_MS;
    await runUntil(async () => performance.now() > endMs || isPromised(id));
    await service.stop('SIGKILL');
    await ordered;
    await outage.remove();
    await deliverOne();
    return (await isPromised(id)) && !(await hasArrived(id));
  }

  async function isBlockedByPoison(): Promise<boolean> {
    let seenLength = output().length;
    await kafka.produce('orders', [{ key: nextId(), value: 'not JSON' }]);
    const id = nextId();
    await order(id);
    // The second process shows that a restart does not help.
    for (let processes = 0; processes < 2; processes++) {
      // A process that fails at once has been replaced by the time of a poll.
      await runUntil(async () => /SyntaxError|JSONDecodeError/.test(output().slice(seenLength)) || hasArrived(id));
      await service.stop('SIGKILL');
      seenLength = output().length;
    }
    return !(await hasArrived(id));
  }

  try {
    await deliverOne();
    const harmful: Fault[] = [];
    for (const fault of faults)
      if (await (fault === 'poison' ? isBlockedByPoison() : losesOrder(fault))) harmful.push(fault);
    return harmful;
  } finally {
    await service.stop('SIGKILL');
    await kafka.stop();
  }
}

const languages = needsProof(import.meta.filename, [
  'go',
  'java',
  'node',
  'python',
  'cases.ts',
  'programs.ts',
  'stores.ts',
])
  ? LANGUAGES
  : [];
const programs = await Promise.all(languages.map(prepareProgram));

for (const [index, language] of languages.entries()) {
  const program = programs[index]!;

  describe.skipIf(program.kind === 'missing').concurrent(suiteTitle(language, program), () => {
    for (const each of casesOf(language)) {
      const isSafe = each.form === 'safe';
      const title = `${each.name} ${isSafe ? 'survives' : 'misses an order after'} ${each.faults.join(', ')}`;
      test(title, { timeout: 600_000 }, async ({ expect }) => {
        expect(await harmfulFaults(toolsOf(program), each)).toEqual(isSafe ? [] : each.faults);
      });
    }
  });
}
