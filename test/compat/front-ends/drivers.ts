/** Starts a broker through each front end, as its users do. The broker stops when the test ends. */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { build } from 'rolldown';
import { onTestFinished, vi } from 'vitest';
import type { Broker } from '../../../src/index.ts';
import { flagOf, type OptionName } from '../../../src/local/start/option-table.ts';
import { repositoryPath, startProcess } from '../../support/processes.ts';
import { until } from '../../support/until.ts';

export type Options = Partial<Record<OptionName, unknown>>;

export interface Started {
  readonly bootstrapServers: string;
  readonly caCertificate: string | null;
  output?(): string;
}

interface Place {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

export interface Driver {
  readonly takes: 'flags' | 'json' | 'objects';
  start(options: Options, place: Place): Promise<Started>;
}

const MAIN = join(repositoryPath, 'dist/bundle/main.cjs');
const BUNDLE = join(repositoryPath, 'dist/bundle/load.cjs');
export const ottla = createRequire(import.meta.url)(BUNDLE);

const pairs = (settings = {}): string[] => Object.entries(settings).map((pair) => pair.join('='));
const FLAG_VALUES = {
  config: pairs,
  users: ({ username, password }) => `${username}:${password}`,
  topics: ({ name, partitions, configs }) => [name, partitions, ...(configs ? [1, pairs(configs)] : [])].join(':'),
};

function flagsOf(options: Options): string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    const flag = flagOf(name as OptionName)!;
    if (typeof value === 'boolean') return value ? flag : flag.replace(/^--(no-)?/, '--no-');
    const texts = [value].flat().flatMap(FLAG_VALUES[name] ?? String);
    return texts.map((text) => `${flag}=${text}`);
  });
}

/** Rejects with the output if the process exits before `read` finds the broker. */
async function spawned(args: string[], place: Place, read: (output: string) => Started | null, input = '') {
  const { child, exited, output, stop } = startProcess(process.execPath, args, { ...place, stdin: true });
  onTestFinished(() => stop());
  child.stdin!.write(input);
  let hasExited = false;
  void exited.then(() => {
    hasExited = true;
  });
  await until(() => hasExited || read(output()));
  if (hasExited) throw new Error(output());
  return { ...read(output())!, output };
}

function inBanner(output: string): Started | null {
  if (!output.includes('Ctrl-C')) return null;
  const caFile = /ssl\.ca\.location=(.+)/.exec(output)?.[1];
  const bootstrapServers = /^ +bootstrap +(.+)/m.exec(output)![1]!;
  return { bootstrapServers, caCertificate: caFile ? readFileSync(caFile, 'utf8') : null };
}

function inReadyLine(output: string): Started | null {
  const ready = JSON.parse(/\{"event":"ready".*\n/.exec(output)?.[0] ?? 'null');
  return ready && { ...ready, ...ready.client };
}

const withFlags = (words: string[], read: typeof inBanner): Driver => ({
  takes: 'flags',
  start: (options, place) => spawned([MAIN, ...words, ...flagsOf(options)], place, read),
});

const temporary = (...words: string[]): Driver => ({
  takes: 'flags',
  start(options, place) {
    const path = join(place.cwd, 'ready.json');
    const command = ['sh', '-c', 'printenv OTTLA_BROKER_INFO > ready.json; exec cat'];
    const read = () => (existsSync(path) ? inReadyLine(readFileSync(path, 'utf8')) : null);
    return spawned([MAIN, ...words, ...flagsOf(options), '--', ...command], place, read);
  },
});

async function startImage(options: Options, { cwd, env }: Place): Promise<Started> {
  const file = join(cwd, 'launcher.cjs');
  await build({
    input: join(repositoryPath, 'image/launcher/adapt-start.ts'),
    platform: 'node',
    output: { file, format: 'cjs', footer: `require(${JSON.stringify(BUNDLE)}).runCommandLine(adaptStart);` },
  });
  // The variable keeps the launcher from running this machine's set-up scripts.
  return spawned([file, ...flagsOf(options)], { cwd, env: { ...env, OTTLA_IMAGE_IN_INIT_SCRIPT: 'true' } }, inBanner);
}

/** Stands in for Jest, whose fixture starts a broker with the same code as Vitest's. */
async function startFixture(options: object): Promise<Broker> {
  const hooks = { beforeAll: vi.fn(), beforeEach() {}, afterEach() {}, afterAll() {} };
  const block = { hooks: [] };
  const sandbox = { [Symbol('JEST_STATE_SYMBOL')]: { currentDescribeBlock: block, rootDescribeBlock: block } };
  const kafka = ottla.useKafka(hooks, sandbox, options);
  await hooks.beforeAll.mock.lastCall![0]();
  return kafka;
}

const inProcess = (start: (options: object) => Promise<Broker>): Driver => ({
  takes: 'objects',
  async start(options) {
    const broker = await start(options);
    onTestFinished(() => broker.stop());
    return broker;
  },
});

export const DRIVERS = {
  start: withFlags(['start'], inBanner),
  'start --brokers': withFlags(['start', '--brokers=2'], inBanner),
  image: { takes: 'flags', start: startImage },
  run: temporary('run'),
  check: temporary('check', 'inputs', 'outputs', '--timeout=300'),
  '--managed': withFlags(['--managed'], inReadyLine),
  '--options': {
    takes: 'json',
    start: (options, place) =>
      spawned([MAIN, '--managed', '--options=-'], place, inReadyLine, `${JSON.stringify(options)}\n`),
  },
  'Broker.start': inProcess((options) => ottla.Broker.start(options)),
  fixture: inProcess(startFixture),
} satisfies Record<string, Driver>;

export type FrontEndName = keyof typeof DRIVERS;
