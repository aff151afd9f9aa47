// CIDR ranges as the hosts of ACLs. Every client of these scripts connects from 127.0.0.1.

import { ask, createTopic, type RequestStep, type Script } from '../../differential/script.ts';
import { aclOf, filterOf, type Rule } from './fixture.ts';

const SPELLINGS = [
  ...['', '/', '*/0', 'localhost/8', '10.0.0/8', '10.0.0.256/8', '10.0.0.0/', '10.0.0.0/33', '10.0.0.0/+8'],
  ...['10.0.0.0/008', '10.0.0.0/8/8', ' 10.0.0.0/8', '10.0.0.0/255.0.0.0', '10.1.2.3/8', '010.0.0.0/08', '0.0.0.0/0'],
  ...['::/0', '::1/128', '::1/129', '::1/-1', '::1/+64', '::1/0064', '[::1]/64', 'fe80::%1/64', '2001:DB8::/32'],
  ...['1:2:3:4:5:6:7:8/64', '1:2:3:4:5:6:7::/64', '1:2:3:4::5:6:7:8/64', '1:2:3/64', '1::2::3/64', ':::/64'],
  ...['00001::/16', '10000::/16', '::10.0.0.0/104', '::ffff:10.0.0.0/104', '::ffff:a00:0/104'],
];

const WRITE: Rule = { operation: 'WRITE', type: 'TOPIC', name: '@t' };
const ranged = (user: string, host: string, rule: Rule = WRITE) => ({ ...aclOf(user, rule), host });
const DENY: Rule = { ...WRITE, operation: 'ALL', denies: true };

const ACLS_BY_USER = {
  inside: [['127.0.0.0/8']],
  network: [['127.0.0.1/32']],
  unmasked: [['127.9.9.9/8']],
  outside: [['127.0.0.2/31'], ['::/0']],
  denied: [['127.0.0.1'], ['0.0.0.0/0', DENY]],
  'denied-elsewhere': [['*'], ['10.0.0.0/8', DENY]],
} as const satisfies Record<string, readonly (readonly [host: string, rule?: Rule])[]>;

const attempts = (user: string): RequestStep[] => [
  ask(user, 'Metadata', { topics: [{ name: '@t' }], allowAutoTopicCreation: false }, { user }),
  ask(user, 'InitProducerId', { transactionalId: null, transactionTimeoutMs: 1000 }, { user }),
];

const hostRanges: Script = {
  name: 'host-ranges',
  steps: [
    ...SPELLINGS.map((host) => ask(`'${host}'`, 'CreateAcls', { creations: [ranged('@nobody', host)] })),
    createTopic('@t'),
    ask('ranges', 'CreateAcls', {
      creations: Object.entries(ACLS_BY_USER).flatMap(([user, acls]) =>
        acls.map(([host, rule]) => ranged(`range-${user}`, host, rule)),
      ),
    }),
    { settled: true },
    ...Object.keys(ACLS_BY_USER).flatMap((user) => attempts(`range-${user}`)),
    ...['127.0.0.1', '127.0.0.1/8', '127.0.0.0/8'].flatMap((hostFilter) => {
      const filter = { ...filterOf('range-inside', WRITE), hostFilter };
      return [ask(hostFilter, 'DescribeAcls', filter), ask(hostFilter, 'DeleteAcls', { filters: [filter] })];
    }),
    { settled: true },
    ...attempts('range-inside').map((step) => ({ ...step, name: 'after the deletion' })),
  ],
};

export const hostRangeScripts: readonly Script[] = [hostRanges];
