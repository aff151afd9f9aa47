// The advice about the default settings of librdkafka and the Java client, on a cluster of processes.
import { describe, expect, test } from 'vitest';
import { clientCli, outputOf } from '../../support/clients/client-cli.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { runOrThrow } from '../../support/processes.ts';
import { javaArguments, prepareJava, prepareKcat, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const [java, kcat] = [await prepareJava(), await prepareKcat()];
const needed = java.kind === 'ready' ? kcat : java;
const input = Array.from({ length: 50 }, (_, n) => `key-${n}\tvalue\n`).join('');

describe.skipIf(needed.kind !== 'ready')(suiteTitle('ottla advice', needed), () => {
  test('finds the risky defaults, and nothing in a client that follows the remedies', async () => {
    const { bootstrapServers } = await startTestkit('processes', { topics: [{ name: 'orders', partitions: 6 }] });
    const runKcat = (flags: string) =>
      runOrThrow(toolsOf(kcat).kcat, `-b ${bootstrapServers} -t orders ${flags}`.split(' '), { input });
    const runJava = (tool: string, flags: string) => {
      const args = `--bootstrap-server ${bootstrapServers} --topic orders ${flags}`.split(' ');
      return runOrThrow('java', javaArguments(toolsOf(java), '128m', `org.apache.kafka.tools.${tool}`, args), {
        input,
      });
    };
    const advice = async () => JSON.parse(await outputOf(clientCli('-b', bootstrapServers)('advice --json')));

    await runJava('ConsoleProducer', '--reader-property parse.key=true');
    await runKcat('-P -K \t -z zstd -X client.id=careful -X partitioner=murmur2_random -X transactional.id=t');
    await runKcat('-C -e');
    expect(await advice()).toEqual([]);

    await runKcat('-P -K \t -z lz4 -X client.id=kcat -X acks=1');
    await runJava('consumer.ConsoleConsumer', '--group billing --from-beginning --max-messages 150');
    expect(await advice()).toMatchObject([
      { clientId: 'console-consumer', kind: 'read-uncommitted', group: 'billing' },
      { clientId: 'kcat', kind: 'acks-below-all' },
      { clientId: 'kcat', kind: 'no-idempotence', remedy: expect.stringMatching(/^Set enable.idempotence/) },
      { clientId: 'kcat', kind: 'partitioners-disagree' },
    ]);
  });
});
