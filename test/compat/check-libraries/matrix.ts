// Runs `ottla check` on a service of each client library, and prints a table of verdicts and times. See --help.
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { InvalidArgumentError, program } from 'commander';
import { toolsOf } from '../../support/toolchain.ts';
import { type CheckRun, runCheck } from './run-check.ts';
import { type Command, prepareService } from './services.ts';
import { LIBRARIES, type Variant, variantsOf } from './variants.ts';

function count(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('Use a positive integer.');
  return Number(text);
}

const all = LIBRARIES.flatMap(variantsOf);
const { runs, jobs, flags, commands, keep } = program
  .name('node test/compat/check-libraries/matrix.ts')
  .description('Runs the built `ottla check` on each service, and exits with 1 if a verdict is wrong.')
  .argument('[names...]', `libraries, forms or variants: ${all.map(({ name }) => name).join(', ')}`)
  .option('--runs <n>', 'runs of each variant', count, 1)
  .option('--jobs <n>', 'concurrent runs', count, 1)
  .option('--flags <text>', 'more flags for `ottla check`, such as "--instances 2"')
  .option('--keep', 'keep the output of every run, not only of wrong and slow ones')
  .option('--commands', 'only build the services and print their commands')
  .parse()
  .opts<{ runs: number; jobs: number; flags?: string; commands?: true; keep?: true }>();

function select(text: string): Variant[] {
  const found = all.filter(({ name, library, form }) => [name, library, form].includes(text));
  return found.length > 0 ? found : program.error(`No variant is named "${text}". See --help.`);
}

const rows: { variant: Variant; service: Command; targetSeconds: number; results: CheckRun[] }[] = [];
for (const variant of program.args.length === 0 ? all : new Set(program.args.flatMap(select))) {
  const service = toolsOf(await prepareService(variant.library));
  // A safe service of kafkajs stalls, which takes the check's timeout to see.
  const stallSeconds = variant.library === 'kafkajs' && variant.expected === 'PASS' ? 60 : 0;
  rows.push({
    variant,
    service,
    targetSeconds: 120 + stallSeconds + (5 * variant.commitIntervalMs) / 1000,
    results: [],
  });
  if (commands) console.log([...service, variant.form].join(' '));
}
if (commands) process.exit();

const queue = Array.from({ length: runs }, () => rows)
  .flat()
  .values();
let outputFolder: string | undefined;

async function work(): Promise<void> {
  for (const { variant, service, targetSeconds, results } of queue) {
    const result = await runCheck(service, variant, flags?.trim().split(/\s+/));
    const number = results.push(result);
    const isWrong = result.verdict !== variant.expected;
    let line = `${isWrong ? 'WRONG' : 'ok   '} ${variant.name} #${number}: ${result.verdict} in ${result.seconds.toFixed(1)} s`;
    if (isWrong) process.exitCode = 1;
    if (isWrong || keep || result.seconds > targetSeconds) {
      outputFolder ??= mkdtempSync(join(tmpdir(), 'check-matrix-'));
      const path = join(outputFolder, `${variant.library}-${variant.form}-${number}.txt`);
      writeFileSync(path, result.output);
      line += ` (${path})`;
    }
    console.log(line);
  }
}
await Promise.all(Array.from({ length: jobs }, work));

console.log('\n| Variant | Expected | Correct | Median | Slowest | Target | Within target |');
console.log(`${'| --- '.repeat(7)}|`);
for (const { variant, targetSeconds, results } of rows) {
  const correct = results.filter(({ verdict }) => verdict === variant.expected).length;
  const seconds = results.map((result) => result.seconds).sort((a, b) => a - b);
  const median = (seconds[(runs - 1) >> 1]! + seconds[runs >> 1]!) / 2;
  const times = [median, seconds.at(-1)!, targetSeconds].map((time) => `${Math.round(time)} s`).join(' | ');
  const inTime = seconds.filter((time) => time <= targetSeconds).length;
  console.log(`| ${variant.name} | ${variant.expected} | ${correct} of ${runs} | ${times} | ${inTime} of ${runs} |`);
}
