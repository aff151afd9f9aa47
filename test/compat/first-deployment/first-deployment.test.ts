// Without shortcuts, a program that can fail on a new Apache Kafka fails on Ottla, and one that allows for Kafka's races passes.
// With `minimal`, only a program that always fails there fails here.

import { Broker } from 'ottla';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { RACE_LIMIT_MS } from '../../../src/apis/races/race-table.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { type Host, LIBRARIES, type Library, prepareCommands, startHost } from './libraries.ts';
import { type Counts, outcomesOnKafka } from './reference.ts';
import { type Form, SCENARIOS, type Scenario } from './scenarios.ts';

/**
 * Ottla does not predict these failures, because it ends a race at the first retry. These libraries retry, but a busy Kafka can take
 * longer to create the topic than their retries last.
 */
const OUTLASTED_RETRIES: Partial<Record<Library, string[]>> = {
  sarama: ['consume an auto-created topic', 'write to an auto-created topic', 'create and write'],
  platformatic: ['consume an auto-created topic', 'create and write', 'create and describe'],
};

const commands = await prepareCommands();
const kafka = commands.kind === 'ready' ? await outcomesOnKafka(commands.tools) : null;
let runs = 0;

async function outcomeOnNewOttla(host: Host, { hasTopic }: Scenario, form: Form): Promise<string> {
  const topic = `orders-${runs++}`;
  const broker = await Broker.start({
    port: 0,
    ephemeral: true,
    topics: hasTopic ? [{ name: topic }] : [],
  });
  return host.run(form, { address: broker.bootstrapServers, topic }).finally(() => broker.stop());
}

function countsOnKafka(library: Library, name: string): Counts {
  return kafka!.get(library)!.find(({ step }) => step === name)!.answer as Counts;
}

function failuresOnKafka(library: Library, name: string): string[] {
  return Object.keys(countsOnKafka(library, name)).filter((outcome) => outcome !== 'ok');
}

/** On a busy machine, a program can be so slow that the race is over before its next request. */
async function repeatIfRaceExpired(run: () => Promise<string>, repeats = 2): Promise<string> {
  const startMs = performance.now();
  const outcome = await run();
  const mayHaveExpired = outcome === 'ok' && performance.now() - startMs > RACE_LIMIT_MS;
  return mayHaveExpired && repeats > 0 ? repeatIfRaceExpired(run, repeats - 1) : outcome;
}

const MODES = [
  {
    mode: 'false',
    predictsFailure: (library: Library, { name }: Scenario) =>
      failuresOnKafka(library, `${name}, naive`).length > 0 && !OUTLASTED_RETRIES[library]?.includes(name),
  },
  {
    mode: 'minimal',
    predictsFailure: (library: Library, { name }: Scenario) => !('ok' in countsOnKafka(library, `${name}, naive`)),
  },
];

afterEach(() => void vi.unstubAllEnvs());

const title = suiteTitle('a first deployment with OTTLA_SHORTCUTS=$mode', commands);
describe.skipIf(kafka === null).each(MODES)(title, ({ mode, predictsFailure }) => {
  it.each(LIBRARIES)('predicts the failures of %s on Apache Kafka', async (library) => {
    vi.stubEnv('OTTLA_SHORTCUTS', mode);
    const host = startHost(toolsOf(commands)[library]);
    onTestFinished(host.stop);

    for (const scenario of SCENARIOS.filter(({ without }) => without !== library)) {
      const failures = failuresOnKafka(library, `${scenario.name}, naive`);
      const mustFail = predictsFailure(library, scenario);
      const runNaive = (): Promise<string> => outcomeOnNewOttla(host, scenario, scenario.naive);
      const [naive, careful] = await Promise.all([
        mustFail ? repeatIfRaceExpired(runNaive) : runNaive(),
        outcomeOnNewOttla(host, scenario, scenario.careful),
      ]);
      expect.soft(naive, `${scenario.name}, naive`).toBeOneOf(mustFail ? failures : ['ok']);
      expect.soft(careful, `${scenario.name}, careful`).toBe('ok');
      expect.soft(failuresOnKafka(library, `${scenario.name}, careful`), `${scenario.name}, on Kafka`).toEqual([]);
    }
  });
});
