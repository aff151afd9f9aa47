import { expect, onTestFinished, test } from 'vitest';
import { runToCompletion } from '../../../../src/base/steps.ts';
import { Broker } from '../../../../src/index.ts';
import { startBroker } from '../../../../src/local/embedded-start.ts';
import { runOperation } from '../../../../src/toolkit/control-api/operations.ts';
import { expandRules } from '../../../../src/toolkit/control-api/security/acl-rules.ts';
import { addAcls } from '../../../../src/toolkit/control-api/security/acls.ts';
import { checkWithListedAcls } from '../../../../src/toolkit/control-api/security/check-acl.ts';
import { inSession } from '../../../../src/toolkit/control-api/session.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { asAdmin } from '../../../support/clients/secured-client.ts';
import { fc } from '../../../support/seeded-check.ts';
import { planOfOptions } from '../../../support/start-plan.ts';

const OPERATIONS = ['READ', 'WRITE', 'DESCRIBE', 'ALTER_CONFIGS', 'DESCRIBE_CONFIGS'] as const;
const resource = {
  resourceType: fc.constantFrom('TOPIC', 'GROUP'),
  resourceName: fc.constantFrom('a', 'ab', 'abc', 'b', '*'),
};
const rule = fc.record({
  ...resource,
  principal: fc.constantFrom('bob', 'eve', '*'),
  host: fc.constantFrom('*', '*', '127.0.0.2', '127.0.0.0/31', '::1'),
  operation: fc.constantFrom('ALL', ...OPERATIONS),
  permission: fc.constantFrom('ALLOW', 'ALLOW', 'DENY'),
  patternType: fc.constantFrom('LITERAL', 'PREFIXED'),
});
const query = fc.record({
  ...resource,
  principal: fc.constantFrom('User:bob', 'User:eve', 'User:admin'),
  host: fc.constantFrom('127.0.0.1', '127.0.0.2', '::1', '::ffff:127.0.0.2'),
  operation: fc.constantFrom(...OPERATIONS),
});

test.each([false, true])(
  'agrees with the authorizer if allow.everyone.if.no.acl.found is %s',
  { timeout: 60_000 },
  async (isOpen) => {
    const users = [{ username: 'admin', password: 'x' }];
    const { node } = await startBroker(
      await planOfOptions({
        port: 0,
        ephemeral: true,
        users,
        acl: true,
        config: { 'allow.everyone.if.no.acl.found': isOpen },
      }),
    );
    onTestFinished(() => node.stop());
    const outcomes = new Set<string>();
    await inSession({ cluster: node.testkit.cluster, caller: 'owner' }, async (session) => {
      const agrees = async (rules, queries) => {
        await runOperation(session, 'removeAcls', { acls: await runOperation(session, 'listAcls', {}) });
        // The operation refuses a prefix of *, which Kafka's protocol accepts.
        const acls = runToCompletion(expandRules(rules, { purpose: 'add', placeOf: String }));
        await addAcls(session, acls);
        for (const each of queries) {
          const permissions = node.testkit.permissionsOf({
            principal: each.principal,
            clientAddress: each.host,
          } as never);
          const { allowed, reason, acl } = await runOperation(session, 'checkAcl', each);
          expect(allowed).toBe(permissions.allowsSilently(each.operation, each.resourceType, each.resourceName));
          if (reason === 'acl') expect(acls).toContainEqual({ ...acl, permission: allowed ? 'ALLOW' : 'DENY' });
          outcomes.add(`${reason} ${allowed}`);

          // Over the protocol, the result may differ only through a setting that its message names.
          const listed = await checkWithListedAcls(session, each);
          if (listed.allowed === allowed) continue;
          expect([allowed, reason]).toEqual([true, expect.stringMatching(/^(super-user|no-acl)$/)]);
          expect(listed.message).toContain(reason === 'super-user' ? 'super.users' : 'allow.everyone');
        }
      };
      await fc.assert(
        fc.property(
          fc.array(rule, { maxLength: 30, size: 'max' }),
          fc.array(query, { minLength: 20, maxLength: 20 }),
          agrees,
        ),
      );
      expect((await runOperation(session, 'events', { kind: 'access-denied' })).events).toEqual([]);
    });
    expect([...outcomes].sort()).toEqual([
      'acl false',
      'acl true',
      'no-acl false',
      ...(isOpen ? ['no-acl true'] : []),
      'super-user true',
    ]);
  },
);

test('allows what a second permission covers, as the handlers do', async () => {
  const [admin, bob] = ['admin', 'bob'].map((username) => ({ username, password: 'x' }));
  const broker = await Broker.start({ port: 0, ephemeral: true, users: [admin, bob], acl: true });
  onTestFinished(() => broker.stop());
  await broker.addAcls([
    { principal: 'bob', cluster: true, operation: 'ALL' },
    { principal: 'bob', topic: 'orders', permission: 'DENY', operations: ['CREATE', 'DELETE'] },
    { principal: 'eve', topic: 'orders', operation: 'WRITE' },
  ]);
  for (const operation of ['CREATE', 'DELETE'] as const) {
    const decision = await broker.checkAcl({ principal: 'bob', operation, topic: 'orders' });
    expect(decision).toMatchObject({ allowed: true, acl: { resourceType: 'CLUSTER' } });
    expect(await broker.checkAcl({ principal: 'eve', operation, topic: 'orders' })).toMatchObject({ allowed: false });
  }
  await asAdmin(broker.bootstrapServers, { user: bob }, async (client) => {
    await client.createTopics({ topics: [{ topic: 'orders' }], waitForLeaders: false });
    await client.deleteTopics({ topics: ['orders'] });
  });

  const ottla = clientCli('-b', broker.bootstrapServers, '--user', 'admin:x');
  for (const [line, allowed] of [
    ['bob --operation delete --topic orders', true],
    ['eve --operation idempotent-write --cluster', true],
    ['kim --operation idempotent-write --cluster', false],
  ] as const) {
    expect(JSON.parse((await ottla(`acls check --principal ${line} --json`)).stdout), line).toMatchObject({ allowed });
  }
  for (const principal of ['eve', 'kim']) {
    const { allowed } = await broker.checkAcl({ principal, operation: 'IDEMPOTENT_WRITE', cluster: true });
    expect(allowed).toBe(principal === 'eve');
  }
});

test('asks the authorizer function, whose denials have no command', async () => {
  const broker = await Broker.start({
    port: 0,
    ephemeral: true,
    config: { 'super.users': 'User:root' },
    authorizer({ resourceName, listener }) {
      if (resourceName === 'bug') throw new Error('bug');
      return resourceName === 'open' && listener === 'PLAINTEXT';
    },
  });
  onTestFinished(() => broker.stop());
  const check = (topic: string, principal = 'bob') => broker.checkAcl({ principal, operation: 'READ', topic });
  expect(await check('open')).toMatchObject({ allowed: true, reason: 'authorizer-function', acl: null });
  expect(await check('closed')).toMatchObject({ allowed: false, reason: 'authorizer-function' });
  expect(await check('bug')).toMatchObject({ allowed: false, message: expect.stringContaining('threw') });
  expect(await check('bug', 'root')).toMatchObject({ allowed: true, reason: 'super-user' });
  expect(await broker.events({ kind: 'access-denied' })).toEqual([]);

  await clientCli('-b', broker.bootstrapServers)('topics describe closed');
  const [event] = await broker.events({ kind: 'access-denied' });
  expect(event!.details).not.toHaveProperty('command');
});
