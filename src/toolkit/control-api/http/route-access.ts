/**
 * The permission that each route needs before the broker reads its query or its body. It is checked with the path
 * alone. The operation then makes the checks that depend on the rest of its input, as the Kafka APIs do.
 */

import { quoted } from '../../../base/phrases.ts';
import {
  AUTHORIZATION_ERRORS,
  CLUSTER_RESOURCE_NAME,
  displayName,
  type Operation,
} from '../../../security/authorization/acl-types.ts';
import type { Permissions } from '../../../security/authorization/permissions.ts';
import { TestkitError } from '../../public/errors.ts';
import type { OperationName } from '../../public/operations.ts';
import { OPERATIONS } from '../operations.ts';
import type { RouteMatch } from './router.ts';
import { ROUTES } from './routes.ts';

/** "TOPIC" and "GROUP" are the ones in the path. If the path names none, any one will do. */
type Need = readonly [Operation, 'TOPIC' | 'GROUP' | 'TRANSACTIONAL_ID' | 'CLUSTER'];

/** A subject need not name a topic, so the schema registry is open to the users of any topic. */
const SCHEMA_WRITER: readonly Need[] = [
  ['WRITE', 'TOPIC'],
  ['ALTER', 'CLUSTER'],
];
const SCHEMA_READER: readonly Need[] = [['READ', 'TOPIC'], ...SCHEMA_WRITER];

/**
 * One of a route's needs must be met. A route that is absent needs its operation's `clusterAccess`, or else is a GET that
 * lists only what the caller may describe.
 */
const NEEDS: { readonly [Name in OperationName]?: readonly Need[] } = {
  createTopic: [
    ['CREATE', 'TOPIC'],
    ['CREATE', 'CLUSTER'],
  ],
  describeTopic: [['DESCRIBE', 'TOPIC']],
  deleteTopic: [
    ['DELETE', 'TOPIC'],
    ['DELETE', 'CLUSTER'],
  ],
  addPartitions: [['ALTER', 'TOPIC']],
  trimTopic: [['DELETE', 'TOPIC']],
  verifyDelivery: [['READ', 'TOPIC']],
  copyRecords: [['READ', 'TOPIC']],
  records: [['READ', 'TOPIC']],
  produce: [['WRITE', 'TOPIC']],
  browseRecords: [['READ', 'TOPIC']],
  tailRecords: [['READ', 'TOPIC']],
  exportRecords: [['READ', 'TOPIC']],
  readRecord: [['READ', 'TOPIC']],
  topicConfigs: [['DESCRIBE_CONFIGS', 'TOPIC']],
  setTopicConfigs: [['ALTER_CONFIGS', 'TOPIC']],
  listSchemas: SCHEMA_READER,
  describeSchema: SCHEMA_READER,
  checkSchema: SCHEMA_READER,
  registerSchema: SCHEMA_WRITER,
  setCompatibility: SCHEMA_WRITER,
  deleteSubject: [['ALTER', 'CLUSTER']],
  describeGroup: [['DESCRIBE', 'GROUP']],
  deleteGroup: [['DELETE', 'GROUP']],
  seekGroup: [['READ', 'GROUP']],
  groupConfigs: [['DESCRIBE_CONFIGS', 'GROUP']],
  setGroupConfigs: [['ALTER_CONFIGS', 'GROUP']],
  abortTransaction: [
    ['WRITE', 'TRANSACTIONAL_ID'],
    ['ALTER', 'CLUSTER'],
  ],
  wait: [
    ['DESCRIBE', 'TOPIC'],
    ['DESCRIBE', 'GROUP'],
  ],
};

/** Reading, writing, deleting or altering a resource implies the permission to describe it. */
const IMPLYING_DESCRIBE = ['DESCRIBE', 'READ', 'WRITE', 'DELETE', 'ALTER'] as const;

function needsOf(name: OperationName): readonly Need[] {
  const { clusterAccess } = OPERATIONS[name];
  return clusterAccess === null ? (NEEDS[name] ?? []) : [[clusterAccess, 'CLUSTER']];
}

/** Throws a TestkitError if the call is bound to be denied, whatever its query and its body hold. */
export function assertAccess(permissions: Permissions, { name, fields }: RouteMatch): void {
  const needs = needsOf(name);
  const resourceOf = ([, type]: Need) => (type === 'CLUSTER' ? CLUSTER_RESOURCE_NAME : fields[type.toLowerCase()]);
  const isMet = (need: Need): boolean => {
    const [operation, type] = need;
    const resource = resourceOf(need);
    if (resource !== undefined) return permissions.allowsSilently(operation, type, resource);
    const operations = operation === 'DESCRIBE' ? IMPLYING_DESCRIBE : [operation];
    return operations.some((each) => permissions.allowsOnAny(each, type));
  };
  if (needs.length === 0 || needs.some(isMet)) return;
  const logged = needs.find((need) => resourceOf(need) !== undefined);
  // This second check logs the denial.
  if (logged !== undefined) permissions.allows(...logged, resourceOf(logged)!);
  const phrases = needs.map((need) => {
    const resource = resourceOf(need);
    return phraseOf(need, (type) => (resource === undefined ? `a ${type}` : `${type} ${quoted(resource)}`));
  });
  const type = needs[0]![1];
  const kafkaError = AUTHORIZATION_ERRORS[type];
  const advice = type === 'CLUSTER' ? '' : `: ${kafkaError}. Add an ACL that allows it, or log in as another user`;
  throw new TestkitError('OTTLA_NOT_AUTHORIZED', `This call needs ${phrases.join(' or ')}${advice}.`, { kafkaError });
}

/** Returns a sentence for the OpenAPI description, or undefined if the route needs no permission. */
export function accessDescription(name: OperationName): string | undefined {
  const article = ROUTES[name].path.startsWith('/schemas') ? 'any' : 'the';
  const phrases = needsOf(name).map((need) => phraseOf(need, (type) => `${article} ${type}`));
  return phrases.length === 0 ? undefined : `It needs ${phrases.join(' or ')}.`;
}

function phraseOf([operation, type]: Need, resource: (type: string) => string): string {
  return `the ${displayName(operation)} permission on ${type === 'CLUSTER' ? 'the cluster' : resource(type.toLowerCase().replace('_id', ' ID'))}`;
}
