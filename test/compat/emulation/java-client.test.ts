// The current Java client against one data directory, whose emulation changes at each start.
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startOttla } from '../../support/clusters/brokers.ts';
import { runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { JAVA_LINT, javaArguments, prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const java = await prepareJava();
const REFUSED = 'UnsupportedVersionException';

test.skipIf(java.kind === 'missing')(
  suiteTitle(
    'transactions work under every emulation and survive kill -9, while group protocols follow the release',
    java,
  ),
  async () => {
    const [classes, data] = [temporaryFolder('classes'), temporaryFolder('emulation')];
    onTestFinished(classes.remove);
    onTestFinished(data.remove);
    const source = join(import.meta.dirname, 'NewClient.java');
    await runOrThrow('javac', [...JAVA_LINT, '-d', classes.path, '-cp', toolsOf(java).classPath, source]);
    for (const [release, consumer, share] of [
      ['2.8', REFUSED, REFUSED],
      ['4.2', 'works', 'works'],
      ['3.9', REFUSED, REFUSED],
      ['4.1', 'works', REFUSED],
    ]) {
      const properties = { 'ottla.emulate.release': release, 'num.partitions': '1' };
      const broker = await startOttla({ dataPath: data.path, properties });
      onTestFinished(() => broker.remove());
      const args = [broker.bootstrap, release, 'consumer', 'share'];
      const printed = await runOrThrow(
        'java',
        javaArguments(toolsOf(java), '256m', 'NewClient', args, `${classes.path}:`),
      );
      expect(printed.trim().split('\n')).toEqual([
        'first producer: ProducerFencedException',
        `read: [${release}]`,
        'group: Classic 1',
        `consumer: ${consumer}`,
        `share: ${share}`,
      ]);
      await broker.kill();
    }
  },
  300_000,
);
