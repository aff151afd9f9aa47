/**
 * Client quotas, which limit the load that a client may put on each broker (KIP-546, KIP-612).
 *
 * A quota applies to an entity, which is a user, a client id, a combination of both, or an IP address. An entity with a
 * null name is the default for its type.
 */
import { type SnapshotRegistry, TimelineMap } from '../base/timeline-map.ts';
import { type ClientQuotaImage, type QuotaEntityPart, quotaEntityKey } from '../metadata/metadata-image.ts';
import type { AlterClientQuotasRequest } from '../wire/schema/alter-client-quotas.ts';
import { type ClientQuotaRecord, clientQuotaRecord } from '../wire/schema/client-quota-record.ts';
import type { ConfigRules, QuotaEntityKind } from './config-rules.ts';
import {
  type ControlFailure,
  type ControlRecord,
  type ControlResult,
  failure,
  newControlRecord,
  succeeded,
} from './control-record.ts';

export type ClientQuotaAlteration = AlterClientQuotasRequest['entries'][number];

export interface AlterClientQuotasResult extends ControlFailure {
  readonly entity: readonly QuotaEntityPart[];
}

/** The entity types, in the order in which Apache Kafka lists them in records and responses (Java's HashMap order). */
const ENTITY_TYPES = ['client-id', 'user', 'ip'];
const SHORT_MAX = 2 ** 15 - 1;
const INT_MAX = 2 ** 31 - 1;
/** Long.MAX_VALUE as a double. */
const LONG_MAX = 2 ** 63;
const FRACTION_MAX = 1e-6;

const NO_VALUES: ReadonlyMap<string, number> = new Map();

export class QuotaControl {
  readonly #rules: ConfigRules;
  /** Keyed by `quotaEntityKey`. The inner maps are never modified in place. */
  readonly #quotas: TimelineMap<string, ClientQuotaImage>;

  constructor({ registry, rules }: { readonly registry: SnapshotRegistry; readonly rules: ConfigRules }) {
    this.#rules = rules;
    this.#quotas = new TimelineMap(registry);
  }

  values(entity: readonly QuotaEntityPart[]): ReadonlyMap<string, number> {
    return this.#quotas.get(quotaEntityKey(entity))?.values ?? NO_VALUES;
  }

  /**
   * Returns one result per entity, in request order. The changes to each entity are applied atomically. `unknownHosts`
   * holds the names of ip entities that do not resolve to an address.
   */
  alter(
    alterations: readonly ClientQuotaAlteration[],
    unknownHosts: ReadonlySet<string>,
  ): ControlResult<readonly AlterClientQuotasResult[]> {
    const records: ControlRecord[] = [];
    const results = new Map<string, AlterClientQuotasResult>();
    for (const alteration of alterations) {
      const entity = normalised(alteration.entity);
      const key = quotaEntityKey(entity);
      const changes = new Map<string, number | null>();
      let repeated = results.has(key);
      for (const op of alteration.ops) {
        repeated ||= changes.has(op.key);
        changes.set(op.key, op.remove ? null : op.value);
      }
      // If a request repeats an entity, the response for that entity is an error. As in Apache Kafka, the entity's
      // first entry still takes effect.
      const altered = repeated
        ? invalid(`The request names the entity ${entityText(entity)}, or one of its quotas, more than once.`)
        : this.#alterEntity(entity, changes, unknownHosts);
      if ('error' in altered) results.set(key, { entity, ...altered });
      else {
        records.push(...altered);
        results.set(key, { entity, ...succeeded });
      }
    }
    return { records, response: [...results.values()], append: 'atomic' };
  }

