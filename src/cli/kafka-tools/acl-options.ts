/** Reads the resources and entries that the options of `kafka-acls` stand for. */

import { CLUSTER_RESOURCE_NAME, WILDCARD } from '../../metadata/acl-binding.ts';
import { shortcutOperations } from '../../toolkit/control-api/security/acl-rules.ts';
import type { Acl } from '../../toolkit/public/security.ts';
import { ToolError } from './tool-error.ts';
import type { ToolOptions } from './tool-options.ts';

export type Entry = Pick<Acl, 'principal' | 'host' | 'operation' | 'permission'>;

export interface Pattern extends Pick<Acl, 'resourceType' | 'resourceName'> {
  readonly patternType: Acl['patternType'] | 'ANY' | 'MATCH';
}

const RESOURCE_OPTIONS = [
  ['topic', 'TOPIC'],
  ['group', 'GROUP'],
  ['transactional-id', 'TRANSACTIONAL_ID'],
  ['delegation-token', 'DELEGATION_TOKEN'],
  ['user-principal', 'USER'],
] as const;

const OPERATIONS: Readonly<Record<Acl['resourceType'], readonly Acl['operation'][]>> = {
  TOPIC: ['READ', 'WRITE', 'CREATE', 'DELETE', 'ALTER', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  GROUP: ['READ', 'DELETE', 'DESCRIBE', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS'],
  CLUSTER: ['CREATE', 'ALTER', 'DESCRIBE', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS', 'IDEMPOTENT_WRITE'],
  TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE', 'TWO_PHASE_COMMIT'],
  DELEGATION_TOKEN: ['DESCRIBE'],
  USER: ['CREATE_TOKENS', 'DESCRIBE_TOKENS'],
};

export function patternsOf(options: ToolOptions): Pattern[] {
  const typed = options.get('resource-pattern-type') ?? 'literal';
  const patternType = (['LITERAL', 'PREFIXED', 'ANY', 'MATCH'] as const).find((each) => each === typed.toUpperCase());
  if (patternType === undefined) {
    throw new ToolError(`--resource-pattern-type must be literal, prefixed, any or match, but is "${typed}".`);
  }
  const patterns: Pattern[] = RESOURCE_OPTIONS.flatMap(([option, resourceType]) =>
    valuesOf(options, option).map((resourceName) => ({ resourceType, resourceName, patternType })),
  );
  if (options.has('idempotent') || (options.has('cluster') && patternType === 'LITERAL')) {
    patterns.push({ resourceType: 'CLUSTER', resourceName: CLUSTER_RESOURCE_NAME, patternType: 'LITERAL' });
  }
  return patterns;
}

/** Describes the flags that Kafka's tool accepts without applying them. */
export function ineffectiveFlags(options: ToolOptions): string[] {
  const flags = ['allow', 'deny']
    .filter((kind) => options.has(`${kind}-host`) && !options.has(`${kind}-principal`))
    .map((kind) => `--${kind}-host has no effect without --${kind}-principal`);
  if (options.has('operation') && !options.has('allow-principal') && !options.has('deny-principal')) {
    flags.push('--operation has no effect without --allow-principal or --deny-principal');
  }
  if (options.has('cluster') && !patternsOf(options).some(({ resourceType }) => resourceType === 'CLUSTER')) {
    flags.push('--cluster has no effect unless --resource-pattern-type is literal');
  }
  return flags;
}

/** Leaves out a resource that the role of `--producer` or `--consumer` does not use. */
export function entriesByPattern(options: ToolOptions): Map<Pattern, Entry[]> {
  assertRoles(options);
  const patterns = patternsOf(options);
  if (patterns.length === 0) throw new ToolError('Name a resource, such as with --topic, --group or --cluster.');
  const grantees = (['ALLOW', 'DENY'] as const).flatMap((permission) => {
    const hosts = valuesOf(options, `${permission.toLowerCase()}-host`, [WILDCARD]);
    const principals = principalsOf(options, `${permission.toLowerCase()}-principal`);
    return principals.flatMap((principal) => hosts.map((host) => ({ principal, host, permission })));
  });
  const entries = new Map<Pattern, Entry[]>();
  for (const pattern of patterns) {
    const operations = [...new Set(operationsOn(pattern.resourceType, options))];
    if (operations.length === 0) continue;
    entries.set(
      pattern,
      grantees.flatMap((grantee) => operations.map((operation) => ({ ...grantee, operation }))),
    );
  }
  return entries;
}

export function principalsOf(options: ToolOptions, option: string): string[] {
  const principals = valuesOf(options, option);
  const untyped = principals.find((principal) => !principal.includes(':'));
  if (untyped !== undefined) throw new ToolError(`--${option} needs a type, as in User:${untyped}.`);
  return principals;
}

function assertRoles(options: ToolOptions): void {
  for (const role of ['producer', 'consumer']) {
    options.refuseWith(role, ['operation', 'deny-principal', 'deny-host']);
    if (options.has(role) && !options.has('topic')) throw new ToolError(`--${role} needs --topic.`);
  }
  if (options.has('consumer') && !options.has('group')) throw new ToolError('--consumer needs --group.');
  if (options.has('producer')) return;
  if (options.has('idempotent')) throw new ToolError('--idempotent needs --producer.');
  options.refuseWith('consumer', ['cluster', 'transactional-id']);
}

function operationsOn(type: Acl['resourceType'], options: ToolOptions): Acl['operation'][] {
  if (type === 'CLUSTER' && options.has('idempotent')) return ['IDEMPOTENT_WRITE'];
  const roles = { producer: options.has('producer'), consumer: options.has('consumer') };
  if (roles.producer || roles.consumer) return shortcutOperations(roles, type);
  const valid = [...OPERATIONS[type], 'ALL' as const];
  const spelled = (name: string): string => name.replaceAll('_', '').toUpperCase();
  return valuesOf(options, 'operation', ['ALL']).map((name) => {
    const operation = valid.find((each) => spelled(each) === spelled(name));
    if (operation !== undefined) return operation;
    throw new ToolError(`A ${type} has no operation "${name}". Choose from ${valid.map(spelled).join(', ')}.`);
  });
}

function valuesOf(options: ToolOptions, option: string, defaults: string[] = []): string[] {
  return options.has(option) ? [...new Set(options.all(option).map((value) => value.trim()))] : defaults;
}
