// Runs one part, and reruns what test/support/gate/reruns.ts allows.
//
// The unit of a rerun is the file, because the tests of a file share a broker and often do their work in `beforeAll`. A file is rerun
// only if every failure in it qualifies, and then all of its tests must pass.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { FileResult } from '../test/support/gate/summary-reporter.ts';
import type { Part } from './parts.ts';
import type { Result } from './results.ts';

interface Context {
  readonly write: (text: string) => void;
  readonly signal: AbortSignal;
}

interface Summary {
  passed: number;
  failed: number;
  cpuSeconds: number;
  readonly files: readonly (FileResult & { isFlaky?: true })[];
  readonly strayErrors: string[];
}

export type PartResult = Result & Pick<Summary, 'strayErrors'> & { readonly failedFiles: Summary['files'] };

/** More failed files than this point to a real fault. */
const RERUNS_MAX = 3;
let rerunsLeft = RERUNS_MAX;
const STOP_GRACE_MS = 5000;

/** Bash's `times` reports the CPU time of all descendants that were waited for, which Node.js cannot. */
const TIMED_COMMAND = `
  report=$1; shift
  "$@"; status=$?
  LC_ALL=C; times >"$report"; exit $status`;

function signalGroup(pid: number, signal: string): void {
  try {
    process.kill(-pid, signal);
  } catch {
    // All of the group's processes have ended.
  }
}

/** Runs Bash in a process group of its own, so that stopping it also reaches Vitest's workers. Returns its exit code. */
async function runBash(args: string[], env: NodeJS.ProcessEnv, { write, signal }: Context): Promise<number | null> {
  const child = spawn('bash', args, { env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const streams = [child.stdout, child.stderr];
  for (const stream of streams) stream.setEncoding('utf8').on('data', write);
  const closed = new Promise((resolve) => child.once('close', resolve));
  const stop = () => signalGroup(child.pid!, 'SIGTERM');
  signal.addEventListener('abort', stop);
  const [status] = await once(child, 'exit');
  signal.removeEventListener('abort', stop);
  // A process that a test left behind would keep the pipes open forever.
  await Promise.race([closed, sleep(STOP_GRACE_MS, undefined, { ref: false })]);
  for (const stream of streams) stream.destroy();
  return status;
}

/** Runs a part, or some of its files. Returns what test/support/gate/summary-reporter.ts wrote, and the CPU time. */
async function runVitest({ name, command, shard }: Part, files: string[], context: Context): Promise<Summary> {
  const args = [...command.split(' '), ...(files.length > 0 ? ['--', ...files] : [])];
  context.write(`\n== ${name}: OTTLA_SHARD=${shard} ${args.join(' ')}\n`);
  const folder = mkdtempSync(join(tmpdir(), 'ottla-summary-'));
  const [summaryPath, timesPath] = [join(folder, 'summary.json'), join(folder, 'times')];
  const read = (path: string): string => (existsSync(path) ? readFileSync(path, 'utf8') : '');
  const env = { ...process.env, OTTLA_SHARD: shard, OTTLA_TEST_SUMMARY: summaryPath };
  try {
    const bashArgs = ['-c', TIMED_COMMAND, 'bash', timesPath, ...args];
    const status = await runBash(bashArgs, env, context);
    const reported = read(summaryPath);
    const summary = { passed: 0, failed: 0, files: [], strayErrors: [], ...JSON.parse(reported || '{}') };
    const times = [...read(timesPath).matchAll(/(\d+)m([\d.]+)s/g)];
    const cpuSeconds = times.reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);
    // An exit code that the counted failures do not explain is one more failure, which no rerun can excuse.
    const isExplained = reported !== '' && (status === 0 || (status === 1 && summary.failed > 0));
    if (!isExplained)
      summary.strayErrors.push(`${name} ended with exit code ${status}, which no failed test explains.`);
    return { ...summary, failed: summary.failed + (isExplained ? 0 : 1), cpuSeconds };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function stateOf({ failed, files }: Summary): Result['state'] {
  if (failed > 0) return 'failed';
  return files.some((file) => file.failed === 0 && file.skippedTests.length > 0) ? 'incomplete' : 'passed';
}

export async function runPart(part: Part, context: Context): Promise<PartResult> {
  const startMs = performance.now();
  const total = await runVitest(part, [], context);
  const times = total.files
    .toSorted((a, b) => b.durationMs - a.durationMs)
    .map(({ file, durationMs }) => `${(durationMs / 1000).toFixed(1).padStart(9)} s  ${file}\n`);
  if (times.length > 0) context.write(`\nTime of each file:\n${times.join('')}`);

  const failedFiles = total.files.filter((result) => result.failed > 0);
  const candidates = failedFiles.filter((result) => result.mayRerun);
  const mayRerun = candidates.length <= rerunsLeft;
  if (mayRerun) rerunsLeft -= candidates.length;
  else context.write(`\nNothing is rerun, because more than ${RERUNS_MAX} files would need it.\n`);
  for (const first of mayRerun ? candidates : []) {
    const second = await runVitest(part, [first.file], context);
    total.cpuSeconds += second.cpuSeconds;
    total.strayErrors.push(...second.strayErrors);
    // A test that was skipped the second time has not passed.
    if (second.failed > 0 || second.passed < Math.max(1, first.passed + first.failedTests.length)) continue;
    total.passed += second.passed - first.passed;
    total.failed -= first.failed;
    first.isFlaky = true;
  }
  return { ...total, state: stateOf(total), seconds: (performance.now() - startMs) / 1000, failedFiles };
}
