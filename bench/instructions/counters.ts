// Counts the user-space instructions of a running process, with the CPU's counter or else with valgrind.
import { once } from 'node:events';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { run, runOrThrow, startProcess } from '../../test/support/processes.ts';

export interface Counter {
  readonly name: string;
  /** The words to put before the counted command. `folder` is for the counter's files. */
  prefix(folder: string): string[];
  /** Returns the instructions that all threads of the process execute during `action`. */
  count(target: { readonly pid: number; readonly folder: string }, action: () => Promise<void>): Promise<number>;
}

const PERF_STAT = ['stat', '-x,', '-e', 'instructions:u'];
/** A CPU with two kinds of cores prints an estimate for each under another name, which this does not accept. */
const PERF_COUNT = /^(\d+),,instructions:u,/m;

function countIn(output: string, pattern: RegExp): number {
  const count = Number(pattern.exec(output)?.[1]);
  if (!(count > 0)) throw new Error(`The counter reported no instructions:\n${output.slice(0, 2000)}`);
  return count;
}

const perf: Counter = {
  name: 'perf stat',
  prefix: () => [],
  async count({ pid }, action) {
    // perf counts while `cat` runs, and the echo shows that it has begun.
    const stat = startProcess('perf', [...PERF_STAT, '-p', String(pid), '--', 'cat'], { stdin: true });
    try {
      stat.child.stdin!.write('\n');
      await Promise.race([once(stat.child.stdout!, 'data'), stat.exited]);
      await action();
    } finally {
      stat.child.stdin!.end();
      await stat.exited;
    }
    return countIn(stat.output(), PERF_COUNT);
  },
};

const valgrind: Counter = {
  name: 'valgrind',
  prefix: (folder) => [
    'env',
    // Valgrind would count each byte of a `rep movsb` or `rep stosb` as an instruction.
    'GLIBC_TUNABLES=glibc.cpu.x86_rep_movsb_threshold=0x10000000:glibc.cpu.x86_rep_stosb_threshold=0x10000000',
    'valgrind',
    '--quiet',
    '--tool=callgrind',
    '--smc-check=all-non-file',
    // The start and the warm-up are several times faster without instrumentation.
    '--instr-atstart=no',
    `--vgdb-prefix=${join(folder, 'vgdb')}`,
    `--callgrind-out-file=${join(folder, 'counts')}`,
  ],
  async count({ pid, folder }, action) {
    const control = (...words: string[]) =>
      runOrThrow('vgdb', [`--vgdb-prefix=${join(folder, 'vgdb')}`, `--pid=${pid}`, ...words]);
    await control('instrumentation', 'on', '-c', 'zero');
    await action();
    await control('dump');
    const dump = join(folder, readdirSync(folder).find((name) => name.startsWith('counts.')) ?? 'counts');
    const count = countIn(readFileSync(dump, 'utf8'), /^totals: (\d+)/m);
    rmSync(dump);
    return count;
  },
};

/** Returns null if neither tool works. Most virtual machines have no instruction counter. */
export async function findCounter(): Promise<Counter | null> {
  const trial = await run('perf', [...PERF_STAT, 'true']).catch(() => null);
  if (Number(PERF_COUNT.exec(trial?.stderr ?? '')?.[1]) > 0) return perf;
  return (await run('valgrind', ['--version']).catch(() => null))?.exitCode === 0 ? valgrind : null;
}
