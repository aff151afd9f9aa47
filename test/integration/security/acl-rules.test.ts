/** The indexed authorizer and the controller's filters, compared with implementations that scan every ACL. */

import { describe, expect, test } from 'vitest';
import type { BrokerEvent } from '../../../src/base/event-log.ts';
import { runToCompletion } from '../../../src/base/steps.ts';
import { SnapshotRegistry } from '../../../src/base/timeline-map.ts';
import { AclControl } from '../../../src/controller/acl-control.ts';
import { type AclBinding, type AclFilter, bindingKey, matchesFilter } from '../../../src/metadata/acl-binding.ts';
import { MetricCollection } from '../../../src/metrics/metric-family.ts';
import { OPERATION_CODES, type Operation } from '../../../src/security/authorization/acl-types.ts';
import { Denials } from '../../../src/security/authorization/denials.ts';
import { javaHost } from '../../../src/security/authorization/java-host.ts';
import { StandardAuthorizer } from '../../../src/security/authorization/standard-authorizer.ts';
import type { ConnectionContext } from '../../../src/wire/connection-context.ts';
import { ALL, ALLOW, acl, DENY, GROUP, LITERAL, PREFIXED, TOPIC } from '../../support/clients/acls.ts';
import { fc } from '../../support/seeded-check.ts';

const { READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS } = OPERATION_CODES;

function newAuthorizer(acls: readonly AclBinding[], { allowsIfNoAcl = false, isLoaded = (): boolean => true } = {}) {
  const events: BrokerEvent[] = [];
  const denials = new Denials({ report: (event) => events.push(event) });
  const authorizer = new StandardAuthorizer({ superUsers: new Set(['User:root']), allowsIfNoAcl, denials, isLoaded });
  const byId = new Map(acls.map((each, index) => [String(index), each]));
  authorizer.update(byId, byId.keys());
  const as = (principal: string, clientAddress = '10.0.0.1') =>
    authorizer.permissionsOf({ principal, clientAddress, listenerName: 'SASL' } as ConnectionContext, 'Produce');
  return { authorizer, as, events, denials };
}

interface Question {
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly name: string;
}

/** The ranges that contain each client's host. */
const RANGES_OF: Record<string, readonly string[]> = {
  '10.0.0.1': ['10.0.0.0/8', '10.9.9.9/8', '0.0.0.0/0'],
  '0:0:0:0:0:0:0:1': ['::/0', '::/127'],
};
const OTHER_RANGES = ['11.0.0.0/8', '::2/127', 'bad/8'];

function naiveDecision(acls: readonly AclBinding[], question: Question, allowsIfNoAcl: boolean): boolean {
  const { principal, host, operation, name } = question;
  const onResource = acls
    .filter(({ resourceType }) => resourceType === TOPIC)
    .filter(({ patternType, resourceName }) =>
      patternType === PREFIXED ? name.startsWith(resourceName) : resourceName === name || resourceName === '*',
    );
  if (onResource.length === 0) return allowsIfNoAcl;
  const own = onResource.filter(
    (each) => [principal, 'User:*'].includes(each.principal) && [host, '*', ...RANGES_OF[host]!].includes(each.host),
  );
  const has = (permissionType: number, operations: number[]) =>
    own.some((each) => each.permissionType === permissionType && operations.includes(each.operation));
  const implying =
    operation === DESCRIBE ? [READ, WRITE, DELETE, ALTER] : operation === DESCRIBE_CONFIGS ? [ALTER_CONFIGS] : [];
  return !has(DENY, [ALL, operation]) && has(ALLOW, [ALL, operation, ...implying]);
}

