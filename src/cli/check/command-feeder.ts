/**
 * Runs `--feed-command`. The commands run in the background, because a fault makes them wait. Each has a new number, and
 * counts as one record of a partition that exists only here.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import type { Feeder, Offsets, Promises } from '../../toolkit/check/feeder.ts';
import type { InputNumbers } from '../../toolkit/check/input-numbers.ts';
import type { Place } from '../../toolkit/client/delivery/record-path.ts';
import { partitionName } from '../../toolkit/client/phrases.ts';
import type { Session } from '../../toolkit/control-api/session.ts';
import type { RecordData } from '../../toolkit/public/records.ts';
import { IS_WINDOWS } from '../run/process-tree.ts';
import type { CheckArguments } from './check-arguments.ts';
import { exitText, type Shell } from './ids-command.ts';
import { signalGroup } from './service.ts';

const PARTITION = { topic: '--feed-command', partition: 0 };
const RUNNING_MAX = 4;
const ERROR_LENGTH_MAX = 16_384;

export class CommandFeeder implements Feeder {
  readonly endOffsets: Offsets = new Map();
  readonly sampleCount = 1;
  readonly redelivers = false;
  /** What became of the latest command, or null if it succeeded. */
  problem: string | null = 'did not finish within --timeout.';
  readonly #session: Session;
  readonly #flags: CheckArguments['flags'];
  readonly #numbers: InputNumbers;
  readonly #shell: Shell;
  readonly #offered: number[] = [];
  readonly #newInputs: RecordData[] = [];
  readonly #accepted = new Set<number>();
  readonly #running = new Set<ChildProcess>();

  constructor(session: Session, { flags }: CheckArguments, numbers: InputNumbers, shell: Shell) {
    this.#session = session;
    this.#flags = flags;
    this.#numbers = numbers;
    this.#shell = shell;
  }

  async prepare(): Promise<void> {}

  /** A process costs far more than a record, so this offers half as many. */
  async feed(count: number): Promise<void> {
    for (let left = count; left > 0 && this.#running.size < RUNNING_MAX; left -= 2) this.#offer(this.#numbers.take());
  }

  newInputs(): RecordData[] {
    return this.#newInputs.splice(0);
  }

  numberOf({ offset }: Place): number {
    return this.#offered[offset]!;
  }

  promises({ saved }: { saved: ReadonlySet<number> }): Promises {
    const accepted = new Set(this.#accepted);
    return (input) => {
      if (accepted.has(this.numberOf(input))) return 'accepted';
      return saved.has(this.numberOf(input)) ? 'saved' : null;
    };
  }

  abandon(): void {
    for (const child of this.#running) kill(child);
  }

  #offer(number: number): void {
    const { feedCommand, instances, timeout } = this.#flags;
    const child = spawn(feedCommand!.replaceAll('{id}', String(number)), {
      shell: true,
      env: { ...this.#shell.env, OTTLA_INSTANCE: String(this.#offered.length % instances) },
      stdio: ['ignore', 'ignore', 'pipe'],
      detached: !IS_WINDOWS,
    });
    const key = Buffer.from(String(number));
    this.#newInputs.push({
      ...PARTITION,
      offset: this.#offered.length,
      timestamp: 0,
      key,
      value: null,
      rawHeaders: [],
    });
    this.endOffsets.set(partitionName(PARTITION), this.#offered.push(number));
    this.#running.add(child);
    const limit = this.#session.timer.schedule(timeout, () => kill(child));
    let stderr = '';
    child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      if (stderr.length < ERROR_LENGTH_MAX) stderr += text;
    });
    child.on('error', ({ message }) => {
      stderr = message;
    });
    child.on('close', (code, signal) => {
      limit.cancel();
      this.#running.delete(child);
      if (code === 0) this.#accepted.add(number);
      const failure = child.killed ? 'did not finish in time.' : exitText({ code, signal }, stderr, this.#shell);
      this.problem = code === 0 ? null : failure;
    });
  }
}

function kill(child: ChildProcess): void {
  if (IS_WINDOWS) spawnSync('taskkill', ['/pid', String(child.pid), '/T', '/F']);
  signalGroup(child, 'SIGKILL');
  child.kill('SIGKILL');
  child.stderr?.destroy();
}
