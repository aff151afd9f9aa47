/**
 * Keeps the service running and supplied with input while the check waits for something.
 *
 * Neither happens in the background. Only `until` restarts instances and replaces `progress`, so a killed service stays
 * dead until the next poll. Its timeout counts from the last progress, so a slow service is not taken for a stuck one.
 */
import { pause } from '../../base/abortable-waits.ts';
import { counted } from '../../base/phrases.ts';
import { type Explainer, findingLines } from '../../toolkit/client/admin/failure-findings.ts';
import { expireDeadMembers } from '../../toolkit/control-api/chaos/agent.ts';
import { callReachable } from '../../toolkit/control-api/link/cluster-links.ts';
import type { Session } from '../../toolkit/control-api/session.ts';
import type { ConnectedClient } from '../../toolkit/public/clients.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { GroupDetails } from '../../toolkit/public/groups.ts';
import type { Backend } from '../../toolkit/public/operations.ts';
import type { TemporaryBroker } from '../run/temporary-broker.ts';
import type { CheckArguments } from './check-arguments.ts';
import { CommandFeeder } from './command-feeder.ts';
import { Dependency } from './dependency/dependency.ts';
import { passwordMask } from './dependency/passwords.ts';
import type { Feeder, Offsets } from './feeder.ts';
import { IdsCommand } from './ids-command.ts';
import { InputNumbers } from './input-numbers.ts';
import { Outputs } from './outputs.ts';
import type { Pace } from './pace.ts';
import { Progress } from './progress.ts';
import { POLLS_MIN, Service, survived } from './service.ts';
import { TopicFeeder } from './topic-feeder.ts';
import { Inconclusive } from './verdict.ts';

const POLL_MS = 150;
const SWEEPS = 4;
const EXITS_MAX = 5;
/** The broker may notice a closed connection only when it has responded to a request that it holds. */
const DISCONNECT_MS = 10_000;
const STALL_MS = 10_000;
const TIME_LIMIT = { baseMs: 300_000, timeouts: 10, commitIntervals: 20 };

export interface Patience {
  /** Replaces `--timeout` and the two commit intervals that are added to it. */
  readonly timeoutMs?: number;
  readonly extraMs?: number;
}

export class Trial {
  readonly session: Session;
  readonly backend: Backend;
  readonly command: CheckArguments;
  readonly service: Service;
  readonly feeder: Feeder;
  readonly numbers: InputNumbers;
  readonly outputs: Outputs;
  readonly dependencies: readonly Dependency[];
  readonly rows: IdsCommand;
  readonly savedRows: IdsCommand;
  readonly startMs: number;
  /** The number of the last input that no fault can have hit. */
  lastWithoutFaults = Infinity;
  /** Earlier inputs are not judged. */
  startOffsets: Offsets = new Map();
  /** No input is written while this is null. */
  pace: Pace | null = null;
  progress: Progress;
  /** The service's clients when it was last connected. */
  clients: readonly ConnectedClient[] = [];
  /** Whether a connection from before the latest kill is still open. */
  hasOldConnection = false;
  committedAtKill: Offsets = new Map();
  /** The duration of the shortest fault at whose end the service was still retrying its write. */
  retriedMs: number | null = null;
  /** The evidence from when the service stopped working, before the search for the cause restarted it. */
  atStandstill: Record<'findings' | 'output', string[]> | null = null;
  hasJoined = false;
  commitIntervalMs: number | null = null;
  /** The interval without faults. That of a service that commits after each batch grows with the backlog of a fault. */
  usualIntervalMs = 0;
  /** How long the first start took. A restart gets this time on top of `--timeout`. */
  startupMs = 0;
  step = 'starting the service';
  #pollsWithOldConnection = 0;
  #sweeps = { endCount: 0, left: 0 };
  #idsFailure: Inconclusive | null = null;

