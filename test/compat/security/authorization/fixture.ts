// The broker settings, the ACLs and the resources that the authorization scripts start from.

import { createControllerApiTable } from '../../../../src/apis/controller-table.ts';
import { type Api, createApiTable } from '../../../../src/apis/index.ts';
import {
  CLUSTER_RESOURCE_NAME,
  OPERATION_CODES,
  type Operation,
  RESOURCE_TYPE_CODES,
  type ResourceType,
} from '../../../../src/security/authorization/acl-types.ts';
import { ACL_SETTINGS, jaasOf, type Settings } from '../../../support/clusters/secured.ts';
import {
  ask,
  batch,
  createTopic,
  produce,
  type RequestStep,
  type Script,
  type Step,
} from '../../differential/script.ts';

/** The super user that runs every step without a user of its own. */
export const ADMIN = 'admin';
export const MEMBER_ID = 'member-of-the-consumer-group';

const ALL = 2;
const [LITERAL, PREFIXED] = [3, 4];
const [DENY, ALLOW] = [2, 3];

/** The API tables of both listeners. No service is called while a table is built. */
export function apiTables(): Record<'broker' | 'controller', Api[]> {
  const nothing: object = new Proxy(() => undefined, { get: () => nothing });
  return {
    broker: [...createApiTable(nothing as never).values()],
    controller: [...createControllerApiTable(nothing as never).values()],
  };
}

/** SASL PLAIN on both listeners, for the users of these scripts. */
export function settingsFor(scripts: readonly Script[]): Settings {
  const users = scripts.flatMap(({ steps }) => steps.flatMap((step) => ('api' in step ? (step.user ?? []) : [])));
  const jaas = jaasOf('PLAIN', 'node', { accepted: ['node', ADMIN, ...new Set(users)] });
  return {
    ...ACL_SETTINGS,
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': jaas,
    'listener.name.controller.plain.sasl.jaas.config': jaas,
    'delegation.token.secret.key': 'the key of the tokens',
    // No session ends during a run, and a new member gets its assignment at once.
    'group.consumer.max.session.timeout.ms': '600000',
    'group.consumer.session.timeout.ms': '600000',
    'group.consumer.assignment.interval.ms': '0',
  };
}

export interface Rule {
  readonly operation: Operation | 'ALL';
  readonly type: ResourceType;
  /** The default is every resource of the type. */
  readonly name?: string;
  readonly isPrefix?: true;
  readonly denies?: true;
}

export function aclOf(user: string, { operation, type, name, isPrefix, denies }: Rule) {
  return {
    resourceType: RESOURCE_TYPE_CODES[type],
    resourceName: name ?? (type === 'CLUSTER' ? CLUSTER_RESOURCE_NAME : '*'),
    resourcePatternType: isPrefix ? PREFIXED : LITERAL,
    principal: `User:${user}`,
    host: '*',
    operation: operation === 'ALL' ? ALL : OPERATION_CODES[operation],
    permissionType: denies ? DENY : ALLOW,
  };
}

export function filterOf(user: string, rule: Rule) {
  const { resourceType, resourceName, resourcePatternType, principal, host, ...entry } = aclOf(user, rule);
  return {
    resourceTypeFilter: resourceType,
    resourceNameFilter: resourceName,
    patternTypeFilter: resourcePatternType,
    principalFilter: principal,
    hostFilter: host,
    ...entry,
  };
}

export function grant(user: string, ...rules: readonly Rule[]): RequestStep {
  return ask('', 'CreateAcls', { creations: rules.map((rule) => aclOf(user, rule)) }, { setup: true });
}

export function revoke(user: string, rule: Rule): RequestStep {
  return ask('', 'DeleteAcls', { filters: [filterOf(user, rule)] }, { setup: true });
}

export function committing(groupId: string, ...topics: readonly (readonly [name: string, topicId: string])[]) {
  const partitions = [{ partitionIndex: 0, committedOffset: 1 }];
  return { groupId, topics: topics.map(([name, topicId]) => ({ name, topicId, partitions })) };
}

export function joining(groupId: string, subscription: object) {
  return {
    groupId,
    memberId: MEMBER_ID,
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    topicPartitions: [],
    ...subscription,
  };
}

export const producer = { transactionalId: '@x', producerId: '$producerId', producerEpoch: '$producerEpoch' };

export function addingPartitions(...topics: readonly string[]) {
  return {
    v3AndBelowTransactionalId: producer.transactionalId,
    v3AndBelowProducerId: producer.producerId,
    v3AndBelowProducerEpoch: producer.producerEpoch,
    v3AndBelowTopics: topics.map((name) => ({ name, partitions: [0] })),
  };
}

export const succeeds = { until: { path: 'errorCode', is: 0 } } as const;

/** Starts the transaction `@x` in these topics. */
export function openTransaction(...topics: readonly string[]): RequestStep[] {
  const save = { producerId: 'producerId', producerEpoch: 'producerEpoch' };
  const until = { path: 'resultsByTopicV3AndBelow.0.resultsByPartition.0.partitionErrorCode', is: 0 };
  return [
    ask('', 'FindCoordinator', { key: '@x', keyType: 1 }, { version: 3, setup: true, ...succeeds }),
    ask(
      '',
      'InitProducerId',
      { transactionalId: '@x', transactionTimeoutMs: 600_000 },
      { setup: true, save, ...succeeds },
    ),
    ask('', 'AddPartitionsToTxn', addingPartitions(...topics), { version: 3, setup: true, until }),
  ];
}

export const tokenOwner = { ownerPrincipalType: 'User', ownerPrincipalName: '@owner', maxLifetimeMs: 3_600_000 };

export const existingRule: Rule = { operation: 'READ', type: 'TOPIC', name: '@t' };

/** The resources that the requests of requests.ts refer to. */
export const resources: readonly Step[] = [
  grant('@owner', existingRule),
  createTopic('@t'),
  createTopic('@doomed'),
  createTopic('@doomed-too'),
  { settled: true },
  ...produce('@t', 0, batch({ count: 2 })),
  ask('', 'OffsetCommit', committing('@g', ['@t', '$tId']), { setup: true }),
  ask('', 'ConsumerGroupHeartbeat', joining('@c', { subscribedTopicNames: ['@t'] }), { setup: true }),
  ...openTransaction('@t'),
  ask('', 'CreateDelegationToken', tokenOwner, { setup: true }),
  { settled: true },
];
