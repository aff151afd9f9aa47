// Follows the steps of a page as a reader would. Commands run in a `System`'s shell, a `cd` lasts, and a broker or a group's member keeps running
// in its own terminal until the page mentions Ctrl-C. The only change to the text is that ports 9092 to 9095, and a registry's,
// become free ports.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { expect, vi } from 'vitest';
import { isShown, type Shown, type Step } from '../../support/page-steps.ts';
import {
  freePortRow,
  type RunningProcess,
  run,
  runOrThrow,
  startProcess,
  waitUntilServing,
} from '../../support/processes.ts';
import { until } from '../../support/until.ts';

const DEFAULT_PORT = 9092;
const PORTS = /\b909[2-5]\b/g;
const STARTS_OTTLA = /^(npm start\b|npx ottla (--|start( \S+\.properties)?$))/;
const STARTS_REGISTRY = /^npx ottla schemas serve /;
/** A client command that ends its line, so that a flag can be appended. */
const CLIENT_COMMAND = /^(echo [\w-]+ \| )?npx ottla [a-z]+( ([^;&|#']|'[^']*')*)?$/;
/** A command that takes a free port by itself, or names a port that the reader replaces. */
const HAS_PORT = /^npx ottla (check|run) | --port 909[2-5]\b/;
/** A consumer that has no flag to end it. */
const STARTS_MEMBER = /^npx ottla consume \S+ --group \S+ --from-beginning$/;
const TIMEOUT_MS = 280_000;
/** The first leader of a partition is random. An example that fails for one leader in three passes this many runs in under 1 % of cases. */
const RUNS_WITH_RANDOM_LEADER = 12;

/** The machine of a reader. Paths are those of the host. */
export interface System {
  /** Resolves with the command's standard output, and with the working directory after it. Rejects if it fails. */
  run(command: string, cwd: string): Promise<{ readonly output: string; readonly cwd: string }>;
  /** Resolves with what the command has written to a terminal. */
  onTerminal(command: string, cwd: string, variables: NodeJS.ProcessEnv): Promise<string>;
  /** Starts a command in a process group of its own. */
  open(command: string, cwd: string): RunningProcess;
  /** Whether `npm start` exits with its broker's code after Ctrl-C. */
  readonly npmOutlivesInterrupt: boolean;
}

function bash(scratchPath: string, given: NodeJS.ProcessEnv): System {
  // In CI, npx would otherwise download a command that is not installed.
  const env = { ...given, npm_config_yes: 'false' };
  const directoryFile = join(scratchPath, 'directory');
  return {
    async run(command, cwd) {
      // `set -e` would ignore a failure in the middle of `a && b`.
      const script = `set -o pipefail\n${command}\nstatus=$?\npwd > "$0"\nexit $status`;
      const output = await runOrThrow('bash', ['-c', script, directoryFile], { cwd, env, timeoutMs: TIMEOUT_MS });
      return { output, cwd: readFileSync(directoryFile, 'utf8').trim() };
    },
    async onTerminal(command, cwd, variables) {
      const options = { cwd, env: { ...env, ...variables }, timeoutMs: TIMEOUT_MS };
      return (await run('script', ['-qec', command, '/dev/null'], options)).stdout;
    },
    open: (command, cwd) => startProcess('bash', ['-c', `exec ${command}`], { cwd, env, ownSession: true }),
    npmOutlivesInterrupt: true,
  };
}

export class Reader {
  directory: string;
  /** The standard output of each command that has ended, by its text on the page. */
  readonly outputs = new Map<string, string>();
  readonly #system: System;
  readonly #brokers: { readonly process: RunningProcess; readonly command: string }[] = [];
  readonly #members: RunningProcess[] = [];
  #firstPort = 0;

  constructor(options: { directory: string } & ({ scratchPath: string; env: NodeJS.ProcessEnv } | { system: System })) {
    this.directory = options.directory;
    this.#system = 'system' in options ? options.system : bash(options.scratchPath, options.env);
  }

  /** `atEnd` runs while the page's servers are still up. It gets their output, and the port that stands for 9092. */
  async follow(steps: readonly Step[], atEnd?: (output: string, firstPort: number) => Promise<void>): Promise<void> {
    this.#firstPort = await freePortRow(4);
    try {
      for (const step of steps) {
        if (step.kind === 'command' && step.shown !== undefined) await this.#compare(step.text, step.shown);
        else if (step.kind === 'command') await this.#command(step.text);
        else if (step.kind === 'program') await this.#program(step.text);
        else if (step.kind === 'file') writeFileSync(join(this.directory, step.name), this.#withFreePorts(step.text));
        else await this.#interrupt();
      }
      await atEnd?.(this.#brokers.map((broker) => broker.process.output()).join(''), this.#firstPort);
    } finally {
      for (const member of this.#members.splice(0)) await signalGroup(member, 'SIGKILL');
      for (const broker of this.#brokers.splice(0)) await signalGroup(broker.process, 'SIGKILL');
    }
  }

  #withFreePorts(text: string): string {
    return text.replace(PORTS, (port) => String(this.#firstPort + Number(port) - DEFAULT_PORT));
  }

  async #command(text: string): Promise<void> {
    let command = this.#withFreePorts(text);
    if (STARTS_OTTLA.test(command)) return this.#startOttla(command);
    if (STARTS_REGISTRY.test(command)) return this.#startOttla(command.replace(/(?<=--registry-port )\d+/, '0'));
    if (/^kafka-server-start\.sh /.test(command)) return this.#startApacheKafka(command);
    if (STARTS_MEMBER.test(command)) return this.#startMember(command);
    const needsPort = !HAS_PORT.test(text);
    if (needsPort && CLIENT_COMMAND.test(command)) command += ` --port ${this.#firstPort}`;
    else if (needsPort && /\bnpm (run )?start\b|(^|npx |[;&|] )ottla\b/.test(command)) {
      throw new Error(`Cannot give a free port to "${text}".`);
    }
    const { output, cwd } = await this.#system.run(command, this.directory);
    this.outputs.set(text, output);
    this.directory = cwd;
  }

  /** Runs the command on a terminal, because a pipe gets neither headings nor messages. It may fail, if the page shows that. */
  async #compare(text: string, shown: Shown): Promise<void> {
    if (STARTS_OTTLA.test(text)) throw new Error(`Cannot give a free port to "${text}": use an sh block.`);
    const quietNpm = { npm_config_progress: 'false', npm_config_update_notifier: 'false' };
    const env = { ...quietNpm, OTTLA_BOOTSTRAP: `127.0.0.1:${this.#firstPort}` };
    const stdout = await this.#system.onTerminal(this.#withFreePorts(text), this.directory, env);
    // A line of progress is overwritten after a carriage return.
    const screen = stripVTControlCharacters(stdout.replace(/\r+\n/g, '\n').replace(/.*\r/g, ''));
    // A suggested command repeats OTTLA_BOOTSTRAP, which a reader on the default port does not set.
    const printed = screen.replaceAll(` -b ${env.OTTLA_BOOTSTRAP}`, '');
    const output = this.#withFreePorts(shown.output);
    if (!isShown(printed, { ...shown, output })) expect.soft(printed, text).toBe(output);
  }

  async #program(text: string): Promise<void> {
    if (!/\bport: /.test(text)) throw new Error(`Cannot give a free port to this example:\n${text}`);
    writeFileSync(join(this.directory, 'example.mjs'), this.#withFreePorts(text));
    const runs = text.includes('leaderOf') ? RUNS_WITH_RANDOM_LEADER : 1;
    for (let count = 0; count < runs; count++) await this.#system.run('node example.mjs', this.directory);
  }

  #openTerminal(command: string): RunningProcess {
    const running = this.#system.open(command, this.directory);
    this.#brokers.push({ process: running, command });
    return running;
  }

  async #startOttla(command: string): Promise<void> {
    const namesPort = /\.properties\b|--port\b/.test(command) || STARTS_REGISTRY.test(command);
    const portFlag = `${/^npx | -- /.test(command) ? '' : ' --'} --port ${this.#firstPort}`;
    const broker = this.#openTerminal(namesPort ? command : command + portFlag);
    const ready = command.includes('--brokers') ? '"the cluster serves"' : '"serving"';
    let hasEnded = false;
    void broker.exited.then(() => {
      hasEnded = true;
    });
    await vi.waitUntil(() => hasEnded || broker.output().includes(ready), { timeout: TIMEOUT_MS });
    if (hasEnded) throw new Error(`${command} ended before it served:\n${broker.output()}`);
  }

  /** Returns when the group has rebalanced and caught up, which a reader would see in the members' terminals. */
  async #startMember(command: string): Promise<void> {
    this.#members.push(this.#system.open(`${command} --port ${this.#firstPort}`, this.directory));
    const url = `http://127.0.0.1:${this.#firstPort}/api/v1/groups/${command.split(' ')[5]}`;
    await until(
      async () => (await fetch(url)).json(),
      ({ state, members, partitions }) =>
        state === 'Stable' && members.length === this.#members.length && partitions.every(({ lag }) => lag === 0),
    );
  }

  async #startApacheKafka(command: string): Promise<void> {
    const properties = readFileSync(join(this.directory, command.split(' ')[1]!), 'utf8');
    const port = Number(/^listeners=PLAINTEXT:\/\/localhost:(\d+)/m.exec(properties)?.[1]);
    await waitUntilServing(this.#openTerminal(command), { host: '127.0.0.1', port }, TIMEOUT_MS);
  }

  /** Presses Ctrl-C in the terminals of all members, or else in that of the broker that was started first. */
  async #interrupt(): Promise<void> {
    if (this.#members.length > 0) {
      await Promise.all(this.#members.splice(0).map((member) => signalGroup(member, 'SIGINT')));
      return;
    }
    const broker = this.#brokers.shift();
    if (broker === undefined) throw new Error('The page mentions Ctrl-C, but no broker is running.');
    const { child, output } = broker.process;
    expect(child.exitCode ?? child.signalCode, `the broker ended by itself:\n${output()}`).toBeNull();
    const exitCode = await signalGroup(broker.process, 'SIGINT');
    // npx ends with the signal itself, so only the log shows that its broker stopped cleanly.
    if (broker.command.startsWith('npx ') || !this.#system.npmOutlivesInterrupt)
      await until(() => output().includes('"msg":"stopped"'));
    else if (broker.command.startsWith('npm ')) expect(exitCode, output()).toBe(0);
  }
}

/** A terminal signals the whole process group, which here includes npm and the brokers of a cluster. */
function signalGroup(running: RunningProcess, signal: NodeJS.Signals): Promise<number | null> {
  try {
    process.kill(-running.pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
  return running.exited;
}
