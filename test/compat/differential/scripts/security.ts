// SASL requests on a listener without SASL, AlterUserScramCredentials, DescribeUserScramCredentials, and the ACL APIs without an
// authorizer.

import { ask, eachVersion, type RequestStep, type Script } from '../script.ts';

const SHA_256 = 1;
const SHA_512 = 2;

const upsertion = (name: string, change: object = {}) => ({
  name,
  mechanism: SHA_256,
  iterations: 4096,
  salt: Buffer.from('salt'),
  saltedPassword: Buffer.alloc(32, 7),
  ...change,
});

const alter = (name: string, deletions: object[], upsertions: object[]): RequestStep =>
  ask(name, 'AlterUserScramCredentials', { deletions, upsertions }, { unordered: ['results'] });

const describe = (name: string, users: readonly string[] | null): RequestStep =>
  ask(
    name,
    'DescribeUserScramCredentials',
    { users: users?.map((user) => ({ name: user })) ?? null },
    // Apache Kafka orders the mechanisms by their identity hashes, which differ in each JVM.
    { unordered: ['results', 'results.*.credentialInfos'] },
  );

const sasl: Script = {
  name: 'sasl-without-sasl',
  steps: [
    ...eachVersion('SaslHandshake', () => ({ body: { mechanism: 'PLAIN' } })),
    ...eachVersion('SaslAuthenticate', () => ({ body: { authBytes: Buffer.from('\0ann\0secret') } })),
  ],
};

const scramCredentials: Script = {
  name: 'scram-credentials',
  steps: [
    alter('nothing', [], []),
    alter('two users', [], [upsertion('@ann'), upsertion('@ben', { mechanism: SHA_512, iterations: 16_384 })]),
    alter('another mechanism', [], [upsertion('@ann', { mechanism: SHA_512 })]),
    { settled: true },
    describe('both', ['@ann', '@ben']),
    describe('one twice', ['@ann', '@ben', '@ann']),
    describe('nobody', ['@nobody', '']),
    { ...describe('everybody', null), keep: { of: 'results', by: 'user' } },
    { ...describe('no one', []), keep: { of: 'results', by: 'user' } },

    alter('too few iterations', [], [upsertion('@ann', { iterations: 4095 })]),
    alter('too many iterations', [], [upsertion('@ann', { iterations: 16_385 })]),
    alter('no name', [{ name: '', mechanism: SHA_256 }], [upsertion('')]),
    alter('unknown mechanisms', [{ name: '@ann', mechanism: 0 }], [upsertion('@ben', { mechanism: 3 })]),
    alter('nothing to delete', [{ name: '@ben', mechanism: SHA_256 }], []),
    alter('a user twice', [{ name: '@ann', mechanism: SHA_256 }], [upsertion('@ann'), upsertion('@ann')]),
    alter('twice to be set', [], [upsertion('@carl'), upsertion('@carl', { mechanism: SHA_512 }), upsertion('@dan')]),
    alter(
      'deleted twice',
      [
        { name: '@ann', mechanism: SHA_256 },
        { name: '@ann', mechanism: SHA_512 },
        { name: '@ben', mechanism: SHA_512 },
      ],
      [],
    ),
    alter('a refusal before another wish', [{ name: '@ben', mechanism: SHA_256 }], [upsertion('@ben')]),
    { settled: true },
    describe('what is left', ['@ann', '@ben', '@carl', '@dan']),
    alter('the first', [{ name: '@ann', mechanism: SHA_256 }], []),
    alter(
      'the rest',
      [
        { name: '@ann', mechanism: SHA_512 },
        { name: '@dan', mechanism: SHA_256 },
      ],
      [],
    ),
    { settled: true },
    describe('in the end', ['@ann', '@dan']),
  ],
};

const entry = { principal: 'User:ann', host: '*', operation: 3, permissionType: 3 };
const filter = { resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1, principalFilter: null };
const anything = { ...filter, hostFilter: null, operation: 1, permissionType: 1 };
const acl = { resourceType: 2, resourceName: '@t', resourcePatternType: 3, ...entry };

const acls: Script = {
  name: 'acls',
  steps: [
    ...eachVersion('DescribeAcls', () => ({ name: 'all', body: anything })),
    ...eachVersion('CreateAcls', () => ({ name: 'two', body: { creations: [acl, { ...acl, operation: 4 }] } })),
    ...eachVersion('CreateAcls', () => ({ name: 'none', body: { creations: [] } })),
    ...eachVersion('DeleteAcls', () => ({ name: 'two filters', body: { filters: [anything, anything] } })),
    ...(['DescribeAcls', 'CreateAcls', 'DeleteAcls'] as const).map((api): RequestStep => {
      const bodies = { DescribeAcls: anything, CreateAcls: { creations: [acl] }, DeleteAcls: { filters: [anything] } };
      return { ...ask('a controller', api, bodies[api]), listener: 'controller' };
    }),
  ],
};

const ann = { principalType: 'User', principalName: 'ann' };
const hmac = Buffer.alloc(64, 7);
const tokenChanges = {
  CreateDelegationToken: { renewers: [ann], maxLifetimeMs: -1 },
  RenewDelegationToken: { hmac, renewPeriodMs: -1 },
  ExpireDelegationToken: { hmac, expiryTimePeriodMs: -1 },
};

const tokens: Script = {
  name: 'delegation-tokens-without-authentication',
  steps: [
    ...Object.entries(tokenChanges).flatMap(([api, body]): RequestStep[] => [
      ...eachVersion(api, () => ({ body })),
      { ...ask('a controller', api, body), listener: 'controller' },
    ]),
    ask('another owner', 'CreateDelegationToken', { ownerPrincipalType: 'User', ownerPrincipalName: 'ann' }),
    ask('a group as renewer', 'CreateDelegationToken', { renewers: [{ ...ann, principalType: 'Group' }] }),
    ...eachVersion('DescribeDelegationToken', () => ({ name: 'all', body: { owners: null } })),
    ask('one owner', 'DescribeDelegationToken', { owners: [ann] }),
  ],
};

export const securityScripts: readonly Script[] = [sasl, scramCredentials, acls, tokens];
