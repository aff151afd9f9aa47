/**
 * Keeps the service running and supplied with input while the check waits for something.
 *
 * Neither happens in the background. Only `until` restarts instances and replaces `progress`, so a killed service stays
 * dead until the next poll. Its timeout counts from the last progress, so a slow service is not taken for a stuck one.
 */
import { pause } from '../../base/abortable-waits.ts';
import { counted } from '../../base/phrases.ts';
import type { Place } from '../client/delivery/record-path.ts';
import { partitionName } from '../client/phrases.ts';
import type { ChaosReport } from '../public/chaos.ts';
import type { ConnectedClient } from '../public/clients.ts';
import type { Finding } from '../public/explain.ts';
import type { GroupDetails } from '../public/groups.ts';
import { Account } from './account.ts';
import { type CheckedCluster, ignoreMissing } from './cluster.ts';
import type { Dependency } from './dependency.ts';
import { Evictions } from './evictions.ts';
import type { Feeder, Offsets } from './feeder.ts';
import type { InputNumbers } from './input-numbers.ts';
import type { Observation, WaitOptions } from './judge.ts';
import { Observer } from './observer.ts';
import { Outputs } from './outputs.ts';
import { Pace } from './pace.ts';
import { committedOffsets, hasArrived, type Progress } from './progress.ts';
import type { Rows } from './rows.ts';
import type { CheckSpec } from './spec.ts';
import type { Service, Subject } from './subject.ts';
import { Inconclusive } from './verdict.ts';

const POLL_MS = 150;
const SWEEPS = 4;
const EXITS_MAX = 5;
const STALL_MS = 10_000;
const EXPLAIN_INTERVAL_MS = 2000;
const TIME_LIMIT = {
  baseMs: 300_000,
  timeouts: 10,
  commitIntervals: 20,
  furtherTopicMs: 180_000,
  aimedRoundMs: 120_000,
};

export class Trial implements Subject {
  readonly spec: CheckSpec;
  readonly cluster: CheckedCluster;
  readonly service: Service;
  readonly feeder: Feeder;
  readonly numbers: InputNumbers;
  readonly dependencies: readonly Dependency[];
  readonly rows: Rows | null;
  readonly savedRows: Rows | null;
  readonly account: Account;
  readonly outputs: Outputs;
  readonly startMs: number;
  /** The rounds for single writes, whose number is not known in advance. Each extends the time limit. */
  aimedRoundCount = 0;
  readonly #observer: Observer;
  readonly #evictions = new Evictions();
  #step = 'starting the service';
  #pace = new Pace(0);
  /** Earlier inputs are not judged. No input is written while this is null. */
  #startOffsets: Offsets | null = null;
  #startupMs = 0;
  #commitIntervalMs: number | null = null;
  #usualIntervalMs = 0;
  #committedAtKill: Offsets = new Map();
  #killCount = 0;
  #hasJoined = false;
  #hasFault = false;
  #explainedMs = -Infinity;
  #sweeps = { endCount: 0, left: 0 };

  constructor(spec: CheckSpec, subject: Subject) {
    this.spec = spec;
    this.cluster = subject.cluster;
    this.service = subject.service;
    this.feeder = subject.feeder;
    this.numbers = subject.numbers;
    this.dependencies = subject.dependencies;
    this.rows = subject.rows;
    this.savedRows = subject.savedRows;
    this.account = new Account(spec, subject);
    this.outputs = new Outputs(spec, subject, this.account);
    this.#observer = new Observer(spec, subject, this.outputs);
    this.startMs = this.nowMs;
  }

  get nowMs(): number {
    return this.cluster.session.clock.monotonicMs();
  }

  /** What the check is doing, for messages. */
  get step(): string {
    return this.#step;
  }

  get progress(): Progress {
    return this.#observer.progress;
  }

  get observation(): Observation {
    const { progress, hasOldConnection } = this.#observer;
    const endOffsets = new Map(this.feeder.endOffsets);
    return { nowMs: this.nowMs, progress, endOffsets, hasOldConnection, exitCount: this.service.exitCount };
  }

  /** The service's clients when it was last connected. */
  get clients(): readonly ConnectedClient[] {
    return this.#observer.clients;
  }

  get lateNumbers(): ReadonlySet<number> {
    return this.#observer.lateNumbers;
  }

  get pace(): Pick<Pace, 'longestGapMs' | 'usualGapMs' | 'isOneByOne'> {
    return this.#pace;
  }

  /** A service that has had no output for this long has probably stopped. */
  get stallMs(): number {
    return STALL_MS + 2 * this.#pace.longestGapMs;
  }

  /** How long the first start took. A restart gets this time on top of the timeout. */
  get startupMs(): number {
    return this.#startupMs;
  }

  get commitIntervalMs(): number | null {
    return this.#commitIntervalMs;
  }

