// Establishes which variants lose records with plain faults and SIGKILL. It uses neither the check, chaos nor verifyDelivery.
import { Broker, type FaultRule } from 'ottla';
import { describe, test, vi } from 'vitest';
import { needsProof } from '../../support/keyed-proof.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { type Command, prepareService, startService, TOPICS } from './services.ts';
import { LIBRARIES, variantsOf } from './variants.ts';

// These tests mostly wait.
vi.setConfig({ maxConcurrency: 6 });

const OUTAGES = {
  // The disconnect discards the held writes when the fault is removed.
  crash: { hold: true, disconnect: true },
  'write-error': { error: 'NOT_ENOUGH_REPLICAS' },
  // A broker returns this for a record that fails validation. The check uses another error.
  rejection: { error: 'INVALID_RECORD' },
} as const;

/** kafkajs has the longest limited retries, which take a random time of about 10 seconds. */
const OUTAGE_MS = 20_000;
/** A faulty service ends the outage with its commit, so it gets enough time for a busy machine. */
const FAULTY_OUTAGE_MS = 120_000;

/**
 * Blocks the output of three orders until the service commits one of them or `outageMs` has passed, and returns the orders that
 * are neither paid nor dead-lettered. A service is killed if its writes are held, and is restarted whenever it exits.
 */
async function lostOrders(command: Command, form: string, rule: FaultRule, outageMs: number): Promise<string[]> {
  const config = { 'ottla.fast.rejoin.enable': 'true' };
  const kafka = await Broker.start({ port: 0, ephemeral: true, topics: TOPICS, config });
  let service = startService(command, form, kafka);
  const runUntil = (isDone: () => Promise<boolean>) =>
    until(() => {
      if (service.child.exitCode !== null || service.child.signalCode !== null)
        service = startService(command, form, kafka);
      return isDone();
    });
  let ordered = 0;
  const order = async (...ids: string[]) => {
    await kafka.produce(
      'orders',
      ids.map((id) => ({ key: id, value: JSON.stringify({ id }) })),
    );
    ordered += ids.length;
  };
  const hasRetryTopic = form === 'retryable-topic';
  const keysOf = async (topic: string) => (await kafka.records(topic)).map(({ key }) => String(key));
  const paid = () => keysOf('paid');
  const group = async () => (await kafka.groups()).find(({ id }) => /^billing(-server)?$/.test(id))?.id;
  const committed = async () =>
    (await kafka.group((await group())!)).partitions.find(({ topic }) => topic === 'orders')?.committedOffset ?? 0;
  try {
    // A first commit rules out the offset reset as the cause of a loss.
    await runUntil(async () => (await group()) !== undefined);
    await runUntil(() => order('first').then(async () => (await paid()).length > 0));
    await order('ready');
    await runUntil(async () => (await paid()).includes('ready') && (await committed()) === ordered);

    const before = ordered;
    const ids = ['a', 'b', 'c'];
    const fault = await kafka.fault({ api: 'Produce', topic: 'paid', times: 'always', ...rule });
    await order(...ids);
    await fault.hit({ timeoutMs: 60_000 });
    const endMs = performance.now() + outageMs;
    const isOver = async () => performance.now() > endMs || (await committed()) > before;
    // A service that exits on a rejection would do so again after every restart.
    if (rule === OUTAGES.rejection) await until(() => service.child.exitCode !== null || isOver());
    else await runUntil(isOver);
    // After an error that it cannot retry, kafkajs stops its consumer but does not exit.
    if (rule.hold || service.output().includes('Crash: KafkaJSNonRetriableError')) await service.stop('SIGKILL');
    await fault.remove();

    // Each topic has one partition, so no earlier order can arrive after this one, except through a retry topic.
    await order('last');
    await runUntil(async () => (await paid()).includes('last'));
    const missing = async () => {
      const arrived = [...(await paid()), ...(hasRetryTopic ? await keysOf('orders-dlt') : [])];
      return ids.filter((id) => !arrived.includes(id));
    };
    if (hasRetryTopic) await runUntil(async () => (await missing()).length === 0);
    return await missing();
  } finally {
    await service.stop('SIGKILL');
    await kafka.stop();
  }
}

const libraries = needsProof(import.meta.filename, [
  'go',
  'java',
  'kafka-go',
  'node',
  'python',
  'services.ts',
  'variants.ts',
])
  ? LIBRARIES
  : [];
const services = await Promise.all(libraries.map(prepareService));

for (const [index, library] of libraries.entries()) {
  const service = services[index]!;

  describe.skipIf(service.kind === 'missing').concurrent(suiteTitle(library, service), () => {
    for (const { form, losesOn, commitIntervalMs } of variantsOf(library)) {
      const outages = Object.entries(OUTAGES).filter(([name]) => losesOn === null || losesOn === name);
      test.for(outages)(`${form} loses ${losesOn ? 'records' : 'nothing'} after a %s`, async ([, rule], { expect }) => {
        const lost = await lostOrders(
          toolsOf(service),
          form,
          rule,
          // This form commits nothing until a write succeeds again.
          losesOn && form !== 'skipped-commit' ? FAULTY_OUTAGE_MS : OUTAGE_MS + commitIntervalMs,
        );
        if (losesOn === null) expect(lost).toEqual([]);
        else expect(lost).toContain('a');
      });
    }
  });
}
