// Apache Kafka's side: how often each program had each outcome. It comes from kafka.txt, unless that is being recorded.

import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { startApacheKafka } from '../../support/clusters/brokers.ts';
import { codeOf, Recording, type Responses } from '../../support/recording.ts';
import { prepareJava, toolsOf } from '../../support/toolchain.ts';
import { REFERENCE_VERSION } from '../differential/reference.ts';
import { type Commands, FOLDER, LIBRARIES, REQUIREMENTS, startHost } from './libraries.ts';
import { FORMS, type Form, SCENARIOS, type Scenario } from './scenarios.ts';

/** Outcome -> the number of runs that had it. */
export type Counts = Record<string, number>;

const STARTS = 3;
const ATTEMPTS_PER_START = 8;
/** On a fast machine, a broker rarely falls behind its controller unless it is still creating the logs of another topic. */
const BUSY_PARTITIONS = [0, 60, 0, 120];
const SOURCES = [
  'programs.mjs',
  'programs.py',
  'Programs.java',
  'go/main.go',
  'go/kafkago.go',
  'go/sarama.go',
  'go/go.mod',
  REQUIREMENTS,
];
const CREATE_TOPIC: Form = { steps: ['create', 'describe', 'write'], retries: 120 };

/** These restore the defaults that other tests lower. */
const properties = {
  'offsets.topic.num.partitions': '50',
  'transaction.state.log.num.partitions': '50',
  'group.initial.rebalance.delay.ms': '3000',
};

/** Returns a step named `SCENARIO, FORM` with its `Counts`, for each library. */
export async function outcomesOnKafka(commands: Commands): Promise<Responses> {
  const recording = new Recording({
    path: join(FOLDER, 'kafka.txt'),
    testFile: 'test/compat/first-deployment',
    kafkaVersion: REFERENCE_VERSION,
    inputs: { SCENARIOS, properties, programs: SOURCES.map((file) => codeOf(join(FOLDER, file))) },
    platform: null,
  });
  if (!recording.needsKafka) return recording.read();

  const tallies = new Map(LIBRARIES.map((library) => [library as string, {} as Record<string, Counts>]));
  for (let start = 0; start < STARTS; start++) {
    for await (const { library, step, outcome } of runOnNewKafka(commands)) {
      const tally = tallies.get(library)!;
      tally[step] = { ...tally[step], [outcome]: (tally[step]?.[outcome] ?? 0) + 1 };
    }
  }
  const responses = new Map(
    [...tallies].map(([library, tally]) => [
      library,
      Object.entries(tally).map(([step, answer]) => ({ step, answer })),
    ]),
  );
  recording.update(responses);
  return responses;
}

/** All libraries run a scenario at once. So each finds the broker new, and busy enough to lose races. */
async function* runOnNewKafka(commands: Commands): AsyncGenerator<{ library: string; step: string; outcome: string }> {
  const hosts = new Map(LIBRARIES.map((library) => [library, startHost(commands[library])]));
  const kafka = await startApacheKafka(toolsOf(await prepareJava()), { properties });
  const admin = new Kafka({ brokers: [kafka.bootstrap], logLevel: logLevel.NOTHING }).admin();
  try {
    for (const [round, scenario] of SCENARIOS.flatMap(attemptsOf).entries()) {
      const runs = LIBRARIES.filter((library) => library !== scenario.without).flatMap((library) =>
        FORMS.map((form) => ({ library, form, address: kafka.bootstrap, topic: `${library}-${form}-${round}` })),
      );
      if (scenario.hasTopic) await Promise.all(runs.map((run) => hosts.get('sarama')!.run(CREATE_TOPIC, run)));
      const numPartitions = BUSY_PARTITIONS[round % BUSY_PARTITIONS.length];
      if (numPartitions > 0 && scenario.naive.steps.includes('create'))
        await admin.createTopics({ topics: [{ topic: `busy-${round}`, numPartitions }], waitForLeaders: false });
      yield* await Promise.all(
        runs.map(async ({ library, form, ...target }) => ({
          library,
          step: `${scenario.name}, ${form}`,
          outcome: await hosts.get(library)!.run(scenario[form], target),
        })),
      );
    }
  } finally {
    for (const host of hosts.values()) await host.stop();
    await admin.disconnect();
    await kafka.remove();
  }
}

function attemptsOf(scenario: Scenario): Scenario[] {
  if (scenario.hasTopic) return [scenario];
  // A group takes seconds to form. It is tried once before the coordinator exists, and once after.
  return Array(scenario.naive.steps.includes('join') ? 2 : ATTEMPTS_PER_START).fill(scenario);
}
