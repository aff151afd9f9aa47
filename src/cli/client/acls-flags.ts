/** The flags of `ottla acls`, and the rules that they stand for. */

import { type Command, InvalidArgumentError } from 'commander';
import {
  CLUSTER_RESOURCE_NAME,
  displayName,
  OPERATION_CODES,
  type Operation,
} from '../../security/authorization/acl-types.ts';
import { suggestion } from '../../toolkit/client/checked-input.ts';
import { type Resource, shortcutOperations } from '../../toolkit/control-api/security/acl-rules.ts';
import { invalid } from '../../toolkit/public/errors.ts';
import type { Acl, AclRule } from '../../toolkit/public/security.ts';

export interface AclFlags {
  principal?: string[];
  operation?: Acl['operation'][];
  producer?: boolean;
  consumer?: boolean;
  topic?: string[];
  group?: string[];
  transactionalId?: string[];
  cluster?: boolean;
  delegationToken?: string[];
  userPrincipal?: string[];
  prefixed?: boolean;
  deny?: boolean;
  host?: string[];
}

export function addSubjectFlags(command: Command): Command {
  return command
    .option('--principal <name>', "whom it is about, such as bob, User:bob, or '*' for everyone", collectName)
    .option('--topic <name>', 'a topic', collectName)
    .option('--group <id>', 'a group', collectName)
    .option('--transactional-id <id>', 'a transactional ID', collectName)
    .option('--cluster', 'the cluster')
    .option('--delegation-token <id>', 'a delegation token', collectName)
    .option('--user-principal <principal>', 'the owner of delegation tokens', collectName);
}

export function addRuleFlags(command: Command): Command {
  return addSubjectFlags(command)
    .option('--producer', 'Write, Describe and Create on --topic, and the use of --transactional-id')
    .option('--consumer', 'Read and Describe on --topic, and Read on --group')
    .option('--operation <names>', 'operations on each resource, such as read,describe or all', collectOperations)
    .option('--prefixed', 'the names are prefixes')
    .option('--deny', 'deny the operations, whatever other ACLs allow')
    .option('--host <address>', "the client's IP address or a CIDR range (default: any)", collectName);
}

export function collectName(text: string, names: readonly string[] = []): string[] {
  if (text === '') throw new InvalidArgumentError('It must not be empty.');
  return [...names, text];
}

/** Accepts the spellings of Kafka's tools and of rpk, such as DescribeConfigs and describe_configs. */
export function collectOperations(text: string, earlier: readonly Acl['operation'][] = []): Acl['operation'][] {
  const specific = Object.keys(OPERATION_CODES) as Operation[];
  const letters = (name: string): string => name.replace(/[\s_-]/g, '').toUpperCase();
  const operations = text.split(',').map((word) => {
    const found = (['ALL', ...specific] as const).find((name) => letters(name) === letters(word));
    if (found !== undefined) return found;
    throw new InvalidArgumentError(suggestion(word, ['All', ...specific.map(displayName)]).trim());
  });
  return [...earlier, ...operations];
}

export function resourcesIn(flags: AclFlags): Resource[] {
  const names = [
    ['TOPIC', flags.topic],
    ['GROUP', flags.group],
    ['TRANSACTIONAL_ID', flags.transactionalId],
    ['CLUSTER', flags.cluster === true ? [CLUSTER_RESOURCE_NAME] : []],
    ['DELEGATION_TOKEN', flags.delegationToken],
    ['USER', flags.userPrincipal],
  ] as const;
  return names.flatMap(([resourceType, each = []]) => each.map((resourceName) => ({ resourceType, resourceName })));
}

export function principalsIn({ principal }: AclFlags): string[] {
  if (principal !== undefined) return principal;
  throw invalid('Name a user with --principal, such as --principal bob. --user is your own login.');
}

export function rulesIn(flags: AclFlags): AclRule[] {
  const { producer, consumer, operation: operations, host: hosts = ['*'] } = flags;
  const principals = principalsIn(flags);
  if (!producer && !consumer && operations === undefined) throw invalid('Add --producer, --consumer or --operation.');
  if (producer && !flags.topic) throw invalid("--producer needs --topic. The name '*' stands for all.");
  if (consumer && !(flags.topic && flags.group)) {
    throw invalid('--consumer needs --topic and --group. To read without a group, use --operation read --topic NAME.');
  }
  const resources = resourcesIn(flags);
  if (resources.length === 0) throw invalid('Add --topic, --group, --transactional-id or --cluster.');
  const parts = resources.map((resource) => ({
    ...resource,
    operations: [...shortcutOperations(flags, resource.resourceType), ...(operations ?? [])],
    patternType: flags.prefixed && resource.resourceType !== 'CLUSTER' ? ('PREFIXED' as const) : ('LITERAL' as const),
  }));
  const permission = flags.deny ? 'DENY' : 'ALLOW';
  return principals.flatMap((principal) =>
    hosts.flatMap((host) => parts.map((part): AclRule => ({ principal, host, permission, ...part }))),
  );
}
