// One program for each old client. Each takes the bootstrap servers and one of these commands, and logs in as alice if
// ALICE_PASSWORD is set:
//
//     produce TOPIC CODEC,… COUNT   sends COUNT records with each codec. The key is CODEC-INDEX, and the value repeats it.
//     consume TOPIC GROUP COUNT     prints "PARTITION OFFSET KEY VALUE" for COUNT records, and commits.
//     admin TOPIC GROUP             prints "NAME VALUE" for each fact. If it can, it creates "created" and deletes "doomed".
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow } from '../../support/processes.ts';
import {
  cached,
  condaProgram,
  downloadJars,
  firstMissing,
  JAVA_LINT,
  JAVA_REQUIREMENTS,
  MICROMAMBA,
  prepareGo,
  preparePython,
  type Toolchain,
} from '../../support/toolchain.ts';

const here = import.meta.dirname;
const textOf = (path: string): string => readFileSync(path, 'utf8');

/** The SASL code of these clients calls `Subject.getSubject`, which throws since Java 23. */
const OLD_JAVA = '17';

/** The first class is the main one. */
async function javaCommand(version: string, classNames: readonly string[]): Promise<string[]> {
  const jars = await downloadJars('old-client-jars', 'pom.xml', join(here, 'java'), { 'kafka.version': version });
  const sources = classNames.map((name) => join(here, 'java', `${name}.java`));
  const classes = await cached('old-client', [version, OLD_JAVA, ...sources.map(textOf)], async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '--release', OLD_JAVA, '-d', path, '-cp', jars, ...sources]);
  });
  const java = await condaProgram(`openjdk=${OLD_JAVA}`, 'java');
  return [java, '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', `${classes}:${jars}`, classNames[0]!];
}

async function kafkaNodeCommand(): Promise<string[]> {
  const [manifest, client, snappy] = ['package.json', 'client.cjs', 'snappy.cjs'].map((name) =>
    join(here, 'javascript', name),
  );
  const path = await cached('kafka-node', [manifest, client, snappy].map(textOf), async (cwd) => {
    copyFileSync(manifest, join(cwd, 'package.json'));
    await runOrThrow('npm', ['install', '--ignore-scripts', '--omit=optional', '--no-audit', '--no-fund'], { cwd });
    copyFileSync(client, join(cwd, 'client.cjs'));
    copyFileSync(snappy, join(cwd, 'node_modules', 'snappy.js'));
  });
  return [process.execPath, join(path, 'client.cjs')];
}

export async function preparePrograms(): Promise<Toolchain<Record<string, readonly string[]>>> {
  const what = await firstMissing([...JAVA_REQUIREMENTS, MICROMAMBA]);
  if (what !== null) return { kind: 'missing', what };
  const [python, go, kafkaNode] = await Promise.all([
    preparePython(join(here, 'python', 'requirements.txt')),
    prepareGo(join(here, 'go')),
    kafkaNodeCommand(),
  ]);
  if (python.kind === 'missing') return python;
  if (go.kind === 'missing') return go;
  const kafkaPython = [python.tools.python, join(here, 'python', 'client.py')];
  const tools = {
    'kafka-node 5': kafkaNode,
    'Java 0.10.2': await javaCommand('0.10.2.2', ['OldClient']),
    'Java 1.1': await javaCommand('1.1.1', ['OldClientWithAdmin', 'OldClient']),
    'sarama as 0.10.2': [go.tools.program],
    'kafka-python as 0.10.0': [...kafkaPython, '0.10.0'],
    'kafka-python as 0.9': [...kafkaPython, '0.9'],
  };
  return { kind: 'ready', tools };
}
