// Builds and starts the services in examples/chaos.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Broker } from 'ottla';
import { type RunningProcess, repositoryPath, runOrThrow, startProcess } from '../../support/processes.ts';
import {
  cached,
  downloadJars,
  firstMissing,
  JAVA_LINT,
  JAVA_REQUIREMENTS,
  preparePython,
  type Toolchain,
} from '../../support/toolchain.ts';

export const CLIENTS = ['kafkajs', 'java', 'librdkafka', 'streams'] as const;
export type Client = (typeof CLIENTS)[number];
export type Command = readonly [program: string, ...args: string[]];

export const examplePath = join(repositoryPath, 'examples', 'chaos');
export const TOPICS = ['orders', 'paid', 'orders.dlq'].map((name) => ({ name, partitions: 3 }));

export function startService([program, ...args]: Command, variant: string, bootstrapServers: string): RunningProcess {
  return startProcess(program, [...args, variant], {
    env: { ...process.env, KAFKA_BOOTSTRAP_SERVERS: bootstrapServers },
  });
}

export async function prepareService(client: Client): Promise<Toolchain<Command>> {
  if (client === 'kafkajs')
    return { kind: 'ready', tools: [process.execPath, join(examplePath, 'src', 'payments.js')] };
  if (client !== 'librdkafka') return prepareJavaService(client === 'java' ? 'Payments' : 'PaymentsStream');
  const python = await preparePython(join(examplePath, 'requirements.txt'));
  if (python.kind === 'missing') return python;
  return { kind: 'ready', tools: [python.tools.python, join(examplePath, 'src', 'payments.py')] };
}

/** Every crash starts a JVM, so the classes of one run are saved in a class-data sharing archive. That requires a jar. */
async function prepareJavaService(mainClass: string): Promise<Toolchain<Command>> {
  const what = await firstMissing(JAVA_REQUIREMENTS);
  if (what !== null) return { kind: 'missing', what };
  const jars = await downloadJars('payments-jars', 'pom.xml', examplePath);
  const source = join(examplePath, 'src', 'main', 'java', 'example', 'payments', `${mainClass}.java`);
  const command = (path: string, archiveOption: string): Command => [
    'java',
    ...['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData', '-Xmx256m'],
    `-XX:${archiveOption}=${join(path, 'classes.jsa')}`,
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
    ...['-cp', `${join(path, 'payments.jar')}:${jars}`, `example.payments.${mainClass}`],
  ];
  const built = await cached('payments', [jars, readFileSync(source, 'utf8')], async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', jars, source], { timeoutMs: 300_000 });
    await runOrThrow('jar', ['cf', 'payments.jar', 'example'], { cwd: path });
    await handleOneOrder(command(path, 'ArchiveClassesAtExit'));
  });
  return { kind: 'ready', tools: command(built, 'SharedArchiveFile') };
}

async function handleOneOrder(command: Command): Promise<void> {
  const kafka = await Broker.start({ port: 0, ephemeral: true, topics: TOPICS });
  const service = startService(command, 'transactional', kafka.bootstrapServers);
  try {
    await kafka.produce('orders', [{ key: 'order', value: '1' }]);
    await kafka.records('paid', { atLeast: 1, timeoutMs: 120_000 });
  } finally {
    await service.stop();
    await kafka.stop();
  }
}
