// Real consumers with the KIP-848 protocol: they rejoin after an ephemeral broker restarts, and read its new records.

import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { repositoryPath, startProcess } from '../../support/processes.ts';
import {
  prepareGo,
  prepareJava,
  preparePython,
  programArguments,
  suiteTitle,
  toolsOf,
} from '../../support/toolchain.ts';

const [java, python, go] = await Promise.all([prepareJava(), preparePython(), prepareGo()]);
const missing = [python, go].find(({ kind }) => kind === 'missing') ?? java;

describe.skipIf(missing.kind === 'missing')(suiteTitle('the restart of an ephemeral broker', missing), () => {
  test('does not stop connected consumers', { timeout: 400_000 }, async () => {
    const config = { 'group.consumer.min.heartbeat.interval.ms': 200, 'group.consumer.heartbeat.interval.ms': 200 };
    const options = { ephemeral: true, topics: [{ name: 't' }], config };
    let kafka = await Broker.start({ ...options, port: 0 });
    onTestFinished(() => kafka.stop());
    const { bootstrapServers } = kafka;
    const script = join(repositoryPath, 'test', 'compat', 'clients', 'python', 'following_consumer.py');
    const programs = [
      startProcess(
        'java',
        programArguments(toolsOf(java), '128m', 'FollowingConsumer', [bootstrapServers, 't', 'java']),
      ),
      startProcess(toolsOf(python).python, [script, bootstrapServers, 't', 'librdkafka']),
      startProcess(toolsOf(go).program, ['follow', bootstrapServers, 't', 'franz-go']),
    ];
    for (const program of programs) onTestFinished(() => program.stop('SIGKILL'));
    const allRead = async (values: readonly string[]): Promise<void> => {
      await kafka.produce(
        't',
        values.map((value) => ({ value })),
      );
      for (const { output } of programs) {
        for (const value of values) await expect.poll(output, { timeout: 120_000 }).toContain(`read ${value}\n`);
      }
    };

    await allRead(['old 0', 'old 1', 'old 2']);
    await kafka.stop();
    kafka = await Broker.start({ ...options, port: Number(bootstrapServers.split(':').at(-1)) });
    await allRead(['new 0']);
    for (const group of ['java', 'librdkafka', 'franz-go']) {
      expect(await kafka.events({ kind: 'member-joined', group, waitMs: 60_000 }), group).not.toEqual([]);
    }
    await allRead(['new 1']);
    expect(await kafka.events({ kind: 'address-unreachable' })).toEqual([]);
  });
});
