/** Carries out the director's verdict on one request, in the broker that received it. */
import type { RequestContext } from '../../../apis/handler.ts';
import { ReplacedResponse } from '../../../apis/pipeline/interception.ts';
import type { FaultRule } from '../../public/faults.ts';
import type { ClientRequest, FaultPlan, Response } from '../faults/client-gate.ts';
import { InstalledFault } from '../faults/installed-fault.ts';
import { RequestPlan } from '../faults/request-plan.ts';
import type { Subject } from '../faults/request-subjects.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import type { Verdict } from './chaos-run.ts';
import type { CrashWitness } from './crash-witness.ts';
import { director } from './director.ts';
import type { Hit } from './hit-reports.ts';
import type { Sighting } from './sighting.ts';

export interface Agent {
  readonly node: TestkitNode;
  readonly runId: string;
  readonly hurriesFetches: boolean;
  readonly witness: CrashWitness;
  /** Has every broker note the connections that are open before a crash. */
  watchConnections(): Promise<void>;
  /** Returns null if the run has ended, or if its director cannot be reached. */
  ask<Args, Result>(step: NodeOperation<Args & { readonly id: string }, Result>, args: Args): Promise<Result | null>;
  /** Resolves early if the run ends. */
  wait(delayMs: number): Promise<void>;
  /** Has every broker remove the members whose connections have closed. */
  expireDeadMembers(): Promise<void>;
}

/** An idle kafkajs consumer would offer one request in five seconds. A broker may always respond early. */
const FETCH_WAIT_MS_MAX = 100;
const POLL_MS = 20;
const LATE_POLLS_MAX = 25;

export class ChaosPlan implements FaultPlan {
  readonly #agent: Agent;
  readonly #request: ClientRequest;
  readonly #sighting: Sighting;
  readonly #subjects: readonly Subject[];
  readonly #faults: RequestPlan;
  #verdict: Verdict | null = null;

  constructor(agent: Agent, request: ClientRequest, sighting: Sighting, subjects: readonly Subject[]) {
    this.#agent = agent;
    this.#request = request;
    this.#sighting = sighting;
    this.#subjects = subjects;
    // The director reports the hits.
    this.#faults = new RequestPlan(agent.node, sighting.api, request, () => undefined);
  }

  get closesConnection(): boolean {
    return this.#faults.closesConnection;
  }

  async before(): Promise<void> {
    const [agent, sighting] = [this.#agent, this.#sighting];
    for (let wasWithheld = false; ;) {
      this.#verdict = await agent.ask(director.decide, { sighting, wasWithheld });
      const action: Verdict['action'] | undefined = this.#verdict?.action;
      if (action !== 'spare') agent.witness.saw(this.#request.context.connection);
      if (action === 'drop') return this.#inject({ disconnect: true });
      if (action !== 'hold' && action !== 'withhold') break;
      wasWithheld ||= action === 'withhold';
      await agent.wait(POLL_MS);
      // The application would not have sent this request if the crash had been instant.
      if (this.#request.context.connection.hasClientLeft === true) return this.#inject({ disconnect: true });
    }
    if (this.#verdict === null || this.#verdict.action === 'spare') return;
    const body = this.#request.body as { maxWaitMs?: number };
    if (agent.hurriesFetches && (body.maxWaitMs ?? 0) > FETCH_WAIT_MS_MAX) body.maxWaitMs = FETCH_WAIT_MS_MAX;
    if (this.#verdict.action !== 'apply') return;
    const { step, hit } = this.#verdict;
    if (step.kind === 'delay') await agent.wait(step.durationMs);
    else if (step.kind === 'expire-member') {
      if (await this.#expireMember()) await agent.ask(director.record, { hit, sighting });
    } else if (step.kind === 'crash') {
      if (step.when === 'before' && (await this.#crash(hit))) this.#inject({ disconnect: true });
    } else if (step.kind !== 'throttle') this.#inject(step);
  }

  apply(context: RequestContext): Response | Promise<Response> {
    return this.#faults.apply(context);
  }

  async after(outcome: PromiseSettledResult<Response>): Promise<Response> {
    const response = await this.#faults.after(outcome);
    if (this.#verdict?.action !== 'apply') return response;
    const { step, hit } = this.#verdict;
    const { usage } = this.#request.context;
    if (step.kind === 'throttle') usage.throttleTimeMs = Math.max(usage.throttleTimeMs, step.durationMs);
    if (step.kind === 'crash' && step.when === 'after' && (await this.#crash(hit))) {
      this.#agent.witness.ignore(this.#request.context.connection);
      throw new ReplacedResponse('chaos crashed its application', { original: response });
    }
    return response;
  }

  #inject(rule: FaultRule): void {
    const { node, runId, witness } = this.#agent;
    if (rule.disconnect === true) witness.ignore(this.#request.context.connection);
    this.#faults.add({
      fault: new InstalledFault({ id: runId, rule, nodeIds: [] }, node.timer),
      subjects: this.#subjects,
    });
  }

  async #expireMember(): Promise<boolean> {
    const { group, memberId } = this.#sighting;
    if (group === undefined || memberId === undefined) return false;
    const result = await this.#agent.node.groups.expireMember(group, memberId, 'chaos');
    return typeof result !== 'string' && result.kind === 'expired';
  }

  /** Does what the timeout would do. A new process with another transactional ID, as in Kafka Streams, would wait for that. */
  async #abortTransaction(): Promise<void> {
    const { handler, body, context } = this.#request;
    if (this.#sighting.api !== 'EndTxn' || context.connection.hasClientLeft !== true) return;
    await handler.handle({ ...body, committed: false }, context);
  }

  /**
   * Holds the request while the caller crashes the application, and returns false if nobody did. Dead members are removed
   * meanwhile, because the new process would otherwise wait for their sessions to expire.
   */
  async #crash(hit: Hit): Promise<boolean> {
    const agent = this.#agent;
    await agent.watchConnections();
    const number = await agent.ask(director.offerCrash, { hit, sighting: this.#sighting });
    if (number === null) return false;
    for (let wasTaken = false, latePolls = 0; ;) {
      await agent.wait(POLL_MS);
      const state = await agent.ask(director.crashState, { number });
      wasTaken ||= state?.wasTaken ?? this.#request.context.connection.hasClientLeft === true;
      if (wasTaken) await agent.expireDeadMembers();
      if (state?.isHeld === true) continue;
      // The caller may report the crash before the kernel has closed the connections.
      if (wasTaken && this.#request.context.connection.hasClientLeft !== true && latePolls++ < LATE_POLLS_MAX) continue;
      if (wasTaken) await Promise.all([this.#expireMember(), this.#abortTransaction()]);
      return wasTaken;
    }
  }
}
