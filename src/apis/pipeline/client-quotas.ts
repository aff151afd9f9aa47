/**
 * Enforces client quotas (KIP-13, 55, 124, 219, 599). This module finds the quota that applies to a request, records
 * the usage, and computes the throttle time.
 *
 * A request is subject to the quota of the first entity in the following list that has a quota. All clients that match
 * the entity share that quota, except where the list says that usage is tracked separately.
 * 1. user and client id
 * 2. user and default client id (tracked separately for each client id)
 * 3. user
 * 4. default user and client id (tracked separately for each user)
 * 5. default user and default client id (tracked separately for each pair of user and client id)
 * 6. default user (tracked separately for each user)
 * 7. client id
 * 8. default client id (tracked separately for each client id)
 *
 * The user is the name of the authenticated principal. For a delegation token, that is the token's owner. For a
 * forwarded request, it is the original client. The usage of clients without a quota is not measured. Each kind of
 * quota has its own `QuotaTable`.
 */
import type { Clock } from '../../base/clock.ts';
import type { EventSink } from '../../base/event-log.ts';
import type { MutationQuota } from '../../controller/mutation-quota.ts';
import type { ClientQuotaImage, QuotaEntityPart } from '../../metadata/metadata-image.ts';
import { type RateWindow, SampledRate } from '../../metrics/sampled-rate.ts';
import { TokenBucket } from '../../metrics/token-bucket.ts';
import { UsageTable } from '../../metrics/usage-table.ts';
import { clientFields, clientName } from '../events/response-observer.ts';
import type { RequestContext } from '../handler.ts';

export interface ClientQuotasOptions {
  readonly clock: Clock;
  /** `quota.window.num`, `quota.window.size.seconds` */
  readonly window: RateWindow;
  /** `controller.quota.window.num`, `controller.quota.window.size.seconds` */
  readonly controllerWindow: RateWindow;
  readonly events?: EventSink | undefined;
}

export type TimeQuota = Pick<ClientQuotas, 'chargeTime' | 'measuresTime'>;

/** The controller mutation quota as it applies to one request. */
export interface RequestMutationQuota extends MutationQuota {
  /** Returns the remaining throttle time. */
  throttleTimeMs(): number;
}

const PERCENT = 100;
const THROTTLE_TIME_MAX = 2 ** 31 - 1;

export class ClientQuotas {
  readonly #options: ClientQuotasOptions;
  readonly #produce: QuotaTable<SampledRate>;
  readonly #fetch: QuotaTable<SampledRate>;
  readonly #request: QuotaTable<SampledRate>;
  readonly #mutation: QuotaTable<TokenBucket>;

  constructor(options: ClientQuotasOptions) {
    this.#options = options;
    const newRate = () => new SampledRate(options.window);
    this.#produce = new QuotaTable('producer_byte_rate', newRate);
    this.#fetch = new QuotaTable('consumer_byte_rate', newRate);
    this.#request = new QuotaTable('request_percentage', newRate);
    this.#mutation = new QuotaTable('controller_mutation_rate', () => new TokenBucket(options.controllerWindow));
  }

