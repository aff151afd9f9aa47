// Measures the time from the restart of a killed consumer to its next record. bench/README.md describes the method.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { repositoryPath, startProcess, temporaryFolder } from '../../test/support/processes.ts';
import { preparePython, programArguments, toolsOf } from '../../test/support/toolchain.ts';
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { toolchain } from '../harness/java-clients.ts';
import { alternate, rowOf, type Sample, type ServerKind, startServer } from '../harness/side-by-side.ts';

/** A program that takes an address and the name of its topic and group, and prints the value of each record. */
type Command = readonly [program: string, ...args: string[]];

const RECORD_TIMEOUT_MS = 180_000;
/** A consumer that has waited this long is idle, so the next one can run without competing for the CPU. */
const IDLE_AFTER_MS = 8000;
const RATIO_TARGET = 0.05;

export async function benchRejoin({ runs = 1 }: BenchOptions): Promise<BenchRow[]> {
  const java = await toolchain();
  const { python } = toolsOf(await preparePython());
  const folder = temporaryFolder('rejoin');
  const programs = join(repositoryPath, 'bench', 'rejoin');
  const commands: Record<string, Command> = {
    librdkafka: [python, join(programs, 'consumer.py')],
    Java: ['java', ...programArguments(java, '256m', 'RejoinProgram', ['consumer', folder.path])],
    Streams: ['java', ...programArguments(java, '256m', 'RejoinProgram', ['streams', folder.path])],
    kafkajs: [process.execPath, join(programs, 'consumer.js')],
  };
  const samples = await alternate(runs, (kind) => measure(kind, commands)).finally(() => folder.remove());
  return Object.keys(commands).flatMap((client) => [
    rowOf(samples, client, { name: `${client}: restart to next record`, unit: 'ms', target: RATIO_TARGET }),
    rowOf(samples, `${client} first`, { name: `${client}: first start to first record`, unit: 'ms' }),
  ]);
}

async function measure(kind: ServerKind, commands: Record<string, Command>): Promise<Sample<string>> {
  const server = await startServer(kind, kind === 'ottla' ? { 'ottla.fast.rejoin.enable': 'true' } : {}, {
    isProbed: false,
  });
  const kafka = new Kafka({ brokers: [server.bootstrap], logLevel: logLevel.NOTHING, retry: { retries: 10 } });
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const sample: Record<string, number> = {};
  const restarts: Promise<void>[] = [];
  try {
    await producer.connect();
    for (const [client, command] of Object.entries(commands)) {
      const topic = `${client}-${server.port}`;
      const run = async (figure: string): Promise<void> => {
        await producer.send({ topic, messages: [{ value: figure }] });
        sample[figure] = await timeUntilPrinted([...command, server.bootstrap, topic], figure);
      };
      await run(`${client} first`);
      restarts.push(run(client));
      await Promise.race([restarts.at(-1), sleep(IDLE_AFTER_MS, null, { ref: false })]);
    }
    await Promise.all(restarts);
    return sample;
  } finally {
    await Promise.allSettled(restarts);
    await producer.disconnect();
    await server.remove();
  }
}

/** Starts a consumer, and kills it when it has printed `value`. */
async function timeUntilPrinted([program, ...args]: Command, value: string): Promise<number> {
  const startMs = performance.now();
  let elapsedMs: number | undefined;
  const consumer = startProcess(program, args, {
    onStdoutLine(line) {
      if (line !== value) return;
      elapsedMs ??= performance.now() - startMs;
      consumer.child.kill('SIGKILL');
    },
  });
  await Promise.race([consumer.exited, sleep(RECORD_TIMEOUT_MS, null, { ref: false })]);
  await consumer.stop('SIGKILL');
  if (elapsedMs === undefined) throw new Error(`The consumer did not print "${value}":\n${consumer.output()}`);
  return elapsedMs;
}