  /** The commit interval without faults. That of a service that commits after each batch grows with the backlog of a fault. */
  get usualIntervalMs(): number {
    return this.#usualIntervalMs;
  }

  get committedAtKill(): Offsets {
    return this.#committedAtKill;
  }

  get killCount(): number {
    return this.#killCount;
  }

  get hasJoined(): boolean {
    return this.#hasJoined;
  }

  get isOrdered(): boolean {
    return this.spec.delivery.ordered ?? this.rows === null;
  }

  begin(step: string): void {
    this.#step = step;
  }

  /** From now on, every wait writes input. */
  async startInput(): Promise<void> {
    await this.feeder.prepare();
    // The records that exist now, such as seeds, are not the service's work on an input.
    await Promise.all([this.account.readNew(), this.rows?.beforeInput(), this.savedRows?.beforeInput()]);
    this.#startOffsets = new Map(this.feeder.endOffsets);
    this.#pace = new Pace(this.nowMs);
  }

  /** The start of the service says nothing about its pace or its requests for an input. */
  endStartup(): void {
    this.#startupMs = this.nowMs - this.startMs;
    this.#pace = new Pace(this.nowMs);
    for (const { traffic } of this.dependencies) traffic.beforeInput();
  }

  ignoreInputBefore(place: Place): void {
    this.#startOffsets?.set(partitionName(place), place.offset);
  }

  measured({ commitIntervalMs }: ChaosReport): void {
    this.#commitIntervalMs = commitIntervalMs;
  }

  /** Faults would distort the measurements. */
  endMeasuring(): void {
    this.#pace.endMeasuring();
    this.#usualIntervalMs = this.#commitIntervalMs ?? 0;
  }

  async withFault<Result>(action: () => Promise<Result>): Promise<Result> {
    this.#hasFault = true;
    return action().finally(() => {
      this.#hasFault = false;
    });
  }

  /**
   * Writes each input only when the earlier ones have arrived, so that a fault can be aimed at one write of one input.
   * Returns null for a service that keeps inputs back until more follow.
   */
  async oneByOne<Result>(action: () => Promise<Result>): Promise<Result | null> {
    this.feeder.isSingle = true;
    try {
      const isIdle = await this.until(({ cases }) => cases.every(hasArrived));
      return isIdle ? await action() : null;
    } finally {
      this.feeder.isSingle = false;
    }
  }

