// librdkafka picks one of a host's addresses at random, and reports that all brokers are down if that one refuses.
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { temporaryFolder } from '../../support/processes.ts';
import { firstMissing, prepareNamespaces, suiteTitle } from '../../support/toolchain.ts';
import { type Machine, startContributorMachine } from './machine.ts';

const what = await firstMissing([{ what: 'kcat', command: 'kcat', args: ['-V'] }]);
const toolchain = what === null ? await prepareNamespaces() : { kind: 'missing', what };

const PRODUCERS = `for each in $(seq 30); do
  echo $each | kcat -P -t orders -b "localhost:\${OTTLA_BOOTSTRAP##*:}" && echo delivered
done`;
const WILDCARD = '--override listeners=PLAINTEXT://0.0.0.0:9092';

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('producers that dial localhost', toolchain), () => {
  const folder = temporaryFolder('producers');
  let machine: Machine;

  beforeAll(async () => {
    machine = await startContributorMachine({ hasOwnNetwork: true });
  });
  afterAll(async () => {
    await machine?.stop();
    folder.remove();
  });

  test.each(['--port 9092', '--port 0', WILDCARD, `${WILDCARD} --advertise localhost:9092`])(
    'are never refused under ottla run %s',
    async (flags) => {
      const ottla = [process.execPath, ottlaMainPath(), 'run', '--topic', 'orders', ...flags.split(' ')];
      const running = machine.start([...ottla, '--', 'sh', '-c', PRODUCERS], folder.path);
      onTestFinished(() => running.stop());
      await running.exited;
      expect(running.output()).not.toMatch(/refused|are down/);
      expect(running.output().match(/delivered/g)).toHaveLength(30);
    },
  );
});
