/**
 * Runs the experiments one by one. Each is judged before the next, whose replay could otherwise repair its loss.
 *
 *     start chaos → cause the fault → judge → stop chaos → met | missed (tried once more) | failed (ends the check)
 *
 * A record is lost only if the service has promised it, the process that took it is dead, a new process has delivered
 * later records, and Kafka holds it nowhere else. A lag of 0 decides nothing.
 *
 * A fault that met no real work proves nothing, so a missed experiment is a gap, which prevents a PASS. The run without
 * faults comes first, because it measures the pace and the commit interval by which the others wait.
 */
import { counted } from '../../base/phrases.ts';
import { isRetriable } from '../client/request-errors.ts';
import { unreachable } from './dependency.ts';
import type { Experiment, Outcome, Round } from './experiment.ts';
import { EXPERIMENTS } from './experiment-list.ts';
import { createTopics, noFaults } from './experiments/no-faults.ts';
import { failure } from './failure.ts';
import type { Violation } from './judge.ts';
import { passOf } from './pass.ts';
import { inconclusive, resultOf } from './result.ts';
import { settle } from './settle.ts';
import { SideTopics } from './side-topics.ts';
import { explainStuckService, hasStopped } from './stuck-service.ts';
import type { Trial } from './trial.ts';
import {
  type CheckResult,
  conclude,
  type ExperimentResult,
  type Finding,
  Inconclusive,
  type Warning,
} from './verdict.ts';
import { stalled } from './warnings.ts';
import { allTopics } from './write-faults.ts';

interface Judged extends Outcome {
  readonly finding?: Finding;
  readonly isUndecided?: boolean;
}

/** Rejects only for invalid input. The service is dead afterwards. */
export function runCheck(trial: Trial): Promise<CheckResult> {
  return new Check(trial).run();
}

class Check {
  readonly #trial: Trial;
  readonly #results = new Map<Experiment, ExperimentResult>();
  readonly #warnings: Warning[] = [];
  /** In these, the service has resumed after a long pause. Their other rounds do not wait for that again. */
  readonly #backedOff = new Set<Experiment>();
  readonly #sideTopics: SideTopics;
  #retriedMs = Infinity;

  constructor(trial: Trial) {
    this.#trial = trial;
    this.#sideTopics = new SideTopics(trial);
  }

