import type { FaultRule } from './faults.ts';

/** `leader-change` and `broker-restart` need a cluster, and `crash` needs the option of that name. */
export type ChaosKind =
  | 'error'
  | 'lost-response'
  | 'delay'
  | 'disconnect'
  | 'throttle'
  | 'rebalance'
  | 'expire-member'
  | 'coordinator-move'
  | 'leader-change'
  | 'broker-restart'
  | 'crash';

/** `gentle` suits a day of development, and `normal` suits a test. */
export type ChaosIntensity = 'gentle' | 'normal' | 'harsh';

/** A fault that is aimed at the application's work, and so needs no luck. `leader-change` needs a cluster. */
export type ChaosExperimentName =
  | 'commit-overtakes-output'
  | 'crash-before-commit'
  | 'lost-write-response'
  | 'retriable-write-error'
  | 'rebalance-in-flight'
  | 'leader-change';

/** The outcome of a directed experiment. */
export interface ChaosExperiment {
  readonly name: ChaosExperimentName;
  /** `met` means that the experiment met real work, and not that the application survived it. */
  readonly state: 'pending' | 'met' | 'missed';
  /** One sentence that says what happened, or what was missing. */
  readonly description: string;
}

export interface ChaosSettings {
  /** An integer from 0 to 2^31 - 1. The same seed gives the same schedule. Defaults to a random one. */
  readonly seed?: number;
  /** Affects only the clients with this ID. */
  readonly clientId?: string;
  /** Affects only this group, and other requests with the client IDs of its members. */
  readonly group?: string;
  /** Affects only this topic, and the groups and transactions of its clients. */
  readonly topic?: string;
  /** Defaults to every kind that the cluster allows. */
  readonly kinds?: readonly ChaosKind[];
  /** Defaults to `normal`. */
  readonly intensity?: ChaosIntensity;
  /** Runs only these experiments, in this order, and no random faults. An empty list only measures the commit interval. */
  readonly experiments?: readonly ChaosExperimentName[];
}

export interface ChaosOptions extends ChaosSettings {
  /** Kills the application without a clean shutdown, and starts it again. If it fails, `stop` rejects with its error. */
  readonly crash?: (moment: CrashMoment) => unknown;
}

/** A moment at which a crash of the application would do the most harm. The broker holds the application there. */
export interface CrashMoment {
  /** Identifies the moment within its run. */
  readonly number: number;
  /** One sentence that says what the application has just done. */
  readonly description: string;
  readonly clientId: string;
  readonly group: string | null;
}

/** The result of waiting for a moment to crash the application. */
export interface CrashWait {
  /** Null if no moment came in time, or if chaos has stopped. */
  readonly moment: CrashMoment | null;
  readonly running: boolean;
}

/** A fault that hit. */
export interface ChaosFault {
  /** Counts the hits of a run from 1. */
  readonly number: number;
  /** Milliseconds since the epoch. */
  readonly time: number;
  readonly kind: ChaosKind;
  /** One sentence that says what happened to whom. */
  readonly description: string;
  /** The argument of `fault()` that has the same effect, or null if another call has it. */
  readonly rule: FaultRule | null;
  /** A JavaScript statement that has the same effect, for pasting into a test. */
  readonly call: string;
}

/** The settings of a run of chaos, and the faults that hit. */
export interface ChaosReport {
  readonly id: string;
  readonly state: 'running' | 'stopped';
  readonly seed: number;
  readonly clientId: string | null;
  readonly group: string | null;
  readonly topic: string | null;
  readonly kinds: readonly ChaosKind[];
  readonly intensity: ChaosIntensity;
  /** Milliseconds since the epoch. */
  readonly startTime: number;
  /** The number of faults that hit. */
  readonly faultCount: number;
  /** The latest 1,000 faults that hit, oldest first. */
  readonly faults: readonly ChaosFault[];
  /** The directed experiments. A run has them only with the option `crash` or `experiments`. */
  readonly experiments: readonly ChaosExperiment[];
  /** The time between the application's commits, or null if no run since the last reset could measure it. */
  readonly commitIntervalMs: number | null;
}

/** The state of chaos in a cluster. */
export interface ChaosStatus {
  /** The current run, or else the last one since the start or the last reset. */
  readonly run: ChaosReport | null;
  /** The kinds that this cluster allows, without `crash`. */
  readonly availableKinds: readonly ChaosKind[];
  /** What was written during the runs since the last reset that ended without a fault. `verifyDelivery` refuses it as input. */
  readonly untested: readonly UntestedRange[];
}

/** The offsets of one partition that were written during a run of chaos that ended without a fault. */
export interface UntestedRange {
  /** The seed of that run. */
  readonly seed: number;
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  /** The offset after the last one that was written. */
  readonly endOffset: number;
}

export interface StopChaosOptions {
  /** Waits until this many faults have hit. If they do not in time, chaos stops and the call rejects with OTTLA_TIMEOUT. */
  readonly afterFaults?: number;
  /** Defaults to 60,000. */
  readonly timeoutMs?: number;
}

/** A run of chaos. A cluster has one at a time. */
export interface Chaos {
  readonly id: string;
  readonly seed: number;
  report(): Promise<ChaosReport>;
  /** Resolves when no fault is in force and no crash is in progress. It may be called again. */
  stop(options?: StopChaosOptions): Promise<ChaosReport>;
}
