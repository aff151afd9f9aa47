// Ottla's partitioners, compared with those of librdkafka.
import { afterAll, describe, expect, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { runOrThrow } from '../../support/processes.ts';
import { prepareKcat, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const kcat = await prepareKcat();
const broker = await Broker.start({ port: 0, ephemeral: true, config: { 'num.partitions': 7 } });
afterAll(() => broker.stop());

describe.skipIf(kcat.kind !== 'ready')(suiteTitle('partitioners', kcat), () => {
  test.each([
    ['librdkafka', ''],
    ['java', 'murmur2_random'],
    ['sarama', 'fnv1a_random'],
    ...['consistent', 'murmur2', 'fnv1a'].flatMap((name) => [name, `${name}_random`]).map((name) => [name, name]),
  ])('%s places keys as kcat does', async (partitioner, setting) => {
    const keys = Array.from({ length: 200 }, (_, n) => `${'é€k'.repeat(n % 5)}${n}`);
    const hashesNull = setting !== '' && !setting.endsWith('_random');
    const input = keys.map((key) => `${key}:v\n`).join('') + (hashesNull ? 'no key\n:empty key\n' : '');
    await broker.createTopic(partitioner);
    const flags = `-b ${broker.bootstrapServers} -P -K : -t ${partitioner}${setting && ` -X partitioner=${setting}`}`;
    await runOrThrow(toolsOf(kcat).kcat, flags.split(' '), { input });
    const written = await broker.records(partitioner, { atLeast: hashesNull ? 202 : 200 });
    const positions = await broker.produce(
      partitioner,
      written.map(({ key }) => ({ key, value: null })),
      { partitioner },
    );
    expect(positions.map(({ partition }) => partition)).toEqual(written.map(({ partition }) => partition));
  });
});