  #alterEntity(
    entity: readonly QuotaEntityPart[],
    changes: ReadonlyMap<string, number | null>,
    unknownHosts: ReadonlySet<string>,
  ): ControlFailure | ControlRecord[] {
    const problem = entityProblem(entity, unknownHosts);
    if (problem !== null) return problem;
    const kind = entity[0]!.entityType === 'ip' ? 'ip' : 'client';
    const current = this.values(entity);
    const records: ControlRecord[] = [];
    for (const [key, value] of changes) {
      if (value === null) {
        // Removing a quota that is not set succeeds, even if its key is unknown.
        if (current.has(key)) records.push(newControlRecord(clientQuotaRecord, 0, { entity, key, remove: true }));
        continue;
      }
      const valueProblem = this.#valueProblem(kind, key, value);
      if (valueProblem !== null) return valueProblem;
      if (!Object.is(current.get(key), value)) {
        records.push(newControlRecord(clientQuotaRecord, 0, { entity, key, value }));
      }
    }
    return records;
  }

  #valueProblem(kind: QuotaEntityKind, key: string, value: number): ControlFailure | null {
    const type = this.#rules.quotaType(kind, key);
    if (type === null) return invalid(`${key} is not a quota of this entity type.`);
    if (!Number.isFinite(value)) return invalid(`${key} needs a finite value. To lift the limit, remove the quota.`);
    if (value <= 0) return invalid(`${key} needs a value above 0. To lift the limit, remove the quota.`);
    if (type === 'DOUBLE') return null;
    const [max, name] =
      type === 'SHORT' ? [SHORT_MAX, 'a SHORT'] : type === 'INT' ? [INT_MAX, 'an INT'] : [LONG_MAX, 'a LONG'];
    if (value > max) return invalid(`The value of ${key} does not fit in ${name}. Use a smaller value.`);
    return value % 1 > FRACTION_MAX ? invalid(`${key} must be a whole number.`) : null;
  }

  replay({ entity, key, value, remove }: ClientQuotaRecord): void {
    const entityKey = quotaEntityKey(entity);
    const values = new Map(this.#quotas.get(entityKey)?.values ?? []);
    if (remove) values.delete(key);
    else values.set(key, value);
    if (values.size === 0) this.#quotas.delete(entityKey);
    else this.#quotas.set(entityKey, { entity, values });
  }
}

/** Sorts the parts of an entity. If a type occurs twice, the last name wins, as in Apache Kafka. */
function normalised(entity: readonly QuotaEntityPart[]): QuotaEntityPart[] {
  const names = new Map(entity.map(({ entityType, entityName }) => [entityType, entityName]));
  const rank = (entityType: string): number => {
    const index = ENTITY_TYPES.indexOf(entityType);
    return index === -1 ? ENTITY_TYPES.length : index;
  };
  return [...names]
    .map(([entityType, entityName]) => ({ entityType, entityName }))
    .sort((a, b) => rank(a.entityType) - rank(b.entityType));
}

function entityProblem(entity: readonly QuotaEntityPart[], unknownHosts: ReadonlySet<string>): ControlFailure | null {
  if (entity.length === 0) return invalid('The quota entity is empty. Name a user, a client-id or an ip.');
  for (const { entityType, entityName } of entity) {
    if (!ENTITY_TYPES.includes(entityType)) {
      return invalid(`'${entityType}' is not a quota entity type. Use user, client-id or ip.`);
    }
    if (entityName === '') return invalid(`The ${entityType} name is empty. Give a name, or null for the default.`);
  }
  const ip = entity.find(({ entityType }) => entityType === 'ip');
  if (ip === undefined) return null;
  if (entity.length > 1) return invalid('A quota for an ip cannot also name a user or a client-id.');
  if (ip.entityName === null || !unknownHosts.has(ip.entityName)) return null;
  return invalid(`Cannot resolve ${ip.entityName}. Use an IP address or a known host name.`);
}

function invalid(message: string): ControlFailure {
  return failure('INVALID_REQUEST', message);
}

function entityText(entity: readonly QuotaEntityPart[]): string {
  const parts = entity.map(({ entityType, entityName }) => `${entityType}=${entityName}`);
  return `(${parts.join(', ')})`;
}