const NAMES = ['a', 'ab', 'abc', 'b', 'ba', '*', '*a'];
const anyAcl: fc.Arbitrary<AclBinding> = fc.record({
  resourceType: fc.constantFrom(TOPIC, TOPIC, TOPIC, GROUP),
  resourceName: fc.constantFrom(...NAMES),
  patternType: fc.constantFrom(LITERAL, PREFIXED),
  principal: fc.constantFrom('User:alice', 'User:alice', 'User:bob', 'User:*', 'Group:*'),
  host: fc.oneof(
    fc.constantFrom('*', '*', '10.0.0.1', '0:0:0:0:0:0:0:1'),
    fc.constantFrom(...Object.values(RANGES_OF).flat(), ...OTHER_RANGES),
  ),
  operation: fc.constantFrom(ALL, READ, WRITE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS),
  permissionType: fc.constantFrom(ALLOW, ALLOW, DENY),
});

describe('the authorizer', () => {
  test('decides like a scan of all ACLs while they are created and deleted', async () => {
    const change = fc.tuple(fc.nat(11), fc.option(anyAcl, { nil: undefined, freq: 4 }));
    const history = fc.array(fc.array(change, { minLength: 1, maxLength: 6 }), { minLength: 2, maxLength: 6 });
    // Every pattern has a name here that it matches and that no longer pattern does.
    const names = [...NAMES, ...NAMES.map((name) => `${name}z`), 'z'];
    const operations: Operation[] = ['READ', 'WRITE', 'DESCRIBE', 'DESCRIBE_CONFIGS'];
    const clients = [
      ['User:alice', '10.0.0.1', '10.0.0.1'],
      ['User:alice', '::1', '0:0:0:0:0:0:0:1'],
      ['User:bob', '10.0.0.1', '10.0.0.1'],
    ] as const;
    const property = fc.property(history, fc.boolean(), (batches, allowsIfNoAcl) => {
      const { authorizer, as } = newAuthorizer([], { allowsIfNoAcl });
      const byId = new Map<string, AclBinding>();
      for (const batch of batches) {
        for (const [id, binding] of batch) {
          if (binding === undefined) byId.delete(String(id));
          else byId.set(String(id), { ...binding });
        }
        authorizer.update(
          new Map(byId),
          batch.map(([id]) => String(id)),
        );
        const acls = [...byId.values()];
        const [actual, expected]: [boolean[], boolean[]] = [[], []];
        for (const [principal, address, host] of clients) {
          const permissions = as(principal, address);
          for (const operation of operations) {
            const decisions = names.map((name) =>
              naiveDecision(acls, { principal, host, operation: OPERATION_CODES[operation], name }, allowsIfNoAcl),
            );
            expected.push(...decisions, decisions.includes(true));
            actual.push(...names.map((name) => permissions.allowsSilently(operation, 'TOPIC', name)));
            actual.push(permissions.allowsOnAny(operation, 'TOPIC'));
          }
        }
        for (const [, binding] of batches.flat()) {
          if (binding === undefined) continue;
          actual.push(authorizer.acls.has(binding));
          expected.push(acls.some((each) => bindingKey(each) === bindingKey(binding)));
        }
        expect(actual.join()).toBe(expected.join());
      }
    });
    await fc.assert(property, { seed: 26, numRuns: 120 });
  });

  test.each([
    ['10.1.2.0/24', ['10.1.2.0', '10.1.2.255', '::ffff:10.1.2.3'], ['10.1.1.255', '10.1.3.0', '::10.1.2.3']],
    ['10.1.2.3/31', ['10.1.2.2', '10.1.2.3'], ['10.1.2.1', '10.1.2.4']],
    ['200.001.2.3/32', ['200.1.2.3'], ['200.1.2.2']],
    ['0.0.0.0/0', ['255.255.255.255', '::ffff:7f00:1'], ['::1']],
    ['::/0', ['::1', 'ffff::'], ['127.0.0.1', '::ffff:127.0.0.1']],
    ['2001:DB8::/33', ['2001:db8::', '2001:db8:7fff::1'], ['2001:db8:8000::', '2001:db7::']],
    ['[fe80::%1]/10', ['fe80::1%eth0'], ['fec0::1']],
    ['64:ff9b::10.0.0.0/104', ['64:ff9b::a01:1'], ['64:ff9b::b00:0', '10.0.0.1']],
    ['10.0.0.0/33', [], ['10.0.0.0']],
  ])('matches the range %s', (host, inside, outside) => {
    const clients = [...inside, ...outside];
    const allowedBy = (acls: readonly AclBinding[]) => {
      const { as } = newAuthorizer(acls);
      const allowed = clients.filter((address) => as('User:alice', address).allows('READ', 'TOPIC', 'orders'));
      expect(clients.filter((address) => as('User:alice', address).allowsOnAny('READ', 'TOPIC'))).toEqual(allowed);
      return allowed;
    };
    expect(allowedBy([acl({ host })])).toEqual(inside);
    const exact = clients.map((address) => acl({ host: javaHost(address) }));
    expect(allowedBy([...exact, acl({ host, permissionType: DENY })])).toEqual(outside);
  });

  test.each([
    ['::1', '::1'],
    ['[::1]', '::1'],
    ['2001:DB8:0::0a', '2001:db8::a'],
    ['fe80::1%eth0', 'fe80::1'],
    ['::ffff:10.0.0.1', '10.0.0.1'],
    ['010.000.0.01', '::ffff:10.0.0.1'],
  ])('matches the host %s by its address', (host, address) => {
    const { as } = newAuthorizer([acl({}), acl({ host, permissionType: DENY })]);
    expect(as('User:alice', address).allows('READ', 'TOPIC', 'orders')).toBe(false);
    expect(as('User:alice', address).allowsOnAny('READ', 'TOPIC')).toBe(false);
    expect(as('User:alice', '10.0.0.2').allows('READ', 'TOPIC', 'orders')).toBe(true);
  });

  test('lets a super user past a Deny ACL, and before the ACLs are loaded', () => {
    let isLoaded = false;
    const acls = [acl({ principal: 'User:root', permissionType: DENY })];
    const { as, events } = newAuthorizer(acls, { allowsIfNoAcl: true, isLoaded: () => isLoaded });
    expect(as('User:root').allows('READ', 'TOPIC', 'orders')).toBe(true);
    expect(() => as('User:alice').allowsSilently('READ', 'TOPIC', 'open')).toThrow('has not loaded its ACLs');
    expect(() => as('User:alice').allowsOnAny('WRITE', 'TOPIC')).toThrow('has not loaded its ACLs');
    expect(events[0]?.fields).toMatchObject({ principal: 'User:alice', setting: 'super.users' });
    isLoaded = true;
    expect(as('User:alice').allows('READ', 'TOPIC', 'open')).toBe(true);
  });

  test('applies a deletion to a request that is already in flight', () => {
    const { authorizer, as } = newAuthorizer([acl()]);
    const permissions = as('User:alice');
    expect(permissions.allows('READ', 'TOPIC', 'orders')).toBe(true);
    authorizer.update(new Map(), ['0']);
    expect(permissions.allows('READ', 'TOPIC', 'orders')).toBe(false);
  });

  test('stays correct when clients name more resources than its cache holds', () => {
    const permissions = newAuthorizer([acl({ resourceName: 't1', patternType: PREFIXED })]).as('User:alice');
    let allowed = 0;
    for (let index = 0; index < 60_000; index++)
      if (permissions.allowsSilently('READ', 'TOPIC', `t${index}`)) allowed++;
    expect(allowed).toBe(11_111);
  });

  test('ignores an operation code of a later release', () => {
    expect(
      newAuthorizer([acl({ operation: 32 + READ })])
        .as('User:alice')
        .allows('READ', 'TOPIC', 'orders'),
    ).toBe(false);
  });

  test('logs and counts denials with the command that removes their cause, except for silent checks', () => {
    const deny = acl({ resourceName: 'ord', patternType: PREFIXED, operation: ALL, permissionType: DENY });
    const { as, events, denials } = newAuthorizer([acl(), deny]);
    as('User:alice').allowsSilently('READ', 'TOPIC', 'orders');
    as('User:alice').allows('READ', 'TOPIC', 'orders');
    as('User:CN=a b', '::1').allows('DESCRIBE_CONFIGS', 'GROUP', "it's");
    as('User:bob').allows('CLUSTER_ACTION', 'CLUSTER', 'kafka-cluster');
    as('User:bob').allows('READ', 'TOPIC', 'x'.repeat(600));
    expect(events.map(({ fields }) => fields['fix'])).toEqual([
      "kafka-acls.sh --remove --deny-principal User:alice --deny-host '*' --operation All --topic ord --resource-pattern-type prefixed",
      "kafka-acls.sh --add --allow-principal 'User:CN=a b' --operation DescribeConfigs --group 'it'\\''s'",
      'kafka-acls.sh --add --allow-principal User:bob --operation ClusterAction --cluster',
      null,
    ]);
    expect(events[1]?.fields).toMatchObject({
      ...{ principal: 'User:CN=a b', host: '0:0:0:0:0:0:0:1', operation: 'DESCRIBE_CONFIGS' },
      ...{ resourceType: 'GROUP', resourceName: "it's", error: 'GROUP_AUTHORIZATION_FAILED' },
    });
    const samples = new MetricCollection();
    denials.collect(samples);
    expect(samples.families()[0]?.samples[0]).toEqual({
      labels: { operation: 'READ', resource_type: 'TOPIC' },
      value: 2,
    });
  });
});

