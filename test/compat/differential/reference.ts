// Apache Kafka's side of a comparison. It comes from recordings/, unless Kafka has to run.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compress } from '../../../src/wire/records/compression.ts';
import { type RunningBroker, singleNodeProperties } from '../../support/clusters/brokers.ts';
import { codeOf, Recording, type Responses } from '../../support/recording.ts';
import { type JavaToolchain, javaFolder, prepareJava, type Toolchain } from '../../support/toolchain.ts';
import { runAll, type Transcripts } from './run-all.ts';
import type { Script } from './script.ts';

type Properties = Readonly<Record<string, string>>;

/** How the scripts are sent, to either broker. */
export interface Session {
  /** The reference is a release before 4.0. */
  readonly isBefore4?: boolean;
  /** See `runAll`. */
  readonly user?: string;
}

export interface Reference extends Session {
  /** The name of the recording, and the test file that writes it. */
  readonly name: string;
  readonly testFile: string;
  readonly kafkaVersion: string;
  readonly scripts: readonly Script[];
  readonly properties: Properties;
  start(java: JavaToolchain, options: { readonly properties: Properties }): Promise<RunningBroker>;
}

/** The version that `startApacheKafka` runs. */
export const REFERENCE_VERSION = /kafka_2\.13<\/artifactId><version>(.*?)</.exec(
  readFileSync(join(javaFolder, 'pom.xml'), 'utf8'),
)![1]!;

/** These files turn a script into requests, and the responses into a transcript. */
const RUNNER_FILES = ['script.ts', 'run-all.ts', 'run-script.ts', 'normalise.ts'];

/** Scripts contain compressed batches, and gzip and zstd come from Node.js, whose builds write different bytes. */
function compressedSamples(): Buffer[] {
  const sample = Buffer.from(Array.from({ length: 300 }, (_, i) => `key-${i}${'a'.repeat(i)}`).join());
  return (['gzip', 'zstd'] as const).map((codec) => Buffer.from(compress(codec, null, sample)));
}

/** Runs the scripts and removes the broker. Throws if a script did not reach its end. */
export async function transcriptsOf(
  starting: Promise<RunningBroker>,
  scripts: readonly Script[],
  { isBefore4 = false, user }: Session,
): Promise<Transcripts> {
  const broker = await starting;
  const transcripts = await runAll(scripts, { ...broker, isBefore4 }, user).finally(() => broker.remove());
  const failures = [...transcripts.values()].flat().flatMap(({ api, answer }) => (api === '' ? [answer] : []));
  if (failures.length > 0) throw new Error(`Scripts did not finish on ${broker.kind}:\n${failures.join('\n')}`);
  return transcripts;
}

/** Returns a function that gets Kafka's responses. With `trialScripts`, Kafka runs only those, and the recording plays no part. */
export async function prepareReference(
  reference: Reference,
  trialScripts?: readonly Script[],
): Promise<Toolchain<() => Promise<Responses>>> {
  const { name, testFile, kafkaVersion, scripts, properties, isBefore4, user } = reference;
  const recording = new Recording({
    path: join(import.meta.dirname, 'recordings', `${name}.txt`),
    testFile,
    kafkaVersion,
    inputs: {
      scripts,
      session: { isBefore4, user },
      properties: { ...singleNodeProperties({ broker: 0, controller: 0 }, '<data>'), ...properties },
      runner: RUNNER_FILES.map((file) => codeOf(join(import.meta.dirname, file))),
    },
    platform: compressedSamples(),
  });
  if (!recording.needsKafka && trialScripts === undefined)
    return { kind: 'ready', tools: async () => recording.read() };
  const java = await prepareJava();
  if (java.kind === 'missing') return java;
  const run = async (): Promise<Responses> => {
    const starting = reference.start(java.tools, { properties });
    const transcripts = await transcriptsOf(starting, trialScripts ?? scripts, reference);
    if (trialScripts === undefined) recording.update(transcripts);
    return transcripts;
  };
  return { kind: 'ready', tools: run };
}
