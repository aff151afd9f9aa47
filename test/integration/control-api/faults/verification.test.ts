import { PassThrough } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { systemClock, systemTimer } from '../../../../src/base/system.ts';
import { runTool } from '../../../../src/cli/kafka-tools/run-tool.ts';
import { Broker } from '../../../../src/index.ts';
import { waitUntilServing } from '../../../../src/net/wait-until-serving.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { wireClient } from './wire-client.ts';

const START = { port: 0, ephemeral: true, topics: [{ name: 'orders', partitions: 3 }] };
const OUTAGE = { api: 'Produce', topic: 'ordres', error: 'NOT_ENOUGH_REPLICAS', times: 'always' } as const;

describe('a removed fault', { timeout: 60_000 }, () => {
  test('fails one verification if it was never hit', async () => {
    await using kafka = await Broker.start(START);
    const outage = await kafka.fault(OUTAGE);
    await (await wireClient(kafka.bootstrapServers)).produce('orders', 'a');
    await outage.remove();
    await outage.remove();
    expect(await kafka.faults()).toEqual([]);
    await expect(outage.hit()).rejects.toThrow('was removed before it was hit');
    await expect(kafka.verifyFaults()).rejects.toThrow(/never hit.*its topic is "orders", not "ordres"/);
    await outage.remove();
    await kafka.verifyFaults();
  });

  test('is still verified after every broker has restarted', async () => {
    await using kafka = await Broker.start({ ...START, brokers: 3 });
    await (await kafka.fault({ disk: 'slow', delayMs: 1, nodeId: 2 })).remove();
    for (const nodeId of [1, 2, 3]) await kafka.restart(nodeId);
    await expect(kafka.verifyFaults()).rejects.toMatchObject({ code: 'OTTLA_FAULT_NOT_HIT' });
    await kafka.verifyFaults();
  });

  test('is exempt after a hit, without an effect, after "remove --all" and after a reset', async () => {
    await using kafka = await Broker.start(START);
    const outage = await kafka.fault({ ...OUTAGE, topic: 'orders' });
    await (await wireClient(kafka.bootstrapServers)).produce('orders', 'a');
    await outage.remove();
    await (await kafka.fault({ topic: 'refunds' })).remove();
    await kafka.fault(OUTAGE);
    await outputOf(clientCli('--bootstrap', kafka.bootstrapServers)('fault remove --all'));
    await kafka.verifyFaults();

    await (await kafka.fault(OUTAGE)).remove();
    await kafka.reset(await kafka.snapshot());
    await kafka.verifyFaults();
  });
});

describe("Ottla's commands", { timeout: 60_000 }, () => {
  test('take no hit with a lookup, unless the rule names its client ID', async () => {
    await using kafka = await Broker.start(START);
    const ottla = clientCli('--bootstrap', kafka.bootstrapServers);
    await outputOf(ottla('groups seek billing --topic orders --to earliest'));
    const any = await kafka.fault({ times: 'always' });
    const named = await kafka.fault({ clientId: 'ottla-lookup' });
    const lookups = [
      'wait --topic orders',
      'wait --group billing --lag 0',
      'groups',
      'groups describe billing',
      'groups seek billing --topic orders --to latest --dry-run',
      'copy orders refunds --dry-run',
      'topics',
      'topics describe orders',
      'configs --topic orders',
      'cluster',
      'quotas',
      'transactions',
      'explain',
    ];
    for (const line of lookups) {
      await outputOf(ottla(line));
      expect([line, await any.hits()]).toEqual([line, 0]);
    }
    for (const line of [
      'kafka-topics --list',
      'kafka-consumer-groups --describe --group billing',
      'kafka-consumer-groups --reset-offsets --group billing --topic orders --to-latest',
      'kafka-reassign-partitions --list',
      'kafka-get-offsets',
      'kafka-broker-api-versions',
    ]) {
      const streams = { stdin: new PassThrough(), stdout: new PassThrough().resume(), stderr: new PassThrough() };
      const args = [...line.split(' '), '--bootstrap-server', kafka.bootstrapServers];
      expect([line, await runTool(args, streams, async () => 1), await any.hits()]).toEqual([line, 0, 0]);
    }
    const port = Number(kafka.bootstrapServers.split(':').at(-1));
    await waitUntilServing({ host: '127.0.0.1', port, timeoutMs: 30_000, clock: systemClock, timer: systemTimer });
    expect(await named.hits()).toBe(1);
    expect((await ottla('fault verify')).exitCode).toBe(1);
    await expect(any.hit({ timeoutMs: 10 })).rejects.toMatchObject({ code: 'OTTLA_TIMEOUT' });
  });

  test.each(['produce orders a', 'consume orders --from-beginning --max 1', 'topics create refunds'])(
    'take a hit with "%s"',
    async (line) => {
      await using kafka = await Broker.start(START);
      await kafka.produce('orders', [{ value: 'a' }]);
      await kafka.fault({ api: 'Metadata' });
      await outputOf(clientCli('--bootstrap', kafka.bootstrapServers)(line));
      await kafka.verifyFaults();
    },
  );
});
