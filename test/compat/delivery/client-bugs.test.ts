// Shows that what the services in examples/chaos work around also happens on Apache Kafka.
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { startApacheKafka, startOttla } from '../../support/clusters/brokers.ts';
import { runOrThrow } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { prepareService } from './services.ts';

const java = await prepareJava();
const python = java.kind === 'missing' ? java : await prepareService('librdkafka');

describe.skipIf(python.kind === 'missing')(suiteTitle('librdkafka', python), () => {
  test.each([
    ['Apache Kafka', () => startApacheKafka(toolsOf(java))],
    ['Ottla', () => startOttla()],
  ])('cannot add offsets to a transaction after it has bootstrapped again from %s', async (_, start) => {
    const broker = await start();
    onTestFinished(() => broker.remove());
    const program = join(import.meta.dirname, 'offsets_after_disconnect.py');
    const outcomeOf = (...args: string[]) => runOrThrow(toolsOf(python)[0], [program, broker.bootstrap, ...args]);

    expect(await outcomeOf('none', '60')).toBe('committed\ncommitted\n');
    expect(await outcomeOf('rebootstrap', '5')).toBe('committed\nhangs\n');
  });
});
