// Times `kafka-topics --list` from the start of the process to its end. Ottla's command and the Java tool use the same broker.
import { runWrapper } from '../../test/compat/java/tool-host.ts';
import { ottlaMainPath } from '../../test/support/clusters/brokers.ts';
import { run, runOrThrow } from '../../test/support/processes.ts';
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { toolchain } from '../harness/java-clients.ts';
import { alternate, isOttlaAlone, rowOf, type ServerKind, startServer } from '../harness/side-by-side.ts';

const TOPICS = ['orders', 'payments', 'shipments'];

export async function benchKafkaCommands({ size }: BenchOptions): Promise<BenchRow[]> {
  const java = isOttlaAlone() ? null : await toolchain();
  const broker = await startServer('ottla', {}, { isProbed: false });
  const server = ['--bootstrap-server', broker.bootstrap];
  const own = [ottlaMainPath(), 'kafka-topics', ...server];
  const list = async (kind: ServerKind): Promise<{ elapsed: number }> => {
    const startMs = performance.now();
    // The wrapper tunes the JVM for a short run, which favours the Java tool.
    const { stdout, stderr } = await (kind === 'ottla'
      ? run(process.execPath, [...own, '--list'])
      : runWrapper(java!, 'kafka-topics', [...server, '--list']));
    if (stdout !== `${TOPICS.join('\n')}\n`) throw new Error(`the list is wrong:\n${stdout}${stderr}`);
    return { elapsed: performance.now() - startMs };
  };
  try {
    for (const topic of TOPICS) await runOrThrow(process.execPath, [...own, '--create', '--topic', topic]);
    const samples = await alternate({ smoke: 1, quick: 5, full: 15 }[size], list);
    return [rowOf(samples, 'elapsed', { name: 'kafka-topics --list', unit: 'ms', target: 0.2 })];
  } finally {
    await broker.remove();
  }
}
