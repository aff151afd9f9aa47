/**
 * DescribeClientQuotas, key 48, versions 0-1.
 *
 * KIP-546 defines the API, and KIP-612 adds the entity type `ip`. Version 1 is flexible.
 * Errors: The request fails with INVALID_REQUEST if the filter is contradictory, and with UNSUPPORTED_VERSION if an
 * entity type is unknown.
 */

import { inJavaHashSetOrder } from '../base/java-hash.ts';
import type { ClientQuotaImage } from '../metadata/metadata-image.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import {
  type DescribeClientQuotasRequest,
  describeClientQuotasRequest,
  describeClientQuotasResponse,
} from '../wire/schema/describe-client-quotas.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import type { MetadataView } from './shared/metadata-view.ts';

const matchType = { exact: 0, default: 1, any: 2 } as const;
const entityTypes: readonly string[] = ['user', 'client-id', 'ip'];

/** Maps each entity type to what it must match: a name, the default entity (null), or any name. */
type Filter = ReadonlyMap<string, { readonly name: string | null } | 'any'>;

export function describeClientQuotasHandler(services: {
  readonly metadata: MetadataView;
}): Handler<typeof describeClientQuotasRequest, typeof describeClientQuotasResponse> {
  return {
    request: describeClientQuotasRequest,
    response: describeClientQuotasResponse,
    access: [onCluster('DESCRIBE_CONFIGS')],
    handle(request) {
      const filter = filterOf(request.components);
      const found = [...services.metadata.image.clientQuotas.values()].filter((quota) =>
        matches(quota, filter, request.strict),
      );
      return { entries: found.map(entryOf) };
    },
    failed: (_request, error, message) => ({ errorCode: errorCode(error), errorMessage: message, entries: null }),
  };
}

/**
 * Lists entity types and quota keys in the iteration order of Java's HashMap, because some programs depend on Apache
 * Kafka's order. That order depends on the capacity of the map. Kafka passes the quota keys through two maps, so they
 * are ordered twice here: first for the default capacity, and then for a map that starts with the smallest capacity.
 */
function entryOf({ entity, values }: ClientQuotaImage) {
  const types = inJavaHashSetOrder(entity.map(({ entityType }) => entityType));
  const keys = inJavaHashSetOrder(inJavaHashSetOrder([...values.keys()]), 1);
  return {
    entity: types.map((type) => entity.find(({ entityType }) => entityType === type)!),
    values: keys.map((key) => ({ key, value: values.get(key)! })),
  };
}

function filterOf(components: DescribeClientQuotasRequest['components']): Filter {
  const filter = new Map<string, { readonly name: string | null } | 'any'>();
  for (const { entityType, matchType: type, match } of components) {
    if (entityType === '') throw invalid('A filter component has no entity type. Use user, client-id or ip.');
    if (filter.has(entityType)) throw invalid(`The filter repeats the entity type ${entityType}. List it once.`);
    if (!entityTypes.includes(entityType)) {
      throw new KafkaError(
        'UNSUPPORTED_VERSION',
        `Quotas have no entity type ${entityType}. Use user, client-id or ip.`,
      );
    }
    switch (type) {
      case matchType.exact:
        if (match === null) throw invalid('A filter component with MATCH_TYPE_EXACT needs a name to match, not null.');
        filter.set(entityType, { name: match });
        break;
      case matchType.default:
        if (match !== null) throw alsoMatch('MATCH_TYPE_DEFAULT');
        filter.set(entityType, { name: null });
        break;
      case matchType.any:
        if (match !== null) throw alsoMatch('MATCH_TYPE_SPECIFIED');
        filter.set(entityType, 'any');
        break;
      default:
        throw invalid(`The match type ${type} of a filter component is not supported.`);
    }
  }
  if (filter.has('ip') && filter.size > 1) {
    throw invalid('A filter cannot combine ip with user or client-id. Send separate requests.');
  }
  return filter;
}

/** With `strict`, an entity matches only if it has no entity types besides those in the filter. */
function matches({ entity }: ClientQuotaImage, filter: Filter, strict: boolean): boolean {
  if (strict && entity.length !== filter.size) return false;
  for (const [entityType, wanted] of filter) {
    const part = entity.find((each) => each.entityType === entityType);
    if (part === undefined || (wanted !== 'any' && part.entityName !== wanted.name)) return false;
  }
  return true;
}

function alsoMatch(name: string): KafkaError {
  return invalid(`A filter component with ${name} takes no name. Set its match field to null.`);
}

function invalid(message: string): KafkaError {
  return new KafkaError('INVALID_REQUEST', message);
}