  /** Returns false if the service has stopped working on the input that it had when the wait began. */
  async until(
    isDone: (progress: Progress) => boolean | Promise<boolean>,
    { timeoutMs, extraMs = 0, expectsExits = false }: WaitOptions = {},
  ): Promise<boolean> {
    const { service, feeder, spec } = this;
    const offsets = new Map(feeder.endOffsets);
    for (let last = { work: -1, timeMs: 0, exitCount: 0 }; ; await pause(this.cluster.session, POLL_MS)) {
      await this.#poll();
      const { rowsFailure, isStale } = this.#observer;
      // A fault must take its course without the rows, because it may be what blocks their query.
      if ((!isStale || this.#hasFault) && (await isDone(this.progress))) return true;
      const [work, timeMs] = [this.progress.workBelow(offsets), this.nowMs];
      if (work > last.work) last = { work, timeMs, exitCount: service.exitCount };
      const exits = expectsExits ? 0 : service.exitCount - last.exitCount;
      const restartMs = service.startedMs >= last.timeMs - this.#startupMs ? this.#startupMs : 0;
      const limitMs = timeoutMs ?? spec.timeoutMs + 2 * (this.#commitIntervalMs ?? 0) + restartMs;
      const isLate = timeMs - last.timeMs > limitMs + extraMs;
      // One fault may end every instance.
      if (exits >= spec.instances - 1 + (isLate && timeoutMs === undefined ? 2 : EXITS_MAX)) throw this.#crashLoop();
      if (isLate && rowsFailure !== null) {
        const hint = this.progress.arrivedCount === 0 ? ' If the service is still starting, raise --timeout.' : '';
        throw new Inconclusive(rowsFailure.missing, rowsFailure.message + hint);
      }
      if (isLate) {
        if (!(await this.#awaitsTransactionTimeout())) return false;
        last.timeMs = timeMs;
      }
      const count = this.#inputCount(timeMs, isStale && this.#hasFault);
      if (count > 0) await feeder.feed(count);
    }
  }

  /** A service that has overrun its timeout gets no further fault until it commits, so that a loop of evictions shows. */
  async outlastOverrun(): Promise<void> {
    if (this.#evictions.count > 0 && (await this.#overrun())) await this.until(() => this.#evictions.count === 0);
  }

  groups(): Promise<GroupDetails[]> {
    return this.#observer.groups();
  }

  /** Kills every instance. The next wait starts them again. */
  async crash(): Promise<void> {
    await this.service.kill();
    this.#killCount++;
    this.feeder.abandon?.();
    const groups = await this.groups();
    this.#committedAtKill = committedOffsets(this.spec.delivery, groups);
    // The new processes would otherwise wait for the sessions of the old ones to time out.
    for (const { id: group, members } of groups) {
      for (const { memberId } of members)
        await this.cluster.removeKilledMember({ group, memberId }).catch(ignoreMissing);
    }
  }

  stuck(): Inconclusive {
    const { cases, arrivedCount } = this.progress;
    const { problem } = this.feeder;
    const waiting = `, with ${counted(cases.length - arrivedCount, 'input')} waiting.`;
    const symptom = problem === null ? waiting : `: --feed-command ${problem}`;
    return new Inconclusive('stuck', `it is stuck after ${this.#step}${symptom} If it is only slow, raise --timeout.`);
  }

  async #poll(): Promise<void> {
    const { service } = this;
    await service.keepRunning();
    await this.#observer.observe(this.#startOffsets, {
      hasFault: this.#hasFault,
      deadlineMs: this.startMs + this.#limitMs,
    });
    this.#assertInTime();
    this.#hasJoined ||= this.progress.memberIds.length > 0;
    this.#evictions.saw(this.progress, { endCount: service.endCount, hasFault: this.#hasFault });
    await this.#assertNoEvictionLoop();
    // A member counts as dead when the broker has noticed its closed connection, which may take a few polls.
    if (service.endCount > this.#sweeps.endCount) this.#sweeps = { endCount: service.endCount, left: SWEEPS };
    if (this.#sweeps.left-- > 0) await this.cluster.removeDeadMembers();
  }

  #inputCount(nowMs: number, isHidden: boolean): number {
    if (this.#startOffsets === null) return 0;
    if (this.feeder.isSingle) return Number(!isHidden && this.progress.cases.every(hasArrived));
    return this.#pace.take(this.progress, nowMs, isHidden);
  }

  get #limitMs(): number {
    const { baseMs, timeouts, commitIntervals, furtherTopicMs, aimedRoundMs } = TIME_LIMIT;
    const written = this.account.withRole('output', 'dead-letters', 'step');
    const topicsMs = furtherTopicMs * [...this.spec.delivery.from.slice(1), ...written.slice(1)].length;
    const aimedMs = aimedRoundMs * this.aimedRoundCount;
    return baseMs + timeouts * this.spec.timeoutMs + commitIntervals * this.#usualIntervalMs + topicsMs + aimedMs;
  }

  #assertInTime(): void {
    const limitMs = this.#limitMs;
    if (this.nowMs - this.startMs < limitMs) return;
    throw new Inconclusive(
      'time-limit',
      `the check reached its limit of ${Math.round(limitMs / 1000)} s during ${this.#step}. A larger --timeout raises it.`,
    );
  }

  async #assertNoEvictionLoop(): Promise<void> {
    if (!this.#evictions.isLoop || this.nowMs - this.#explainedMs < EXPLAIN_INTERVAL_MS) return;
    this.#explainedMs = this.nowMs;
    const overrun = await this.#overrun();
    if (overrun === undefined) return;
    throw new Inconclusive(
      'slow-handler',
      `it is removed from its group again and again, and commits nothing in between. ${overrun.message} ${overrun.remedy}`,
    );
  }

  async #overrun(): Promise<Finding | undefined> {
    return (await this.cluster.backend('explain', {})).findings.find(({ cause }) => cause === 'slow-handler');
  }

  /** The transaction of a killed process hides later output until it times out, unless its ID is used again. */
  async #awaitsTransactionTimeout(): Promise<boolean> {
    const sinceKillMs = this.cluster.session.clock.nowMs() - this.service.killTime;
    const open = await this.cluster.backend('listTransactions', {});
    return open.some(({ ageMs, timeoutMs }) => (ageMs ?? 0) > sinceKillMs && sinceKillMs < 2 * (timeoutMs ?? 0));
  }

  #crashLoop(): Inconclusive {
    const { service, feeder } = this;
    const exits = `it exited ${counted(service.exitCount, 'time')}, last with ${service.lastExit}.`;
    const hasInput = this.#startOffsets !== null;
    if (this.clients.length === 0 && !(hasInput && feeder.redelivers))
      return new Inconclusive('never-connected', `it never connected: ${exits}`);
    if (!hasInput) return new Inconclusive('crashes', `it crashes before it gets any input: ${exits}`);
    if (!this.#pace.isMeasuring) return new Inconclusive('crashes', `it keeps crashing after ${this.#step}: ${exits}`);
    return new Inconclusive('crashes', `it crashes on the input: ${exits} ${validInputHint(feeder)}`);
  }
}

export function validInputHint({ redelivers }: Feeder): string {
  return `Describe valid input with ${redelivers ? '--value or --input' : '--feed-command'}.`;
}
