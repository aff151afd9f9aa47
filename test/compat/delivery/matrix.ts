// Runs every case with every client for many seeds against the built broker, and prints a table. See --help.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command as Cli, InvalidArgumentError, Option } from 'commander';
import { cachePath } from '../../support/processes.ts';
import { toolsOf } from '../../support/toolchain.ts';
import { CASES, type Case, casesOf, isAsExpected } from './cases.ts';
import { CLIENTS, type Client, type Command, prepareService } from './services.ts';
import { runTrial, type Trial } from './trial.ts';

interface Run {
  readonly client: Client;
  readonly command: Command;
  readonly row: Case;
  readonly seed: number;
}

function count(text: string): number {
  if (!/^[1-9]\d*$/.test(text)) throw new InvalidArgumentError('It must be a positive integer.');
  return Number(text);
}

const variants = [...new Set(CASES.map(({ variant }) => variant))];
const options = new Cli('node test/compat/delivery/matrix.ts')
  .addOption(new Option('--clients <names...>').choices(CLIENTS).default(CLIENTS, 'all'))
  .addOption(new Option('--variants <names...>').choices(variants).default(variants, 'all'))
  .option('--seeds <count>', 'seeds per case (default: 10 per bug, 50 per correct variant)', count)
  .option('--brokers <count>', 'brokers per run', count, 1)
  .option('--jobs <count>', 'concurrent runs', count, 6)
  .option('--results <folder>', 'holds a file per run; runs that have one are skipped', join(cachePath, 'chaos-matrix'))
  .parse()
  .opts<{ clients: Client[]; variants: string[]; seeds?: number; brokers: number; jobs: number; results: string }>();

const pathOf = ({ client, row, seed }: Run) =>
  join(options.results, `${client}-${row.name.replace(/\W+/g, '-')}-${seed}-on-${options.brokers}.json`);
const trialOf = (run: Run): Trial => JSON.parse(readFileSync(pathOf(run), 'utf8'));
const succeeded = (run: Run) => isAsExpected(run.row, trialOf(run));

const rows = CASES.filter(({ variant }) => options.variants.includes(variant));
const runs: Run[] = [];
for (const client of options.clients) {
  const command = toolsOf(await prepareService(client));
  for (const row of rows.filter((each) => casesOf(client).includes(each))) {
    for (let seed = 1; seed <= (options.seeds ?? row.seeds); seed++) runs.push({ client, command, row, seed });
  }
}

// This order spreads the JVMs over time, and gives an interrupted matrix a sample of every case.
const pending = runs
  .filter((run) => !existsSync(pathOf(run)))
  .sort((a, b) => a.seed - b.seed || rows.indexOf(a.row) - rows.indexOf(b.row));
console.error(`${runs.length - pending.length} of ${runs.length} runs already have a result in ${options.results}.`);
mkdirSync(options.results, { recursive: true });
await Promise.all(Array.from({ length: options.jobs }, work));

printRow(['Variant', ...options.clients]);
printRow(['---', ...options.clients.map(() => '---')]);
for (const row of rows) printRow([row.name, ...options.clients.map((client) => judge(client, row))]);
for (const run of runs) if (!succeeded(run)) console.info(`Unexpected: ${pathOf(run)}`);

async function work(): Promise<void> {
  for (let run = pending.shift(); run !== undefined; run = pending.shift()) {
    const trial = await runTrial(run.command, run.row, run.seed, options.brokers);
    writeFileSync(`${pathOf(run)}.tmp`, JSON.stringify(trial, null, 2));
    renameSync(`${pathOf(run)}.tmp`, pathOf(run));
    console.error(
      `${run.client} ${run.row.name}, seed ${run.seed}: ${trial.verdict}${succeeded(run) ? '' : ' (unexpected)'}`,
    );
  }
}

/** Returns a cell of the table. The script fails unless a correct variant always passes, and a bug is caught 9 times in 10. */
function judge(client: Client, row: Case): string {
  const own = runs.filter((run) => run.client === client && run.row === row);
  if (own.length === 0) return '';
  const successes = own.filter(succeeded).length;
  if (successes / own.length < (row.bug === null ? 1 : 0.9)) process.exitCode = 1;
  const medianMs = own.map((run) => trialOf(run).durationMs).sort((a, b) => a - b)[Math.floor(own.length / 2)]!;
  return `${successes}/${own.length} ${row.bug === null ? 'passed' : 'caught'}, ${Math.round(medianMs / 1000)} s`;
}

function printRow(cells: readonly string[]): void {
  console.info(`| ${cells.join(' | ')} |`);
}
