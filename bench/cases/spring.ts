// Runs one Spring Boot test with @EmbeddedKafka and with @EmbeddedOttla. bench/README.md describes the method.
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { builtMaven } from '../../test/support/maven.ts';
import { environmentWithoutNode } from '../../test/support/packages.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../test/support/processes.ts';
import type { BenchOptions, BenchRow, BenchSize } from '../harness/bench.ts';
import { noteRaw } from '../harness/raw.ts';
import { alternate, rowOf, type Sample, type ServerKind } from '../harness/side-by-side.ts';
import { endedChildrenCpuSeconds } from '../harness/watch.ts';

const ROUNDS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 3, full: 7 };
const READY_TARGET = 0.1;
const CPU_TARGET = 0.6;
const TIMEOUT_MS = 600_000;

/** Compiles the test in `folder`, and returns its class path. */
async function compile(folder: string): Promise<string> {
  cpSync(join(repositoryPath, 'bench', 'spring'), folder, { recursive: true });
  const maven = await builtMaven();
  await maven(folder, ['dependency:copy-dependencies', '-DoutputDirectory=lib']);
  const jars = readdirSync(join(folder, 'lib')).sort();
  noteRaw(...jars.filter((jar) => /^(spring-boot|spring-kafka-test|kafka_2\.13)-\d/.test(jar)));
  const classPath = [folder, ...jars.map((jar) => join(folder, 'lib', jar))].join(':');
  const lint = ['-proc:none', '-Werror', '-Xlint:all,-classfile,-path'];
  await runOrThrow('javac', [...lint, '-d', folder, '-cp', classPath, join(folder, 'ListenerBench.java')], {
    timeoutMs: TIMEOUT_MS,
  });
  return classPath;
}

export async function benchSpring({ size }: BenchOptions): Promise<BenchRow[]> {
  const folder = temporaryFolder('bench');
  try {
    const classPath = await compile(folder.path);
    const env = { ...environmentWithoutNode(), OTTLA_CACHE_DIR: join(folder.path, 'cache') };
    const measure = async (kind: ServerKind): Promise<Sample<'readyMs' | 'cpuSeconds' | 'seconds'>> => {
      const args = [`-Djava.io.tmpdir=${folder.path}`, '-cp', classPath, 'bench.ListenerBench', kind];
      const [startCpuSeconds, startMs] = [endedChildrenCpuSeconds(), performance.now()];
      const printed = await runOrThrow('java', args, { cwd: folder.path, env, timeoutMs: TIMEOUT_MS });
      const readyNanos = /^ready after (\d+) ns$/m.exec(printed)?.[1];
      if (readyNanos === undefined) throw new Error(`the test printed no time to ready:\n${printed}`);
      return {
        readyMs: Number(readyNanos) / 1e6,
        cpuSeconds: endedChildrenCpuSeconds() - startCpuSeconds,
        seconds: (performance.now() - startMs) / 1000,
      };
    };
    // The first round fills the page cache for both, and Ottla unpacks itself into the empty cache folder.
    const first = await alternate(1, measure);
    const later = size === 'smoke' ? first : await alternate(ROUNDS[size], measure);
    return [
      rowOf(later, 'readyMs', { name: 'time to ready', unit: 'ms', target: READY_TARGET }),
      rowOf(later, 'cpuSeconds', { name: 'CPU time of the whole test', unit: 's', target: CPU_TARGET }),
      rowOf(later, 'seconds', { name: 'duration of the whole test', unit: 's' }),
      rowOf(first, 'readyMs', { name: 'first use on a machine: time to ready', unit: 'ms' }),
      rowOf(first, 'cpuSeconds', { name: 'first use on a machine: CPU time of the whole test', unit: 's' }),
    ];
  } finally {
    folder.remove();
  }
}