  /** Applies the quotas from the current metadata. The usage recorded so far is kept. */
  update(quotas: Iterable<ClientQuotaImage>): void {
    const all = [...quotas];
    for (const table of [this.#produce, this.#fetch, this.#request, this.#mutation]) table.update(all);
  }

  /** True if any client has a `request_percentage` quota. */
  get measuresTime(): boolean {
    return this.#request.inUse;
  }

  /** Charges the event-loop time spent on the request, at most once per request. Returns the throttle time. */
  chargeTime(context: RequestContext): number {
    const { usage } = context;
    if (usage.timeCharged || !this.#request.inUse) return 0;
    usage.timeCharged = true;
    const percentOfSecond = (usage.busyMs() / 1000) * PERCENT;
    // The throttle time is capped at one quota window, because the request time quota is meant to share the broker
    // fairly, and not to enforce an exact limit.
    return this.#charge(this.#request, context, percentOfSecond, this.#options.window.sampleMs);
  }

  chargeProduced(context: RequestContext, bytes: number): number {
    return this.#charge(this.#produce, context, bytes);
  }

  chargeFetched(context: RequestContext, bytes: number): number {
    return this.#charge(this.#fetch, context, bytes);
  }

  /** Refunds the bytes that were charged for a response that is not sent. */
  refundFetched(context: RequestContext, bytes: number): void {
    this.#fetch.of(context, this.#nowMs())?.usage.record(-bytes, this.#nowMs());
  }

  /** Returns the size above which a fetch response would always be throttled. */
  fetchBytesMax(context: RequestContext): number {
    const found = this.#fetch.of(context, this.#nowMs());
    if (found === null) return Number.POSITIVE_INFINITY;
    const { sampleCount, sampleMs } = this.#options.window;
    return Math.floor(found.limit * (sampleCount - 1) * (sampleMs / 1000));
  }

  /**
   * Returns the controller mutation quota for a request. With `strict`, mutations are rejected while the quota is
   * exceeded. Older request versions have no error code for such a rejection, so their mutations are applied and the
   * client is only throttled.
   */
  mutations(context: RequestContext, strict: boolean): RequestMutationQuota {
    const { clock } = this.#options;
    const nowMs = () => Math.floor(clock.monotonicMs());
    const quota = this.#mutation.of(context, nowMs());
    if (quota === null) return unlimitedMutations;
    return new Mutations(quota, strict, nowMs, (delayMs) =>
      this.#throttled(context, this.#mutation.key, quota.limit, delayMs),
    );
  }

  #charge(
    table: QuotaTable<SampledRate>,
    context: RequestContext,
    value: number,
    delayMaxMs = THROTTLE_TIME_MAX,
  ): number {
    const nowMs = this.#nowMs();
    const found = table.of(context, nowMs);
    if (found === null) return 0;
    found.usage.record(value, nowMs);
    const delayMs = Math.min(found.usage.delayMs(found.limit, nowMs), delayMaxMs);
    if (delayMs > 0) this.#throttled(context, table.key, found.limit, delayMs);
    return delayMs;
  }

  #throttled(context: RequestContext, setting: string, limit: number, throttleTimeMs: number): void {
    const { principal } = context.connection;
    this.#options.events?.report({
      kind: 'client-throttled',
      message: 'client throttled',
      explanation: `${clientName(context)} was throttled for ${throttleTimeMs} ms because it exceeded its ${setting} quota of ${limit}`,
      fields: { setting, limit, throttleTimeMs, principal, ...clientFields(context) },
      repeatKey: `${setting} ${principal} ${context.clientId}`,
    });
  }

  #nowMs(): number {
    return Math.floor(this.#options.clock.monotonicMs());
  }
}

/** A quota that never throttles. It is used for requests from other nodes, which are exempt from client quotas. */
export const noTimeQuota: TimeQuota = { measuresTime: false, chargeTime: () => 0 };

class Mutations implements RequestMutationQuota {
  readonly #quota: Quota<TokenBucket>;
  readonly #strict: boolean;
  readonly #nowMs: () => number;
  readonly #onThrottled: (delayMs: number) => void;
  #untilMs = 0;

  constructor(quota: Quota<TokenBucket>, strict: boolean, nowMs: () => number, onThrottled: (delayMs: number) => void) {
    this.#quota = quota;
    this.#strict = strict;
    this.#nowMs = nowMs;
    this.#onThrottled = onThrottled;
  }

