/**
 * The directed experiments of a run. Chosen ones run one after another. In a seeded run, the hold comes first, because
 * only a first output can be lost, and the schedule's opening faults then carry out most of the others.
 */
import type { ChaosExperiment, ChaosExperimentName } from '../../public/chaos.ts';
import type { Hit } from './hit-reports.ts';
import type { Effect } from './lanes.ts';
import { OutputHold } from './output-hold.ts';
import type { Sighting } from './sighting.ts';
import { type Application, Workload } from './workload.ts';

export interface ExperimentPlan {
  readonly names: readonly ChaosExperimentName[];
  /** The caller named the experiments, so the run has no random faults. */
  readonly isChosen: boolean;
  readonly application?: Application | undefined;
}

const HOLD = 'commit-overtakes-output';
const NOT_LEADER: Effect = { kind: 'error', error: 'NOT_LEADER_OR_FOLLOWER' };
const MISSING: Readonly<Record<ChaosExperimentName, string>> = {
  [HOLD]: 'No output of the application was held.',
  'crash-before-commit': 'The application was not crashed before a commit of new work.',
  'lost-write-response': 'No write of the application lost its response.',
  'retriable-write-error': 'No write of the application got a retriable error.',
  'rebalance-in-flight': 'No group rebalanced while a member had uncommitted work.',
  'leader-change': 'No leader of a partition in use was moved.',
};

export class Experiments {
  readonly workload: Workload;
  readonly plan: ExperimentPlan;
  /** What an earlier run has measured. */
  earlierIntervalMs: number | null = null;
  hold: OutputHold | null = null;
  readonly #met = new Map<ChaosExperimentName, string>();
  /** The time for which writes were held that then proved to be input. */
  #mistakenMs = 0;

  constructor(plan: ExperimentPlan) {
    this.plan = plan;
    this.workload = new Workload(plan.application);
  }

  /** A chosen experiment is too short to improve on an earlier measurement. */
  get commitIntervalMs(): number | null {
    const [earlier, own] = [
      this.plan.application?.commitIntervalMs ?? this.earlierIntervalMs,
      this.workload.commitIntervalMs,
    ];
    return this.plan.isChosen && this.plan.names.length > 0 ? (earlier ?? own) : (own ?? earlier);
  }

  heldMs(nowMs: number): number {
    return this.#mistakenMs + (this.hold?.heldMs(nowMs) ?? 0);
  }

  report(nowMs: number, hasStopped: boolean): ChaosExperiment[] {
    return this.plan.names.map((name) => {
      const { state, description } = this.#outcome(name, nowMs);
      return { name, state: hasStopped && state === 'pending' ? 'missed' : state, description };
    });
  }

  /** Returns what the hold does to a request, or null if no hold is in force. */
  duringHold(sighting: Sighting, nowMs: number, mayCrash: boolean): Effect | 'withhold' | 'pass' | null {
    const { workload } = this;
    const { isChosen } = this.plan;
    if (this.hold?.crash === 'none' && !workload.isOutput(this.hold.first)) {
      this.#mistakenMs = this.heldMs(nowMs);
      this.hold = null;
    }
    const isOutput = workload.isOutput(sighting);
    if (this.hold === null && isOutput && this.#current === HOLD) {
      const intervalMs = this.commitIntervalMs;
      if (!isChosen || (intervalMs !== null && mayCrash))
        this.hold = new OutputHold(sighting, { nowMs, intervalMs, isChosen });
    }
    const { hold } = this;
    if (workload.advances(sighting) && !(hold?.isActive && sighting.api === 'TxnOffsetCommit')) hold?.sawCommit(nowMs);
    if (!hold?.isActive) return null;
    workload.interrupt();
    const next = hold.next(nowMs, mayCrash);
    if (next === 'release') {
      hold.end(nowMs);
      return null;
    }
    // Any request can carry the crash, because the application may have given up its writes.
    if (next === 'crash' && (isOutput || sighting.group !== undefined)) return { kind: 'crash', when: 'before' };
    if (!isOutput) return 'pass';
    // A held write would block the commits behind it, which in a larger cluster go to another broker.
    return isChosen && sighting.sharesConnection ? NOT_LEADER : 'withhold';
  }