  constructor(session: Session, { backend, environment }: TemporaryBroker, command: CheckArguments) {
    this.session = session;
    this.backend = backend;
    this.command = command;
    this.startMs = session.clock.monotonicMs();
    const { flags, dependencies } = command;
    const env = {
      ...environment,
      ...Object.fromEntries(dependencies.flatMap(({ variables }) => Object.entries(variables))),
    };
    const shell = { env, timeoutMs: flags.timeout, mask: passwordMask(dependencies, env) };
    this.numbers = new InputNumbers(session.random);
    this.service = new Service(session, command, env, shell.mask);
    this.feeder =
      flags.feedCommand === undefined
        ? new TopicFeeder(session, command, this.numbers, backend)
        : new CommandFeeder(session, command, this.numbers, shell);
    this.outputs = new Outputs(session, command, this.numbers);
    this.dependencies = dependencies.map((address) => new Dependency(address, this.numbers));
    this.rows = new IdsCommand('ids-command', flags.idsCommand, shell);
    this.savedRows = new IdsCommand('saved-command', flags.savedCommand, shell);
    this.progress = new Progress(session, command.delivery, []);
  }

  /** A service that has had no output for this long has probably stopped. */
  get stallMs(): number {
    return STALL_MS + 2 * (this.pace?.longestGapMs ?? 0);
  }

