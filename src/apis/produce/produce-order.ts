/**
 * Orders everything that a Produce request waits for, so that the batches of a connection are appended in the order in
 * which they arrived. A request is appended once all of these have ended:
 *
 * - the verification of a batch that opens a transaction (produce-verification.ts)
 * - the wait for a topic that this broker does not know yet (new-topic-wait.ts)
 * - the appends of the connection's previous request, which may be time-sliced (ordered-appends.ts)
 * - the check of schema ids, if a topic asks for it (schema-checks.ts)
 *
 * The first two start when the request arrives, so they overlap with the third. The last starts after the others,
 * because a topic may become known during them. A request that has nothing to wait for is appended synchronously, and no
 * promise is created for it.
 */
import { rewindsWholeRequest } from '../../base/client-traits.ts';
import type { SliceBudget } from '../../base/steps.ts';
import type { AppendEntry } from '../../replication/append-records.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';
import type { ProduceRequest } from '../../wire/schema/produce.ts';
import type { RequestContext } from '../handler.ts';
import type { Appended, OrderedAppends } from './ordered-appends.ts';
import type { ProduceVerification } from './produce-verification.ts';
import { needsSchemaChecks, type SchemaChecks, withSchemaChecks } from './schema-checks.ts';

export interface ProduceOrderServices {
  /** Briefly delays a request for partitions that this broker does not know yet. */
  readonly waitForNewTopics?: (entries: readonly AppendEntry[]) => Promise<void> | undefined;
  readonly verification: Pick<ProduceVerification, 'verify'>;
  readonly schemaChecks?: SchemaChecks;
  readonly timeBudget: SliceBudget;
}

/** Called when a request has nothing left to wait for, in the same synchronous step as its first append. */
type PrepareAppends = (
  request: ProduceRequest,
  context: RequestContext,
  verified: readonly AppendEntry[],
) => OrderedAppends;

export class ProduceOrder {
  readonly #services: ProduceOrderServices;
  readonly #prepare: PrepareAppends;
  /** For each connection, the most recent request that has not been fully appended yet. */
  readonly #waiting = new WeakMap<ConnectionContext, Promise<unknown>>();

  constructor(services: ProduceOrderServices, prepare: PrepareAppends) {
    this.#services = services;
    this.#prepare = prepare;
  }

  /** Returns, or resolves, when every entry has been appended or rejected. The results may still be pending. */
  append(
    request: ProduceRequest,
    context: RequestContext,
    entries: readonly AppendEntry[],
  ): Appended[] | Promise<Appended[]> {
    const { apiVersion, connection } = context;
    const services = this.#services;
    const verified = services.verification.verify(request.transactionalId, apiVersion, entries);
    const earlier = this.#waiting.get(connection);
    const topicsKnown = rewindsWholeRequest(apiVersion) ? services.waitForNewTopics?.(entries) : undefined;
    const before = topicsKnown === undefined ? earlier : Promise.all([earlier, topicsKnown]);
    const appended =
      before === undefined && !(verified instanceof Promise) && !needsSchemaChecks(services.schemaChecks, entries)
        ? this.#prepare(request, context, verified).run()
        : this.#appendAfter(Promise.all([verified, before]), request, context);
    if (appended instanceof Promise) this.#holdLaterRequests(connection, appended);
    return appended;
  }

  #appendAfter(
    waits: Promise<[readonly AppendEntry[], unknown]>,
    request: ProduceRequest,
    context: RequestContext,
  ): Promise<Appended[]> {
    const { timeBudget, schemaChecks } = this.#services;
    return waits.then(async ([verified]) => {
      const checked = needsSchemaChecks(schemaChecks, verified)
        ? await withSchemaChecks(schemaChecks, verified, rewindsWholeRequest(context.apiVersion))
        : verified;
      // This request resumes as soon as the previous request is appended, which bypasses the connection's own check of
      // the time budget. The budget is therefore checked here.
      if (timeBudget.isSpent()) await timeBudget.nextIteration();
      return this.#prepare(request, context, checked).run();
    });
  }

  #holdLaterRequests(connection: ConnectionContext, appended: Promise<unknown>): void {
    // The map entry is removed a few microtasks after the append. A request that arrives in between waits for the entry
    // needlessly, but only briefly.
    const ended = appended
      .catch(() => {})
      .then(() => {
        if (this.#waiting.get(connection) === ended) this.#waiting.delete(connection);
      });
    this.#waiting.set(connection, ended);
  }
}
