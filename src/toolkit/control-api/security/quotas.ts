/** Lists and changes client quotas over the Kafka protocol. */

import { quoted } from '../../../base/phrases.ts';
import { type ConfigTable, findKey } from '../../../config/config-key.ts';
import { ipConfigs, userAndClientQuotaConfigs } from '../../../config/definitions/quota-configs.ts';
import { alterClientQuotasRequest, alterClientQuotasResponse } from '../../../wire/schema/alter-client-quotas.ts';
import {
  type DescribeClientQuotasRequest,
  describeClientQuotasRequest,
  describeClientQuotasResponse,
} from '../../../wire/schema/describe-client-quotas.ts';
import { suggestion } from '../../client/checked-input.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { assertSuccess } from '../../client/request-errors.ts';
import { invalid } from '../../public/errors.ts';
import type { ClientQuota, QuotaChanges, QuotaEntity } from '../../public/security.ts';
import { type Source, untilInEffect } from './in-effect.ts';

export const DEFAULT_ENTITY = '<default>';
const MATCH_TYPES = { EXACT: 0, DEFAULT: 1 } as const;
/** Each field of an entity, with its type in the protocol. */
const ENTITY_TYPES = [
  ['user', 'user'],
  ['clientId', 'client-id'],
  ['ip', 'ip'],
] as const;

export async function listQuotas({ client }: ClientSession): Promise<ClientQuota[]> {
  const quotas = await client.retrying(() => describeQuotas(client, { components: [], strict: false }));
  const order = ({ user = '', clientId = '', ip = '' }: QuotaEntity): string => `${ip}\0${user}\0${clientId}`;
  return quotas.sort((a, b) => (order(a) < order(b) ? -1 : 1));
}

async function describeQuotas(source: Source, filter: DescribeClientQuotasRequest): Promise<ClientQuota[]> {
  const exchange = { request: describeClientQuotasRequest, response: describeClientQuotasResponse };
  const { body } = await source.sendToAny(exchange, { body: filter });
  assertSuccess('list the quotas', body);
  return (body.entries ?? []).map(({ entity, values }) => {
    const names = ENTITY_TYPES.flatMap(([field, type]) =>
      entity.filter((part) => part.entityType === type).map((part) => [field, part.entityName ?? DEFAULT_ENTITY]),
    );
    const limits = values.toSorted((a, b) => (a.key < b.key ? -1 : 1)).map(({ key, value }) => [key, value]);
    return { ...Object.fromEntries(names), quotas: Object.fromEntries(limits) };
  });
}

export async function setQuotas(session: ClientSession, names: QuotaEntity, quotas: QuotaChanges): Promise<void> {
  const { client } = session;
  const entity = ENTITY_TYPES.flatMap(([field, entityType]) => {
    const name = names[field];
    return name === undefined ? [] : [{ entityType, entityName: name === DEFAULT_ENTITY ? null : name }];
  });
  const isIp = names.ip !== undefined;
  if (entity.length === 0) throw invalid('Name the user, the client ID or the IP address that the quotas apply to.');
  if (isIp && entity.length > 1) throw invalid('A quota for an IP address cannot also name a user or a client ID.');
  const changes = Object.entries(quotas);
  for (const [key, value] of changes) assertQuota(key, value, isIp);
  const ops = changes.map(([key, value]) => ({ key, value: value ?? 0, remove: value === null }));
  await client.retrying(async () => {
    const exchange = { request: alterClientQuotasRequest, response: alterClientQuotasResponse };
    const { body } = await client.sendToAny(exchange, { body: { entries: [{ entity, ops }] } });
    for (const result of body.entries) assertSuccess('change the quotas', result);
  });
  const components = entity.map(({ entityType, entityName: match }) => ({
    entityType,
    matchType: match === null ? MATCH_TYPES.DEFAULT : MATCH_TYPES.EXACT,
    match,
  }));
  await untilInEffect(session, async (broker) => {
    const [found] = await describeQuotas(broker, { components, strict: true });
    return changes.every(([key, value]) => (found?.quotas[key] ?? null) === value);
  });
}

/** A broker accepts the removal of an unknown quota, which would hide a misspelling. */
function assertQuota(key: string, value: number | null, isIp: boolean): void {
  const table: ConfigTable = isIp ? ipConfigs : userAndClientQuotaConfigs;
  const definition = findKey(table, key);
  if (definition === undefined) {
    const subject = isIp ? 'An IP address' : 'A user or a client ID';
    throw invalid(`${subject} has no quota ${quoted(key)}.${suggestion(key, Object.keys(table))}`);
  }
  const isWhole = definition.type !== 'DOUBLE';
  if (value === null || (value > 0 && (isWhole ? Number.isInteger(value) : Number.isFinite(value)))) return;
  throw invalid(
    `${key} must be a ${isWhole ? 'whole ' : ''}number above 0, not ${value}. To lift the limit, remove it.`,
  );
}
