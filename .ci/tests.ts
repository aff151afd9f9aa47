// The test phase of .ci/run. It runs the core and the chosen shards, and prints a table of them, the failures and `N passed, N failed`.
// --passed and --failed count the earlier steps of the gate. --without-core leaves the core to another job,
// and --resume leaves out what has passed on the same files.
import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { type Part, partsOf, readShards } from './parts.ts';
import { currentTree, type Result, savedResult, saveResult, tableOf } from './results.ts';
import { type PartResult, runPart } from './run-part.ts';
import { runScheduled } from './schedule.ts';

const count = { type: 'string', default: '0' } as const;
const { values } = parseArgs({
  options: {
    shard: { type: 'string', default: 'all' },
    passed: count,
    failed: count,
    'without-core': { type: 'boolean' },
    resume: { type: 'boolean' },
  },
});

function list(title: string, lines: readonly string[]): void {
  if (lines.length > 0) console.log(`\n${title}\n${lines.map((line) => `  ${line}`).join('\n')}`);
}

const tree = currentTree();
let parts: Part[];
try {
  parts = partsOf(values.shard, readShards()).filter(({ shard }) => shard !== 'core' || !values['without-core']);
  // Concurrent parts would otherwise each rebuild dist/ while the others read it.
  const build = spawnSync('npm', ['run', '--silent', '--if-present', 'build', '--', '--if-stale'], {
    stdio: 'inherit',
  });
  if (build.status !== 0) throw new Error('The build failed.');
} catch (error) {
  console.log(`${(error as Error).message}\n${values.passed} passed, ${Number(values.failed) + 1} failed`);
  process.exit(1);
}

// The parts have their own process groups, which a terminal's Ctrl-C does not reach.
const stopper = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.once(signal, () => {
    stopper.abort();
    process.kill(process.pid, signal);
  });
}

const resumed = parts.filter((part) => values.resume && savedResult(tree, part)?.state === 'passed');
const results = new Map<Part, Result & Partial<PartResult>>(resumed.map((part) => [part, savedResult(tree, part)!]));

async function run(part: Part): Promise<void> {
  // A part that may run beside others prints its output in one piece when it ends.
  const output: string[] = [];
  const write = (text: string): unknown =>
    part.alone || parts.length === 1 ? process.stdout.write(text) : output.push(text);
  const result = await runPart(part, { write, signal: stopper.signal });
  if (tree !== currentTree()) write('\nThis result is not saved, because files have changed since the run began.\n');
  else if (tree !== undefined) saveResult(tree, part, result);
  process.stdout.write(output.join(''));
  results.set(part, result);
}

const missing = parts.filter((part) => !resumed.includes(part));
const namesOf = (some: readonly Part[]): string[] => some.map(({ name }) => name);
list('Already passed on these files:', namesOf(resumed));
list('Parts of this run:', namesOf(missing));
await runScheduled(missing, { cores: availableParallelism(), run });

console.log(`\n${tableOf(parts, (part) => results.get(part))}`);
const failedFiles = [...results.values()].flatMap((result) => result.failedFiles ?? []);
const failuresOf = ({ file, brokenSuites, failedTests }: PartResult['failedFiles'][number]): string[] =>
  [...brokenSuites, ...failedTests].map((name) => (name === '' ? file : `${file} > ${name}`));
// CI may keep only the end of the output, so the errors are repeated there.
list(
  'First error of each file:',
  failedFiles.flatMap(({ file, firstError }) => [file, ...firstError.split('\n').map((line) => `  ${line}`)]),
);
list(
  'Errors outside any test:',
  [...results.values()].flatMap((result) => result.strayErrors ?? []).flatMap((error) => error.split('\n', 20)),
);
list('Failed:', failedFiles.filter(({ isFlaky }) => !isFlaky).flatMap(failuresOf));
list('Flaky (failed once, then passed):', failedFiles.filter(({ isFlaky }) => isFlaky).flatMap(failuresOf));

const sumOf = (key: 'passed' | 'failed'): number =>
  [...results.values()].reduce((sum, result) => sum + result[key], Number(values[key]));
console.log(`\n${sumOf('passed')} passed, ${sumOf('failed')} failed`);
process.exitCode = sumOf('failed') === 0 ? 0 : 1;