  async run(): Promise<CheckResult> {
    const trial = this.#trial;
    await createTopics(trial);
    await trial.feeder.prepare();
    const finding = await this.#runAll().catch((error: unknown) => {
      if (!(error instanceof Inconclusive) && !isRetriable(error)) throw error;
      return inconclusive(trial, error, this.#results.size > 0);
    });
    return resultOf(trial, finding, { experiments: [...this.#results.values()], warnings: this.#warnings });
  }

  async #runAll(): Promise<Finding> {
    const trial = this.#trial;
    const last: (readonly [Experiment, Round])[] = [];
    for (const experiment of [noFaults, ...EXPERIMENTS]) {
      const { name } = experiment;
      const plan = await experiment.plan(trial);
      if (plan === null) continue;
      if (!('rounds' in plan)) {
        this.#results.set(experiment, { name, ...plan });
        continue;
      }
      const { isMet, description, finding } = await this.#runRounds(experiment, plan.rounds).catch((error: unknown) => {
        // Any earlier experiment would leave the later ones untried.
        if (experiment === EXPERIMENTS.at(-1) && hasStopped(error)) return undecided(error);
        throw error;
      });
      this.#results.set(experiment, { name, state: finding ? 'failed' : isMet ? 'met' : 'missed', description });
      if (finding !== undefined) return finding;
      await plan.verify?.();
      last.push(...(plan.lastRounds ?? []).map((round) => [experiment, round] as const));
    }
    const finding = (await this.#runLast(last)) ?? (await this.#runLast(this.#sideTopics.rounds()));
    if (finding !== undefined) return finding;
    const pass = await passOf(trial, this.#retriedMs);
    return conclude([...this.#results.values()], { ...pass, acceptsGaps: trial.spec.acceptsGaps === true });
  }

  async #runRounds(experiment: Experiment, rounds: Iterable<Round>): Promise<Judged> {
    const outcomes: Judged[] = [];
    try {
      for (const round of rounds) {
        const judged = await this.#attempt(experiment, round, false);
        if (judged.finding) return judged;
        if (judged.isMet || !round.isOptional) outcomes.push(judged);
      }
    } catch (error) {
      if (!(error instanceof Inconclusive)) throw error;
      const mayBlameInput = hasStopped(error) && experiment !== noFaults && this.#trial.feeder.redelivers;
      if (!mayBlameInput || unreachable(this.#trial.dependencies)) throw error;
      return { isMet: true, ...(await explainStuckService(this.#trial, experiment, error)) };
    }
    const sentences = outcomes.map(({ description }) => description);
    const caveat = outcomes.every((each) => each.caveat !== undefined) ? outcomes[0]?.caveat : undefined;
    const description = [...new Set(sentences), ...(caveat === undefined ? [] : [caveat])].join(' ');
    return { isMet: outcomes.every(({ isMet }) => isMet), description };
  }

  /** What these rounds reorder cannot reach another experiment, so a reordering fails the check only if the user has asked for order. */
  async #runLast(rounds: Iterable<readonly [Experiment, Round]>): Promise<Finding | undefined> {
    for (const [experiment, round] of rounds) {
      const { name, state, description: earlier } = this.#results.get(experiment)!;
      const { isMet, description, finding, isUndecided } = await this.#attempt(experiment, round, true).catch(
        undecided,
      );
      if (!isMet && round.isOptional && !isUndecided) continue;
      this.#results.set(experiment, {
        name,
        state: finding ? 'failed' : isMet ? state : 'missed',
        description: `${earlier} ${description}`,
      });
      if (finding !== undefined) return finding;
    }
    return undefined;
  }

  async #attempt(experiment: Experiment, round: Round, isLast: boolean): Promise<Judged> {
    const judged = await this.#runRound(experiment, round, isLast);
    return judged.isMet || round.isOptional ? judged : this.#runRound(experiment, round, isLast);
  }

  /** Every round has a run of chaos, which measures the commit interval and records the history of each record. */
  async #runRound(experiment: Experiment, round: Round, isLast: boolean): Promise<Judged> {
    const trial = this.#trial;
    const { cluster, spec } = trial;
    const groups = trial.progress.groups.map(({ id }) => id);
    const application = {
      inputs: spec.delivery.from,
      outputs: allTopics(trial).filter((topic) => !spec.delivery.from.includes(topic)),
      groups,
      commitIntervalMs: trial.usualIntervalMs || undefined,
    };
    if (experiment !== noFaults) trial.begin(experiment.name);
    const id = await cluster.startChaos(round.directed ? [round.directed] : [], application);
    const { outcome, violation } = await this.#injectAndJudge(experiment, round, id).catch(async (error: unknown) => {
      // The search for the cause must not meet a fault that is still pending.
      if (hasStopped(error)) await cluster.backend('stopChaos', { id });
      throw error;
    });
    trial.measured(await cluster.backend('stopChaos', { id }));
    this.#sideTopics.roundEnded(experiment, round);
    if (violation === null) return outcome;
    if (violation.kind === 'reordered' && isLast && spec.delivery.ordered !== true)
      return { ...outcome, description: `${outcome.description} It lost nothing, but ${harmText(violation)}.` };
    const description = outcome.descriptionIfFailed ?? outcome.description;
    const finding = await failure(
      trial,
      { ...experiment, ...(round.diagnose && { diagnose: round.diagnose }) },
      violation,
    );
    return { isMet: true, description: `${description} It ${harmText(violation)}.`, finding };
  }

  async #injectAndJudge(
    experiment: Experiment,
    round: Round,
    id: string,
  ): Promise<{ outcome: Outcome; violation: Violation | null }> {
    const trial = this.#trial;
    const { service, feeder } = trial;
    const { killTime, exitCount } = service;
    const hasFault = experiment !== noFaults;
    const outcome = await (hasFault ? trial.withFault(() => round.run(id)) : round.run(id));
    if (outcome.warning !== undefined) this.#warnings.push(outcome.warning);
    this.#retriedMs = Math.min(this.#retriedMs, outcome.retriedMs ?? Infinity);

    const hasStalled = this.#warnings.some(({ cause }) => cause === 'stalled');
    const aftermath = {
      wasKilled: service.killTime !== killTime,
      // An endpoint may refuse input after any fault, because its caller is told.
      mayStop: (round.mayStopService ?? experiment.mayStopService) === true || (hasFault && !feeder.redelivers),
      watchesStall: service.exitCount === exitCount && !hasStalled && !this.#backedOff.has(experiment),
      parkedMs: round.parkedMs ?? 0,
      recoveryMs: hasFault ? Math.max(trial.spec.timeoutMs, trial.stallMs) + 2 * trial.usualIntervalMs : Infinity,
    };
    let { violation, resumed } = await settle(trial, aftermath);
    if (resumed === 'by-itself') this.#backedOff.add(experiment);
    if (resumed === 'after-restart') this.#warnings.push(await stalled(trial, experiment.name));
    // A fault can also harm the input that was written while the service recovered.
    if (violation === null && trial.progress.hasGap)
      ({ violation } = await settle(trial, { ...aftermath, wasKilled: false, mayStop: false }));
    if (violation === null) await trial.outlastOverrun();
    return { outcome, violation };
  }
}

function undecided(error: unknown): Judged {
  if (!(error instanceof Inconclusive) || error.missing === 'unnamed-topic') throw error;
  return { isMet: false, isUndecided: true, description: `Its last round was not decided, because ${error.message}` };
}

function harmText({ kind, count }: Violation): string {
  return `${kind} ${counted(count, 'record')}`;
}