  /** Returns the fault with which the current experiment would meet this request's work. */
  aim(sighting: Sighting): Effect | null {
    const name = this.plan.isChosen ? this.#current : this.#unscheduled;
    if (name === undefined || name === HOLD || !this.#meetsWork(name, sighting)) return null;
    if (name === 'rebalance-in-flight')
      return sighting.api === 'Heartbeat'
        ? { kind: 'rebalance', error: 'REBALANCE_IN_PROGRESS' }
        : { kind: 'expire-member' };
    if (name === 'crash-before-commit') return { kind: 'crash', when: 'before' };
    if (name === 'lost-write-response') return { kind: 'lost-response', when: 'after', disconnect: true };
    return name === 'leader-change' ? { kind: name } : NOT_LEADER;
  }

  /** Credits a fault that has hit to the experiment that it carries out. */
  credit({ kind, rule, description }: Hit, sighting?: Sighting): void {
    const byKind: Partial<Record<Hit['kind'], ChaosExperimentName>> = {
      ...(rule?.when !== 'after' && { crash: 'crash-before-commit' }),
      error: 'retriable-write-error',
      'lost-response': 'lost-write-response',
      rebalance: 'rebalance-in-flight',
      'expire-member': 'rebalance-in-flight',
      'leader-change': 'leader-change',
    };
    const name = byKind[kind];
    if (name === undefined || this.#met.has(name) || this.hold?.isActive) return;
    if (this.plan.isChosen || sighting === undefined || this.#meetsWork(name, sighting))
      this.#met.set(name, description);
  }

  get #current(): ChaosExperimentName | undefined {
    return this.plan.names.find((name) => (name === HOLD ? (this.hold?.isActive ?? true) : !this.#met.has(name)));
  }

  /** The one experiment that no opening fault carries out. It must not take the commit that the first crash needs. */
  get #unscheduled(): ChaosExperimentName | undefined {
    if (!this.#met.has('crash-before-commit')) return undefined;
    return this.plan.names.find((name) => name === 'rebalance-in-flight' && !this.#met.has(name));
  }

  #meetsWork(name: ChaosExperimentName, sighting: Sighting): boolean {
    const { workload } = this;
    const { api, memberId } = sighting;
    if (name === 'crash-before-commit') return api !== 'TxnOffsetCommit' && workload.completesWork(sighting);
    if (name === 'rebalance-in-flight') {
      const hasWork = api.endsWith('Heartbeat') ? workload.hasUncommittedOutput : workload.completesWork(sighting);
      return (
        memberId !== undefined && hasWork && (this.plan.application?.groups.includes(sighting.group ?? '') ?? true)
      );
    }
    if (workload.isOutput(sighting)) return true;
    return name === 'leader-change' && api === 'OffsetCommit' && workload.completesWork(sighting);
  }

  #outcome(name: ChaosExperimentName, nowMs: number): Omit<ChaosExperiment, 'name'> {
    if (name === HOLD && this.hold !== null) {
      const { state, description } = this.hold.outcome(nowMs, this.commitIntervalMs);
      return { state, description };
    }
    if (name === HOLD && this.workload.hasWritten && this.commitIntervalMs === null)
      return { state: 'pending', description: 'There were too few commits to measure their interval.' };
    const description = this.#met.get(name);
    if (description === undefined && !name.includes('write') && this.workload.wouldSkipInput())
      return {
        state: 'pending',
        description: 'A partition had no commit yet, so auto.offset.reset=latest would have skipped its input.',
      };
    return { state: description === undefined ? 'pending' : 'met', description: description ?? MISSING[name] };
  }
}
