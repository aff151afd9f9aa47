import { expect, test } from 'vitest';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { SaslClient } from '../../unit/security/sasl/sasl-client.ts';

test('the terms of logins reach a broker whose process is new', async () => {
  const kafka = await startTestkit('processes', { users: [{ username: 'alice', password: 'alice-secret' }] });
  expect(await kafka.changeLogins({ sessionLifetimeMs: 60_000, refuseRenewals: 2 })).toMatchObject({
    earlierSessions: 0,
  });
  await kafka.kill(1);
  process.kill(kafka.processId(1), 'SIGKILL');
  await expect.poll(() => kafka.restart(1).then(() => true), { timeout: 30_000 }).toBe(true);
  await expect.poll(() => kafka.logins()).toMatchObject({ refuseRenewals: 2 });
  const ports = kafka.bootstrapServers.split(',').map((address) => Number(address.split(':').at(-1)));
  const clients = await Promise.all(ports.map((port) => SaslClient.open(port)));
  for (const client of clients) expect(await client.plain('alice')).toMatchObject({ sessionLifetimeMs: 60_000 });
  const renewals = await Promise.all(clients.map((client) => client.plain('alice')));
  expect(renewals.map((response) => response.errorCode).sort()).toEqual([0, 58, 58]);
}, 90_000);
