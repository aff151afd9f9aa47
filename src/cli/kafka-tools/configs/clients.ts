/** The part of `kafka-configs` for users, clients and IP addresses, which have quotas and SCRAM credentials. */

import { inHashOrder } from '../../../base/java-hash.ts';
import { doubleText } from '../../../config/config-value.ts';
import { scramMechanisms } from '../../../metadata/scram-credential.ts';
import type { ClientSession } from '../../../toolkit/client/client-session.ts';
import { nullIfDenied } from '../../../toolkit/client/configs/config-target.ts';
import { DEFAULT_ENTITY, listQuotas, setQuotas } from '../../../toolkit/control-api/security/quotas.ts';
import {
  deleteCredentials,
  listUsers,
  setUser,
  startupUserError,
} from '../../../toolkit/control-api/security/users.ts';
import type { ClientQuota } from '../../../toolkit/public/security.ts';
import { httpBackend } from '../../client/connection/http-backend.ts';
import { inBrokerIfServed } from '../../client/connection/in-broker.ts';
import type { Connection } from '../tool-connection.ts';
import { ToolError } from '../tool-error.ts';
import type { ToolOptions } from '../tool-options.ts';
import type { Changes, Entity } from './entities.ts';

const PARTS = [
  { type: 'users', field: 'user', label: 'user-principal' },
  { type: 'clients', field: 'clientId', label: 'client-id' },
  { type: 'ips', field: 'ip', label: 'ip' },
] as const;

export async function describeClients(session: ClientSession, entities: readonly Entity[]): Promise<string[]> {
  const lines = (await quotasOf(session, entities)).map((quota) => {
    const names = PARTS.filter(({ field }) => field in quota).map(({ field, label }) =>
      quota[field] === DEFAULT_ENTITY ? `the default ${label}` : `${label} '${quota[field]}'`,
    );
    // The quotas pass through two Java maps of different capacities, the broker's and then the client's.
    const inBrokerOrder = inHashOrder(Object.entries(quota.quotas), ([key]) => key);
    const limits = inHashOrder(inBrokerOrder, ([key]) => key, inBrokerOrder.length).map(
      ([key, value]) => `${key}=${doubleText(value)}`,
    );
    return `Quota configs for ${names.join(', ')} are ${limits.join(', ')}`;
  });
  for (const { name, credentials } of canHaveCredentials(entities) ? await listUsers(session) : []) {
    if (name !== (entities[0]!.name ?? name)) continue;
    const texts = credentials.map(({ mechanism, iterations }) => `${mechanism}=iterations=${iterations}`);
    lines.push(`SCRAM credential configs for user-principal '${name}' are ${texts.join(', ')}`);
  }
  return lines;
}

export async function alterClients(
  { connection, options }: { connection: Connection; options: ToolOptions },
  entities: readonly Entity[],
  changes: Changes,
): Promise<void> {
  const { session } = connection;
  if (changes.some(([key]) => key.toUpperCase().startsWith('SCRAM'))) {
    if (!canHaveCredentials(entities)) throw new ToolError('A SCRAM credential needs one named user, and no client.');
    return alterCredentials(connection, entities[0]!.name!, changes);
  }
  const [current] = changes.some(([, value]) => value === null) ? await quotasOf(session, entities) : [];
  const quotas = changes.map(([key, value]) => {
    if (value === null && current?.quotas[key] === undefined)
      throw new ToolError(`${key} is not set, so it cannot be deleted.`, { kafkaError: 'INVALID_CONFIG' });
    if (Number.isNaN(Number(value))) throw new ToolError(`The quota ${key} must be a number.`);
    if (/^(0[xob].*)?$/i.test(value ?? '0')) options.tolerate(`${key}=${value}`, `Write ${Number(value)}.`);
    return [key, value === null ? null : Number(value)];
  });
  const names = entities.map(({ type, name }) => [
    PARTS.find((part) => part.type === type)!.field,
    name || DEFAULT_ENTITY,
  ]);
  await setQuotas(session, Object.fromEntries(names), Object.fromEntries(quotas));
}

function canHaveCredentials(entities: readonly Entity[]): boolean {
  return entities.every(({ type, name }) => type === 'users' && name !== '');
}

/** Returns the quotas that have exactly the types of `entities`, and their names where those are given. */
async function quotasOf(session: ClientSession, entities: readonly Entity[]): Promise<ClientQuota[]> {
  return (await listQuotas(session)).filter((quota) =>
    PARTS.every(({ type, field }) => {
      const entity = entities.find((each) => each.type === type);
      if (entity === undefined) return !(field in quota);
      return entity.name === undefined ? field in quota : quota[field] === (entity.name || DEFAULT_ENTITY);
    }),
  );
}

async function alterCredentials(connection: Connection, user: string, changes: Changes): Promise<void> {
  const { session } = connection;
  const parsed = changes.map(([key, value]) => {
    const found = scramMechanisms.find(({ name }) => name === key);
    if (found === undefined)
      throw new ToolError(
        `${key.replace(/=.*/s, '=…')} is not SCRAM-SHA-256 or SCRAM-SHA-512. Change quotas in a separate command.`,
      );
    const { name: mechanism, iterationsMin, iterationsMax } = found;
    if (value === null) return { mechanism, credential: null };
    const [, count = '-1', password] = /^(?:iterations=(-?\d+),)?password=(.+)$/.exec(value) ?? [];
    if (password === undefined)
      throw new ToolError(`Write ${key}=[password=…] or ${key}=[iterations=8192,password=…].`);
    const iterations = count === '-1' ? iterationsMin : Number(count);
    if (iterations < iterationsMin || iterations > iterationsMax) {
      throw new ToolError(`${key} needs from ${iterationsMin} to ${iterationsMax} iterations, not ${count}.`);
    }
    return { mechanism, credential: { password, iterations } };
  });

  const run = await inBrokerIfServed({ ...connection, http: httpBackend(connection) });
  // The Kafka requests below report a missing permission as Kafka's tool does.
  if (await run('isStartupUser', { user }).catch(nullIfDenied)) {
    // As in `ottla users delete`, a stored password is still revoked.
    let outcome = '';
    for (const { mechanism, credential } of parsed) {
      if (credential === null && (await deleteCredentials(session, user, mechanism)))
        outcome += ` Its stored ${mechanism} credential was deleted.`;
    }
    throw startupUserError(user, `can log in with it until you change or remove it there.${outcome}`);
  }

  for (const { mechanism, credential } of parsed) {
    if (credential !== null) await setUser(session, user, { mechanism, ...credential });
    else if (!(await deleteCredentials(session, user, mechanism)))
      throw new ToolError(`User "${user}" has no ${mechanism} credential.`, { kafkaError: 'RESOURCE_NOT_FOUND' });
  }
}
