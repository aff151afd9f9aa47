// Clients infer the broker's release from ApiVersions, and choose their behaviour by it.
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { runOrThrow } from '../../support/processes.ts';
import { prepareGo, preparePython, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const [go, python] = await Promise.all([prepareGo(), preparePython()]);
const PYTHON_GUESS =
  'import kafka, sys; print(kafka.KafkaConsumer(bootstrap_servers=sys.argv[1]).config["api_version"])';

describe.each([
  ['franz-go', go, (address) => runOrThrow(toolsOf(go).program, ['version', address])],
  ['kafka-python', python, (address) => runOrThrow(toolsOf(python).python, ['-c', PYTHON_GUESS, address])],
])('%s', (_name, toolchain, guess) => {
  test.skipIf(toolchain.kind === 'missing')(
    suiteTitle('guesses the same release with and without the old versions', toolchain),
    async () => {
      const guesses = [];
      for (const enable of ['false', 'true']) {
        const kafka = await Broker.start({ ephemeral: true, port: 0, config: { 'ottla.old.clients.enable': enable } });
        onTestFinished(() => kafka.stop());
        guesses.push(await guess(kafka.bootstrapServers));
      }
      expect(guesses[0]).toMatch(/[v(]4[.,]/);
      expect(guesses[1]).toBe(guesses[0]);
    },
  );
});