  take(partitionCount: number): boolean {
    const { usage, limit } = this.#quota;
    const nowMs = this.#nowMs();
    // A strict quota rejects the mutation while the token bucket is negative. A non-strict quota takes the tokens
    // anyway, so the bucket goes further below zero.
    if (!this.#strict) usage.take(partitionCount, limit, nowMs);
    const delayMs = usage.delayMs(limit, nowMs);
    if (delayMs > 0) {
      if (this.#untilMs === 0) this.#onThrottled(delayMs);
      this.#untilMs = nowMs + delayMs;
    } else if (this.#strict) usage.take(partitionCount, limit, nowMs);
    return !this.#strict || delayMs === 0;
  }

  throttleTimeMs(): number {
    return Math.min(Math.max(0, this.#untilMs - this.#nowMs()), THROTTLE_TIME_MAX);
  }
}

const unlimitedMutations: RequestMutationQuota = { take: () => true, throttleTimeMs: () => 0 };

interface Quota<Usage> {
  readonly usage: Usage;
  readonly limit: number;
}

/**
 * The maximum length of a user name or client id in a key of the usage table. A name may be many kilobytes long, so
 * longer names are truncated to bound memory use.
 */
const NAME_LENGTH_MAX = 1000;
const ABSENT = '';
/** `sanitized` escapes these two characters, so they never occur in a name. */
const DEFAULT = '<';
const SEPARATOR = '|';

/** Holds one kind of quota: the limit of each entity, and the measured usage of the clients that have a limit. */
class QuotaTable<Usage extends { readonly lastEventMs: number }> {
  readonly key: string;
  #limits = new Map<string, number>();
  readonly #usages: UsageTable<Usage>;

  constructor(key: string, newUsage: () => Usage) {
    this.key = key;
    this.#usages = new UsageTable(newUsage);
  }

  get inUse(): boolean {
    return this.#limits.size > 0;
  }

  update(quotas: readonly ClientQuotaImage[]): void {
    this.#limits = new Map();
    for (const { entity, values } of quotas) {
      const limit = values.get(this.key);
      if (limit !== undefined) this.#limits.set(entityKey(nameOf(entity, 'user'), nameOf(entity, 'client-id')), limit);
    }
  }

  /** Returns the quota that applies to the request, or null if there is none. */
  of({ connection: { principal }, clientId }: RequestContext, nowMs: number): Quota<Usage> | null {
    if (this.#limits.size === 0) return null;
    const user = principal.slice(principal.indexOf(':') + 1);
    // A missing client id counts as an empty one.
    return this.#find(sanitized(user), sanitized(clientId ?? ''), nowMs);
  }

  #find(user: string, client: string, nowMs: number): Quota<Usage> | null {
    return (
      (user === ABSENT
        ? null
        : (this.#ofUser(user, user, client, nowMs) ?? this.#ofUser(DEFAULT, user, client, nowMs))) ??
      this.#ofClient(ABSENT, ABSENT, client, nowMs)
    );
  }

  #ofUser(entityUser: string, user: string, client: string, nowMs: number): Quota<Usage> | null {
    return this.#ofClient(entityUser, user, client, nowMs) ?? this.#quota(entityUser, ABSENT, user, ABSENT, nowMs);
  }

  #ofClient(entityUser: string, user: string, client: string, nowMs: number): Quota<Usage> | null {
    if (client === ABSENT) return null;
    return (
      this.#quota(entityUser, client, user, client, nowMs) ?? this.#quota(entityUser, DEFAULT, user, client, nowMs)
    );
  }

  /**
   * Looks up the limit of the entity that `entityUser` and `entityClient` identify, and returns null if it has none.
   * Otherwise returns the limit together with the usage tracker for `user` and `client`.
   */
  #quota(entityUser: string, entityClient: string, user: string, client: string, nowMs: number): Quota<Usage> | null {
    const limit = this.#limits.get(entityKey(entityUser, entityClient));
    if (limit === undefined) return null;
    const key = entityKey(user.slice(0, NAME_LENGTH_MAX), client.slice(0, NAME_LENGTH_MAX));
    return { usage: this.#usages.of(key, nowMs), limit };
  }
}

/** Returns the name of the entity's user or client id, as selected by `entityType`, or '' if the entity has none. */
function nameOf(entity: readonly QuotaEntityPart[], entityType: string): string {
  const part = entity.find((each) => each.entityType === entityType);
  if (part === undefined) return ABSENT;
  return part.entityName === null ? DEFAULT : sanitized(part.entityName);
}

/** Escapes a name, as Kafka does, so that no client can pose as a default entity or as a client of another user. */
function sanitized(name: string): string {
  return name.replace(/[%<|]/g, encodeURIComponent);
}

function entityKey(user: string, client: string): string {
  return user + SEPARATOR + client;
}
