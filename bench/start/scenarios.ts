// What the start benchmark measures. Every run of a scenario uses new processes.

import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { systemClock, systemTimer } from '../../src/base/system.ts';
import { waitUntilServing } from '../../src/net/wait-until-serving.ts';
import { type RunningProcess, runOrThrow, startProcess } from '../../test/support/processes.ts';
import { profileArguments } from '../harness/profile.ts';
import { residentMegabytes } from '../harness/watch.ts';
import { withoutTypes } from '../harness/without-types.ts';
import { type Build, mainOf } from './builds.ts';
import { fixtureTimes } from './pytest.ts';
import { inFlightMs } from './relay.ts';

export interface Scenario {
  readonly name: string;
  readonly rows: readonly string[];
  readonly unit: 'ms' | 'MB';
  /** Returns a figure for each row, in order. */
  readonly measure: (build: Build, scratch: string) => Promise<number[]>;
}

/** The rows that targets refer to. */
export const ROWS = {
  emptyProgram: 'an empty Node.js program',
  command: 'ottla --ephemeral --port 0, from spawn to the banner',
  firstStart: "require('ottla') and the first Broker.start, with one topic",
  secondStart: 'a second Broker.start in that process',
  firstReset: 'then the first reset',
  secondReset: 'a second reset, after another round trip',
  brokerShare: "the broker's share of that round trip",
  emptyDirectory: 'start to serving, empty directory',
  emptyMemory: 'resident memory of an empty Node.js program',
  idleMemory: 'resident memory, idle',
} as const;

const IDLE_MS = 3000;
const START_TIMEOUT_MS = 120_000;
const BANNER = /speaking Apache Kafka.*?bootstrap +[^\s,]+:(\d+)\D/s;
const PROGRAM = fileURLToPath(withoutTypes('start/program.cts'));

interface Started {
  readonly pid: number;
  readonly port: number;
  readonly bannerMs: number;
}

async function elapsedMs(action: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await action();
  return performance.now() - startMs;
}

const node = (...args: string[]) => runOrThrow(process.execPath, args);
const timesOf = async (...args: string[]) => JSON.parse(await node(...args)) as number[];

/** Resolves with the port in the banner of a broker that has just been spawned. */
export function bannerPort(broker: RunningProcess, timeoutMs: number): Promise<number> {
  return new Promise<number>((resolve, reject) => {
    broker.child.stderr?.on('data', () => {
      const match = BANNER.exec(broker.output());
      if (match !== null) resolve(Number(match[1]));
    });
    void Promise.race([broker.exited, sleep(timeoutMs, null, { ref: false })]).then(() =>
      reject(new Error(`${broker.child.spawnargs.join(' ')} printed no banner\n${broker.output()}`)),
    );
  });
}

/** Calls `use` when the banner appears. Polling the port instead would take CPU time from the starting broker. */
async function withBroker<Result>(
  build: Build,
  flags: readonly string[],
  use: (started: Started) => Result | Promise<Result>,
): Promise<Result> {
  const startMs = performance.now();
  const broker = startProcess(process.execPath, [...profileArguments(), mainOf(build), '--port', '0', ...flags]);
  try {
    const port = await bannerPort(broker, START_TIMEOUT_MS);
    return await use({ pid: broker.pid, port, bannerMs: performance.now() - startMs });
  } finally {
    await broker.stop();
  }
}

const bannerMsOf = (build: Build, ...flags: string[]) =>
  withBroker(build, ['--ephemeral', ...flags], ({ bannerMs }) => bannerMs);

function firstResponseMs(build: Build, directory: string): Promise<number> {
  const options = { host: '127.0.0.1', timeoutMs: 20_000, retryMs: 2, clock: systemClock, timer: systemTimer };
  return withBroker(
    build,
    ['--data-dir', directory],
    async ({ port, bannerMs }) => bannerMs + (await elapsedMs(() => waitUntilServing({ ...options, port }))),
  );
}

/** The empty programs are files, because `node -e` loads more of Node.js than a script does. */
function scriptOf(scratch: string, source: string): string {
  const path = join(mkdtempSync(join(scratch, 'script-')), 'main.cjs');
  writeFileSync(path, source);
  return path;
}

export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'command',
    rows: [ROWS.emptyProgram, ROWS.command],
    unit: 'ms',
    async measure(build, scratch) {
      const empty = scriptOf(scratch, '');
      return [await elapsedMs(() => node(empty)), await bannerMsOf(build)];
    },
  },
  {
    name: 'embedded',
    rows: [
      ROWS.firstStart,
      ROWS.secondStart,
      "then kafkajs's first produce and group consume",
      ROWS.firstReset,
      ROWS.secondReset,
    ],
    unit: 'ms',
    measure({ root }) {
      const entry = join(root, 'dist', 'bundle', 'index.cjs');
      return timesOf(...profileArguments(), PROGRAM, 'embedded', entry);
    },
  },
  {
    name: 'round-trip',
    rows: ["kafkajs's first round trip to a broker process", ROWS.brokerShare],
    unit: 'ms',
    measure: (build) =>
      withBroker(build, ['--ephemeral', '--topic', 'orders'], async ({ port }) => {
        const value = 'the record of the round trip';
        let times: number[] = [];
        const shareMs = await inFlightMs(port, value, async (relayPort) => {
          times = await timesOf(PROGRAM, 'relayed', String(relayPort), value);
        });
        return [...times, shareMs];
      }),
  },
  {
    name: 'cluster',
    rows: ['--brokers 3, from spawn to the banner'],
    unit: 'ms',
    measure: async (build) => [await bannerMsOf(build, '--brokers', '3')],
  },
  {
    name: 'security',
    rows: ['--tls --user --acl, from spawn to the banner'],
    unit: 'ms',
    measure: async (build) => [await bannerMsOf(build, '--tls', '--user', 'admin:admin-secret', '--acl')],
  },
  {
    name: 'client',
    rows: ['ottla topics list, from spawn to exit'],
    unit: 'ms',
    measure: (build) =>
      withBroker(build, ['--ephemeral', '--topic', 'orders'], async ({ port }) => [
        await elapsedMs(() => node(...profileArguments(), mainOf(build), 'topics', 'list', '--port', String(port))),
      ]),
  },
  {
    name: 'pytest',
    rows: ['the pytest fixture, first test', 'the pytest fixture, second test'],
    unit: 'ms',
    measure: fixtureTimes,
  },
  {
    name: 'directory',
    rows: [ROWS.emptyDirectory, 'start to serving, existing directory'],
    unit: 'ms',
    async measure(build, scratch) {
      const directory = mkdtempSync(join(scratch, 'data-'));
      return [await firstResponseMs(build, directory), await firstResponseMs(build, directory)];
    },
  },
  {
    name: 'memory',
    rows: [ROWS.emptyMemory, ROWS.idleMemory],
    unit: 'MB',
    measure(build, scratch) {
      const empty = startProcess(process.execPath, [scriptOf(scratch, 'setInterval(() => {}, 60_000);')]);
      return withBroker(build, ['--ephemeral'], async ({ pid }) => {
        await sleep(IDLE_MS);
        return [residentMegabytes(empty.pid), residentMegabytes(pid)];
      }).finally(() => empty.stop());
    },
  },
];
