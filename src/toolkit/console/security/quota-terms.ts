import type { ClientQuota, QuotaEntity } from '../../public/security.ts';

export type EntityField = keyof QuotaEntity;

export const ENTITY_LABELS: Readonly<Record<EntityField, string>> = {
  user: 'User',
  clientId: 'Client ID',
  ip: 'IP address',
};

/** The units of the limits for users and client IDs. */
export const CLIENT_LIMITS: Readonly<Record<string, string>> = {
  producer_byte_rate: 'Bytes per second',
  consumer_byte_rate: 'Bytes per second',
  request_percentage: "Percent of one thread's time",
  controller_mutation_rate: 'Partitions created or deleted per second',
};

export const IP_LIMITS: Readonly<Record<string, string>> = { connection_creation_rate: 'New connections per second' };

export function entityOf({ quotas: _, ...entity }: ClientQuota): QuotaEntity {
  return entity;
}

export function entityText(entity: QuotaEntity): string {
  return (Object.keys(ENTITY_LABELS) as EntityField[])
    .flatMap((field) => (entity[field] === undefined ? [] : `${ENTITY_LABELS[field]} ${entity[field]}`))
    .join(', ');
}
