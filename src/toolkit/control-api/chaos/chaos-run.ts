/**
 * One run of chaos, in the broker that directs it. It decides about each request of the whole cluster, and keeps the report.
 *
 *     running ──end──> ending (reported as running) ──no crash or cluster change is in progress──> stopped
 *
 * `decide` never awaits, so the requests of all brokers advance the schedule in one order. No new fault is chosen
 * between the decision to crash and the end of that crash.
 */
import { errorMessage } from '../../../base/error-text.ts';
import { quoted } from '../../../base/phrases.ts';
import { GROUP_METADATA_TOPIC } from '../../../coordinator/group/group-coordinator.ts';
import type { ChaosFault, ChaosReport } from '../../public/chaos.ts';
import type { FaultRule } from '../../public/faults.ts';
import { CommitWatch } from '../advice/early-commits.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { inSession, type Session } from '../session.ts';
import { moveLeader, restartBroker } from './cluster-changes.ts';
import { CRASH_HOLD_MS, Crashes } from './crashes.ts';
import { type ExperimentPlan, Experiments } from './experiments.ts';
import { type Hit, hitWithRule, requestHit } from './hit-reports.ts';
import type { Effect } from './lanes.ts';
import { Schedule, type Step } from './schedule.ts';
import { remember, Scope, type Sighting } from './sighting.ts';
import type { LogEnd } from './untested-ranges.ts';

export type RunSettings = Omit<ChaosReport, 'state' | 'faultCount' | 'faults' | 'experiments' | 'commitIntervalMs'>;

/**
 * With `spare`, the request is outside the scope. With `hold`, a crash is in progress, and the broker asks again shortly.
 * It also does with `withhold`, which is for held output. That gets `drop` if the application was crashed meanwhile.
 */
export type Verdict =
  | { readonly action: 'spare' | 'pass' | 'hold' | 'withhold' | 'drop' }
  | { readonly action: 'apply'; readonly step: Step; readonly hit: Hit };

const REPORTED_FAULTS_MAX = 1000;
/** Clients poll with these, so their number depends on timing, and they do none of the application's work. */
const POLLING_API = /Fetch$|Heartbeat$/;

const stepOf = (effect: Effect): Step => ({ ...effect, pauseMs: 0, skip: 0, durationMs: 0, choice: 0 });

export class ChaosRun {
  readonly settings: RunSettings;
  readonly crashes: Crashes;
  readonly experiments: Experiments;
  /** A reset keeps the run only for the callers that know its ID. */
  wasReset = false;
  /** The ends of the logs at the start of a run that is expected to cause faults, until its stop has compared them. */
  initialEnds: readonly LogEnd[] | null = null;
  /** The latest incarnation of the directing broker. */
  node: TestkitNode;
  readonly #schedule: Schedule;
  readonly #scope: Scope;
  readonly #commits = new CommitWatch();
  readonly #faults: ChaosFault[] = [];
  /** By API and client, the number of requests that a pasted rule must skip. */
  readonly #passed = new Map<string, number>();
  /** The last committed position, by group and first partition. */
  readonly #positions = new Map<string, number>();
  #faultCount = 0;
  /** A broker has been told to offer a crash, and has until then to do so. */
  #offerDueMs = Number.NEGATIVE_INFINITY;
  #isEnding = false;
  #isChanging = false;

  constructor(node: TestkitNode, settings: RunSettings, plan: ExperimentPlan) {
    this.experiments = new Experiments(plan);
    this.node = node;
    this.settings = settings;
    this.crashes = new Crashes(node.clock);
    this.#schedule = new Schedule(plan.isChosen ? { ...settings, kinds: [] } : settings, node.clock.monotonicMs());
    this.#scope = new Scope(settings);
  }

  get progress(): Pick<ChaosReport, 'state' | 'faultCount'> {
    const hasStopped = this.#isEnding && !this.#isChanging && this.crashes.current === null;
    return { state: hasStopped ? 'stopped' : 'running', faultCount: this.#faultCount };
  }

  get hold(): { isActive: boolean; heldMs: number } {
    const { experiments, node } = this;
    return { isActive: experiments.hold?.isActive === true, heldMs: experiments.heldMs(node.clock.monotonicMs()) };
  }

  /** The schedule's clock stands still while output is held. */
  get #scheduleMs(): number {
    return this.node.clock.monotonicMs() - this.hold.heldMs;
  }