  /** Returns false if the service has stopped working on the input that it had when the wait began. */
  async until(
    isDone: (progress: Progress) => boolean | Promise<boolean>,
    { timeoutMs, extraMs = 0 }: Patience = {},
  ): Promise<boolean> {
    const { session, service, feeder } = this;
    const { timeout, instances } = this.command.flags;
    const offsets = new Map(feeder.endOffsets);
    for (let last = { work: -1, timeMs: 0, exitCount: 0 }; ; await pause(session, POLL_MS)) {
      this.#assertInTime();
      await service.keepRunning();
      await this.#observe();
      await this.#removeDeadMembers();
      if (this.#idsFailure === null && (await isDone(this.progress))) return true;
      const [work, timeMs] = [this.progress.workBelow(offsets), session.clock.monotonicMs()];
      if (work > last.work) last = { work, timeMs, exitCount: service.exitCount };
      const exits = service.exitCount - last.exitCount;
      const restartMs = service.startedMs >= last.timeMs - this.startupMs ? this.startupMs : 0;
      const limitMs = timeoutMs ?? timeout + 2 * (this.commitIntervalMs ?? 0) + restartMs;
      const isLate = timeMs - last.timeMs > limitMs + extraMs;
      // One fault may end every instance.
      if (exits >= instances - 1 + (isLate && timeoutMs === undefined ? 2 : EXITS_MAX)) throw this.#crashLoop();
      if (isLate && this.#idsFailure !== null) {
        const hint = this.progress.arrivedCount === 0 ? ' If the service is still starting, raise --timeout.' : '';
        throw new Inconclusive(this.#idsFailure.missing, this.#idsFailure.message + hint);
      }
      if (isLate) {
        if (!(await this.#awaitsTransactionTimeout())) return false;
        last.timeMs = timeMs;
      }
      const count = this.pace?.take(this.progress, timeMs) ?? 0;
      if (count > 0) await feeder.feed(count);
    }
  }

  async groups(): Promise<GroupDetails[]> {
    const described = (await this.backend('listGroups', {})).map(({ id }) =>
      this.backend('describeGroup', { group: id }).catch(ignoreMissing),
    );
    return (await Promise.all(described)).flat();
  }

  /** Returns what `explain` finds, without the check's own faults and kills, and without the progress that it expects. */
  findingLines(omitted: readonly string[] = []): Promise<string[]> {
    const explainer: Explainer = { timer: this.session.timer, explain: (...args) => this.backend('explain', ...args) };
    const ownDoing = this.service.endCount > 0 ? ['no-members'] : [];
    return findingLines(explainer, ['fault-hit', 'caught-up', ...ownDoing, ...omitted]);
  }

  /** Kills every instance. The next wait starts them again. */
  async crash(): Promise<void> {
    await this.service.kill();
    this.feeder.abandon?.();
    const groups = await this.groups();
    this.committedAtKill = new Progress(this.session, this.command.delivery, groups).committed;
    // The new processes would otherwise wait for the sessions of the old ones to time out.
    for (const { id: group, members } of groups) {
      for (const { memberId } of members) await this.backend('expireMember', { group, memberId }).catch(ignoreMissing);
    }
  }

  #assertInTime(): void {
    const { baseMs, timeouts, commitIntervals } = TIME_LIMIT;
    const limitMs = baseMs + timeouts * this.command.flags.timeout + commitIntervals * this.usualIntervalMs;
    if (this.session.clock.monotonicMs() - this.startMs < limitMs) return;
    throw new Inconclusive(
      'time-limit',
      `the check reached its limit of ${Math.round(limitMs / 1000)} s during ${this.step}. A larger --timeout raises it.`,
    );
  }

  /** A member counts as dead when the broker has noticed its closed connection, which may take a few polls. */
  async #removeDeadMembers(): Promise<void> {
    const { endCount } = this.service;
    if (endCount > this.#sweeps.endCount) this.#sweeps = { endCount, left: SWEEPS };
    if (this.#sweeps.left-- > 0) await callReachable(this.session.cluster, expireDeadMembers, null, DISCONNECT_MS);
  }

  /** The transaction of a killed process hides later output until it times out, unless its ID is used again. */
  async #awaitsTransactionTimeout(): Promise<boolean> {
    const sinceKillMs = this.session.clock.nowMs() - this.service.killTime;
    const open = await this.backend('listTransactions', {});
    return open.some(({ ageMs, timeoutMs }) => (ageMs ?? 0) > sinceKillMs && sinceKillMs < 2 * (timeoutMs ?? 0));
  }

  async #observe(): Promise<void> {
    const { session, service } = this;
    const { delivery } = this.command;
    const clients = (await this.backend('listClients', {})).clients.filter(
      ({ softwareName }) => softwareName !== 'ottla',
    );
    if (clients.length > 0) this.clients = clients;
    this.hasOldConnection = clients.some(({ connectedTime }) => connectedTime < service.killTime);
    this.#pollsWithOldConnection = this.hasOldConnection ? this.#pollsWithOldConnection + 1 : 0;
    const isOverdue = session.clock.nowMs() - service.killTime > DISCONNECT_MS;
    if (isOverdue && this.#pollsWithOldConnection > POLLS_MIN) throw survived();
    // The promises are read before the outputs, so that a promise never seems to have come first.
    const progress = new Progress(session, delivery, await this.groups());
    this.hasJoined ||= progress.memberIds.length > 0;
    if (this.pace !== null) {
      const lines = await this.savedRows.list();
      const saved = new Set(lines instanceof Inconclusive ? [] : this.numbers.inText(lines.join()));
      progress.promiseOf = this.feeder.promises({ committed: progress.committed, saved });
      const rows = lines instanceof Inconclusive ? lines : await this.rows.list();
      this.#idsFailure = rows instanceof Inconclusive ? rows : null;
      if (rows instanceof Inconclusive) return;
      await progress.read(this.feeder, this.outputs, this.startOffsets, rows);
    }
    this.progress = progress;
  }

  #crashLoop(): Inconclusive {
    const exits = `it exited ${counted(this.service.exitCount, 'time')}, last with ${this.service.lastExit}.`;
    if (this.clients.length === 0 && (this.pace === null || !this.feeder.redelivers))
      return new Inconclusive('never-connected', `it never connected: ${exits}`);
    if (this.pace === null) return new Inconclusive('crashes', `it crashes before it gets any input: ${exits}`);
    if (!this.pace.isMeasuring) return new Inconclusive('crashes', `it keeps crashing after ${this.step}: ${exits}`);
    return new Inconclusive(
      'crashes',
      `it crashes on the input: ${exits} Describe valid input with ${this.feeder.redelivers ? '--value or --input' : '--feed-command'}.`,
    );
  }
}

function ignoreMissing(error: unknown): [] {
  if (error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND') return [];
  throw error;
}