test.each([
  ['10.1.2.3', '10.1.2.3'],
  ['::1', '0:0:0:0:0:0:0:1'],
  ['2001:db8::', '2001:db8:0:0:0:0:0:0'],
  ['fe80::0a:1%eth0', 'fe80:0:0:0:0:0:a:1'],
  ['1:2:3:4:5:6:7:8', '1:2:3:4:5:6:7:8'],
  ['::ffff:10.1.2.3', '10.1.2.3'],
  ['0:0:0:0:0:ffff:a01:203', '10.1.2.3'],
  ['64:ff9b::10.1.2.3', '64:ff9b:0:0:0:0:a01:203'],
])('the host of %s is %s', (address, host) => expect(javaHost(address)).toBe(host));

test('many filters delete the same ACLs as a scan for each of them', async () => {
  const anyFilter: fc.Arbitrary<AclFilter> = fc.record({
    resourceTypeFilter: fc.constantFrom(1, TOPIC),
    resourceNameFilter: fc.constantFrom(null, 'abcd', ...NAMES),
    patternTypeFilter: fc.constantFrom(1, 2, LITERAL, PREFIXED),
    principalFilter: fc.constantFrom(null, 'User:alice', 'User:*'),
    hostFilter: fc.constantFrom(null, null, '*', '10.0.0.1'),
    operation: fc.constantFrom(1, 1, READ),
    permissionType: fc.constantFrom(1, ALLOW),
  });
  const [anyAcls, anyFilters] = [fc.array(anyAcl, { minLength: 20 }), fc.array(anyFilter, { minLength: 17 })];
  const property = fc.property(anyAcls, anyFilters, (acls, filters) => {
    const control = new AclControl(new SnapshotRegistry());
    for (const [index, each] of acls.entries()) control.replay({ ...each, id: `${index}`.padEnd(22, 'A') });
    const { response, records } = runToCompletion(control.delete(filters));
    const keys = (list: readonly AclBinding[]) => list.map(bindingKey).sort().join();
    expect(response.map(({ deleted }) => keys(deleted))).toEqual(
      filters.map((filter) => keys(acls.filter((each) => matchesFilter(filter, each)))),
    );
    expect(records).toHaveLength(acls.filter((each) => filters.some((filter) => matchesFilter(filter, each))).length);
  });
  await fc.assert(property, { seed: 26, numRuns: 30 });
});