  get outlasted(): string | null {
    const { hold, commitIntervalMs } = this.experiments;
    return hold?.outcome(this.node.clock.monotonicMs(), commitIntervalMs).outlasted ?? null;
  }

  report(): ChaosReport {
    return {
      ...this.settings,
      ...this.progress,
      faults: [...this.#faults],
      experiments: this.experiments.report(this.node.clock.monotonicMs(), this.progress.state === 'stopped'),
      commitIntervalMs: this.experiments.commitIntervalMs,
    };
  }

  /** Starts no further fault. The run has stopped when the crash or the change in progress is complete. */
  end({ isReset }: { isReset: boolean }): void {
    this.#isEnding = true;
    this.experiments.hold?.end(this.node.clock.monotonicMs());
    this.wasReset ||= isReset;
    this.crashes.withdraw({ evenIfTaken: isReset });
  }

  /** Ends the run, and takes back the crash that the application has survived. */
  refuteCrash(): null {
    this.end({ isReset: false });
    this.crashes.withdraw({ evenIfTaken: true });
    const index = this.#faults.findLastIndex(({ kind }) => kind === 'crash');
    const fault = this.#faults[index];
    const description = 'Closed a connection for a crash, but the application stayed alive.';
    if (fault !== undefined) this.#faults[index] = { ...fault, kind: 'disconnect', description };
    return null;
  }

  decide(sighting: Sighting, wasWithheld: boolean): Verdict {
    if (!this.#scope.includes(sighting)) return { action: 'spare' };
    const { api, clientId, position } = sighting;
    const isPolling = POLLING_API.test(api);
    const { experiments } = this;
    const nowMs = this.node.clock.monotonicMs();
    const isOfferDue = !this.#isEnding && nowMs < this.#offerDueMs;
    const isCrashing = isOfferDue || this.crashes.current !== null;
    if (wasWithheld && isCrashing) return { action: 'withhold' };
    // A broker that has stopped reading from a full connection does not see it close.
    if (wasWithheld && (experiments.hold?.crash ?? 'none') !== 'none') return { action: 'drop' };
    if (!isPolling && (isOfferDue || this.crashes.holdsRequests)) return { action: 'hold' };
    experiments.workload.saw(sighting);
    const positionKey = JSON.stringify([sighting.group, sighting.topic, sighting.partition]);
    const isWork = !isPolling && position !== (this.#positions.get(positionKey) ?? 0);
    const due = this.#isEnding || isCrashing ? null : this.#due(sighting, isWork, nowMs);
    if (due === 'withhold') return { action: due };
    if (due?.kind === 'crash') this.#offerDueMs = nowMs + CRASH_HOLD_MS;
    const step = due === null || this.#changesCluster(due, sighting) ? null : due;
    const passedKey = `${api} ${clientId}`;
    const skip = isPolling ? 0 : (this.#passed.get(passedKey) ?? 0);
    const succeeds = step === null || step.kind === 'delay' || step.kind === 'throttle';
    if (succeeds) remember(this.#passed, passedKey, skip + 1);
    if (position !== undefined && (succeeds || step.when === 'after')) remember(this.#positions, positionKey, position);
    if (succeeds || step.when === 'after') experiments.workload.applied(sighting, nowMs);
    if (step === null) return { action: 'pass' };
    const { topic, group } = this.settings;
    const matchers: FaultRule = {
      api,
      clientId,
      ...(topic === sighting.topic && { topic }),
      ...(group === sighting.group && { group }),
      ...(skip > 0 && { skip }),
    };
    const hit = requestHit(step, sighting, matchers);
    // These two can come to nothing, so the broker that has the request reports them.
    if (step.kind !== 'crash' && step.kind !== 'expire-member') this.record(hit, sighting);
    return { action: 'apply', step, hit };
  }

  #due(sighting: Sighting, isWork: boolean, nowMs: number): Step | 'withhold' | null {
    // With auto.offset.reset=latest, a crash before the first commit makes even a correct application skip input.
    const mayCrash = !this.experiments.workload.wouldSkipInput(sighting.group);
    const held = this.experiments.duringHold(sighting, nowMs, mayCrash);
    this.#commits.saw(this.node, sighting, this.experiments.hold);
    if (held === 'pass') return null;
    if (held !== null) return held === 'withhold' ? held : stepOf(held);
    if (!mayCrash && sighting.api !== 'Produce' && sighting.api !== 'Fetch') return null;
    const step = this.#schedule.take(sighting.api, isWork, this.#scheduleMs);
    const aimed = this.experiments.aim(sighting);
    return step ?? (aimed && stepOf(aimed));
  }

  /** Returns the number of the moment, or null if no crash can begin now. */
  offerCrash(hit: Hit, sighting: Sighting): number | null {
    this.#offerDueMs = Number.NEGATIVE_INFINITY;
    if (this.#isEnding || this.crashes.current !== null) return null;
    const { experiments } = this;
    const hold = experiments.hold?.isActive ? experiments.hold : null;
    hold?.end(this.node.clock.monotonicMs());
    const { clientId, group = null } = (hold && experiments.workload.consumer) ?? sighting;
    const description = hold
      ? `A crash after the writes of client ${quoted(hold.first.clientId)} had been held for ${Math.round(hold.heldMs(this.node.clock.monotonicMs()))} ms, unacknowledged.`
      : hit.description;
    const metWork = sighting.api !== 'EndTxn' || experiments.workload.completesWork(sighting);
    return this.crashes.offer(
      { description, clientId, group },
      {
        onTaken: () => {
          if (hold) hold.crash = 'taken';
          this.record({ ...hit, description }, sighting);
        },
        onFinished: () => {
          if (hold) hold.crash = 'finished';
          else if (metWork) experiments.credit(hit);
          this.#schedule.restarted(hit.rule?.when !== 'after', this.#scheduleMs);
        },
      },
    );
  }

  record(hit: Hit, sighting?: Sighting): void {
    const { api, clientId, topic, group } = sighting ?? {};
    // A crash counts only when it is known to have happened.
    if (hit.kind !== 'crash') this.experiments.credit(hit, sighting);
    if (['crash', 'rebalance', 'expire-member'].includes(hit.kind)) this.experiments.workload.interrupt();
    const { clock, events } = this.node;
    const { id, seed } = this.settings;
    this.#faults.push({ number: ++this.#faultCount, time: clock.nowMs(), ...hit });
    if (this.#faults.length > REPORTED_FAULTS_MAX) this.#faults.shift();
    events.report({
      kind: 'fault-hit',
      message: 'chaos caused a fault',
      explanation: `Chaos with seed ${seed}: ${hit.description}`,
      fields: { fault: id, cause: hit.kind, api, clientId, topic, group },
    });
  }

  /** Starts the step in the background, and returns true, if it concerns the cluster and not the request. */
  #changesCluster({ kind, choice }: Step, { topic, partition, group }: Sighting): boolean {
    if (kind === 'broker-restart') this.#change((session) => restartBroker(session, choice));
    else if (kind === 'leader-change' && topic !== undefined && partition !== undefined) {
      this.#change((session) => moveLeader(session, { topic, partition }, choice));
    } else if (kind === 'coordinator-move' && group !== undefined && this.settings.kinds.includes('leader-change')) {
      const offsets = { topic: GROUP_METADATA_TOPIC, partition: this.node.groups.partitionFor(group) };
      const hit = hitWithRule(kind, `Moved the coordinator of group ${quoted(group)} to another broker.`, {
        group,
        error: 'NOT_COORDINATOR',
      });
      this.#change(async (session) => (await moveLeader(session, offsets, choice)) && hit);
    } else return false;
    return true;
  }

  #change(action: (session: Session) => Promise<Hit | null>): void {
    if (this.#isChanging) return;
    this.#isChanging = true;
    const { cluster, logger, stopped } = this.node;
    void inSession({ cluster, caller: 'owner' }, action)
      .then((hit) => hit !== null && this.record(hit))
      .catch((error: unknown) => {
        if (!stopped.aborted)
          logger.warn('chaos could not complete a change of the cluster', { reason: errorMessage(error) });
      })
      .finally(() => {
        this.#isChanging = false;
      });
  }
}
