/**
 * What the faults do to one request. Faults join the plan in the order in which they were installed. Their delays and
 * holds add up, but only one fault can fail a request or a partition. A later fault keeps its turn for another request.
 */
import type { RequestContext } from '../../../apis/handler.ts';
import { ReplacedResponse } from '../../../apis/pipeline/interception.ts';
import { type ErrorName, KafkaError } from '../../../wire/errors.ts';
import type { ProduceRequest } from '../../../wire/schema/produce.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import type { ClientRequest, FaultPlan, Response } from './client-gate.ts';
import type { InstalledFault } from './installed-fault.ts';
import { failsByPartition, PartitionErrors } from './partition-errors.ts';
import type { Subject } from './request-subjects.ts';

export interface Match {
  readonly fault: InstalledFault;
  readonly subjects: readonly Subject[];
}

export class RequestPlan implements FaultPlan {
  readonly #api: string;
  readonly #request: ClientRequest;
  readonly #onHit: (match: Match) => void;
  readonly #hits: Match[] = [];
  /** The fault that fails the whole request, with an error or by closing the connection. */
  #failure: InstalledFault | null = null;
  readonly #errorsBefore: PartitionErrors;
  readonly #errorsAfter: PartitionErrors;

  constructor(node: TestkitNode, api: string, request: ClientRequest, onHit: (match: Match) => void) {
    this.#api = api;
    this.#request = request;
    this.#onHit = onHit;
    this.#errorsBefore = new PartitionErrors(node);
    this.#errorsAfter = new PartitionErrors(node);
  }

  get isEmpty(): boolean {
    return this.#hits.length === 0;
  }

  /** Only Produce requests are pipelined, so no other request can be overtaken by a later one. */
  get closesConnection(): boolean {
    if (this.#api !== 'Produce') return false;
    return (
      this.#failure !== null || (this.#hasNoResponse && !(this.#errorsBefore.isEmpty && this.#errorsAfter.isEmpty))
    );
  }

  /** Narrows a match to the subjects on which its fault can still have its effect. */
  available({ fault, subjects }: Match): Match {
    const { error, disconnect } = fault.rule;
    if (error === undefined && disconnect !== true) return { fault, subjects };
    if (this.#failure !== null) return { fault, subjects: [] };
    const isFree = ({ topic, partition }: Subject): boolean =>
      topic === undefined || partition === undefined
        ? !this.#failsByPartition(fault)
        : (this.#errorsBefore.of(topic, partition) ?? this.#errorsAfter.of(topic, partition)) === undefined;
    return { fault, subjects: subjects.filter(isFree) };
  }

  add(match: Match): void {
    const { fault, subjects } = match;
    const { error, disconnect, when } = fault.rule;
    this.#hits.push(match);
    if (!this.#failsByPartition(fault)) {
      if (error !== undefined || disconnect === true) this.#failure = fault;
      return;
    }
    // A fetch changes nothing, but its session must know which results the client has received.
    const errors = when === 'after' && this.#api !== 'Fetch' ? this.#errorsAfter : this.#errorsBefore;
    const rejection = { error: error as ErrorName, message: messageOf(fault) };
    for (const { topic, partition } of subjects) errors.add(topic!, partition!, rejection);
  }

  before(): Promise<void> {
    return this.#hit('before');
  }

  apply(context: RequestContext): Response | Promise<Response> {
    if (this.#failure !== null && this.#failure.rule.when !== 'after') return null;
    const { handler, body } = this.#request;
    if (this.#errorsBefore.isEmpty) return handler.handle(body, context);
    return this.#errorsBefore.serveOthers(this.#api, this.#request, context);
  }

  async after(outcome: PromiseSettledResult<Response>): Promise<Response> {
    if (outcome.status === 'rejected' && !(outcome.reason instanceof KafkaError)) throw outcome.reason;
    // A fetch or a join can take long, and a fault that was removed meanwhile must not affect it.
    const isCancelled = this.#failure?.rule.when === 'after' && this.#failure.isRemoved && !this.closesConnection;
    await this.#hit('after');
    const response = outcome.status === 'fulfilled' ? outcome.value : null;
    // Observers must not explain an injected error as if it had a real cause.
    const original = this.#errorsBefore.isEmpty ? response : null;
    if (this.#failure !== null && !isCancelled) throw this.#failed(this.#failure, original);
    if (outcome.status === 'rejected') throw outcome.reason;
    if (this.#errorsBefore.isEmpty && this.#errorsAfter.isEmpty) return response;
    const replacement = this.#errorsAfter.isEmpty ? response : this.#errorsAfter.writtenOver(this.#api, response);
    throw new ReplacedResponse('a fault failed a Produce request with acks=0', { original, replacement });
  }

  get #hasNoResponse(): boolean {
    return (this.#request.body as object as ProduceRequest).acks === 0;
  }

  #failsByPartition({ rule: { error, when } }: InstalledFault): boolean {
    return error !== undefined && failsByPartition(this.#api, error as ErrorName, when);
  }

  async #hit(phase: 'before' | 'after'): Promise<void> {
    for (const match of this.#hits) {
      const { fault } = match;
      if ((fault.rule.when ?? 'before') !== phase || fault.isRemoved) continue;
      // No await lies between the two calls, so a caller that has seen the hit can release the request.
      const waited = fault.wait();
      this.#onHit(match);
      await waited;
    }
  }

  #failed(fault: InstalledFault, original: Response): ReplacedResponse {
    const { handler, body, context } = this.#request;
    const error = fault.rule.error as ErrorName | undefined;
    const replacement = error === undefined ? null : handler.failed(body, error, messageOf(fault), context);
    return new ReplacedResponse(`fault ${fault.id} hit its ${this.#api} request`, { original, replacement });
  }
}

function messageOf({ id }: InstalledFault): string {
  return `The error was injected by fault ${id}.`;
}
