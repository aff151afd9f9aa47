import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { run } from '../../support/processes.ts';
import { prepareKcat, suiteTitle } from '../../support/toolchain.ts';

const kcat = await prepareKcat();
const OLD_FORMAT = ['-X', 'api.version.request=false', '-X', 'broker.version.fallback=0.9.0'];

describe.skipIf(kcat.kind === 'missing')(suiteTitle('kcat -e', kcat), () => {
  test.each([
    ['the current', []],
    ['an old', OLD_FORMAT],
  ])('ends behind an emptied topic, with %s message format', async (_, flags) => {
    const kafka = await Broker.start({ port: 0, ephemeral: true });
    onTestFinished(() => kafka.stop());
    await kafka.produce('orders', Array(5).fill({ value: 'old' }));
    await kafka.emptyTopic('orders');
    const args = ['-b', kafka.bootstrapServers, '-Ceq', '-t', 'orders', '-o', '2', ...flags];
    expect(await run('kcat', args)).toMatchObject({ exitCode: 0, stdout: '' });
  });
});
