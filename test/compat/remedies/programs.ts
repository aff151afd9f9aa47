// The command that starts each library's program. The packages are those of the services that `ottla check` is tested with.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryPath, runOrThrow } from '../../support/processes.ts';
import {
  cached,
  downloadJars,
  firstMissing,
  JAVA_LINT,
  JAVA_REQUIREMENTS,
  javaArguments,
  prepareGo,
} from '../../support/toolchain.ts';
import { prepareService } from '../check-libraries/services.ts';

const here = join(repositoryPath, 'test', 'compat', 'remedies');

async function script(library, name) {
  const service = await prepareService(library);
  return service.kind === 'missing' ? service : { ...service, tools: service.tools.with(-1, join(here, name)) };
}

async function go() {
  const built = await prepareGo(join(here, 'go'));
  return built.kind === 'missing' ? built : { ...built, tools: [built.tools.program] };
}

async function java() {
  const what = await firstMissing(JAVA_REQUIREMENTS);
  if (what !== null) return { kind: 'missing', what };
  const classPath = await downloadJars('kafka-jars', 'pom.xml');
  const source = join(here, 'RemedyClient.java');
  const classes = await cached('remedies', [readFileSync(source, 'utf8')], async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', classPath, source]);
  });
  return { kind: 'ready', tools: ['java', ...javaArguments({ classPath }, '192m', 'RemedyClient', [], `${classes}:`)] };
}

const [goProgram, javaProgram] = [await go(), await java()];

export const PROGRAMS = {
  kafkajs: await script('kafkajs', 'client.cjs'),
  nestjs: await script('nestjs', 'client.cjs'),
  librdkafka: await script('confluent-kafka', 'client.py'),
  aiokafka: await script('aiokafka', 'client.py'),
  sarama: goProgram,
  'franz-go': goProgram,
  'kafka-go': goProgram,
  java: javaProgram,
  streams: javaProgram,
};
