/** Writes the commands that lift a denial by ACLs, for `ottla acls` and for `kafka-acls.sh`. */

import { TEXT_LENGTH_MAX } from '../../base/event-log.ts';
import { commandLine, flagWith, ottla, PLAIN_SHELL } from '../../base/suggestion.ts';
import { type AclBinding, ALL_OPERATIONS, PATTERN_TYPES, WILDCARD } from '../../metadata/acl-binding.ts';
import { displayName, type Operation, type ResourceType } from './acl-types.ts';

export interface Action {
  readonly operation: Operation;
  readonly type: ResourceType;
  readonly name: string;
}

export interface Remedy {
  /** The arguments of the `ottla acls` command, and its text. */
  readonly args: readonly string[];
  readonly command: string | null;
  /** The same change with `kafka-acls.sh`. */
  readonly fix: string | null;
  /** The words that introduce the command in a message. */
  readonly advice: string;
}

const RESOURCE_FLAGS = {
  TOPIC: '--topic',
  GROUP: '--group',
  CLUSTER: '--cluster',
  TRANSACTIONAL_ID: '--transactional-id',
  DELEGATION_TOKEN: '--delegation-token',
  USER: '--user-principal',
} as const satisfies Record<ResourceType, string>;

/** Returns null if no ACL can name just this principal and this resource. */
export function addition(
  { principal, apiName }: { readonly principal: string; readonly apiName: string },
  action: Action,
): Remedy | null {
  // A client can ask for the name *, and an ACL with that name would give it every resource.
  if (action.name === WILDCARD || action.name === '' || principal === `User:${WILDCARD}`) return null;
  const { operation, comment, advice } = neededOperation(apiName, action);
  const entry = [principal, '--operation', displayName(operation), ...resourceFlag(action.type, action.name)];
  const fix = intactLine('kafka-acls.sh', ['--add', '--allow-principal', ...entry], comment);
  return remedyOf(
    ['add', '--principal', ...entry],
    fix,
    advice ?? `${comment === undefined ? '' : `${comment}. `}To allow it, run`,
  );
}

export function removal(acl: AclBinding, { operation, type }: Action): Remedy {
  const { principal, host } = acl;
  const operationName = acl.operation === ALL_OPERATIONS ? 'All' : displayName(operation);
  const entry = ['--operation', operationName, ...resourceFlag(type, acl.resourceName)];
  const isPrefixed = acl.patternType === PATTERN_TYPES.PREFIXED;
  const narrowing = [...(isPrefixed ? ['--prefixed'] : []), ...(host === WILDCARD ? [] : flagWith('--host', host))];
  const pattern = isPrefixed ? ['--resource-pattern-type', 'prefixed'] : [];
  const fix = intactLine('kafka-acls.sh', [
    '--remove',
    '--deny-principal',
    principal,
    '--deny-host',
    host,
    ...entry,
    ...pattern,
  ]);
  return remedyOf(
    ['remove', '--deny', '--principal', principal, ...entry, ...narrowing],
    fix,
    'To remove that ACL, run',
  );
}

function remedyOf(aclsArgs: readonly string[], fix: string | null, advice: string): Remedy {
  const args = ['acls', ...aclsArgs];
  return { args, command: intactLine('ottla', args), fix, advice };
}

/** The event log truncates long texts, which could change what a command does. */
function intactLine(program: string, args: readonly string[], comment?: string): string | null {
  if (args.some(({ length }) => length > TEXT_LENGTH_MAX)) return null;
  const command = commandLine(ottla(...args), { ...PLAIN_SHELL, program });
  const line = command && (comment === undefined ? command : `${command} # ${comment}`);
  return line !== null && line.length <= TEXT_LENGTH_MAX ? line : null;
}

/**
 * Returns the operation that the suggested ACL should allow. Producers and consumers describe a resource before they
 * use it, so allowing only Describe would get their next request denied. Read or Write is suggested for them instead.
 * APIs whose names start with Describe are called by admin clients, for which Describe is enough.
 */
function neededOperation(
  apiName: string,
  { operation, type }: Action,
): { operation: Operation; comment?: string; advice?: string } {
  if (operation !== 'DESCRIBE' || apiName.startsWith('Describe')) return { operation };
  if (type === 'TRANSACTIONAL_ID') return { operation: 'WRITE', comment: 'Write implies Describe' };
  if (type === 'TOPIC' && apiName === 'Metadata') {
    const comment = 'Write implies Describe and suits a producer; a consumer needs Read instead, and Read on its group';
    // The request does not show whether its client reads or writes.
    const advice = 'A consumer needs Read on the topic and on its group. To allow a producer, run';
    return { operation: 'WRITE', comment, advice };
  }
  if (type !== 'TOPIC' && type !== 'GROUP') return { operation };
  return { operation: 'READ', comment: 'Read implies Describe and suits a consumer' };
}

function resourceFlag(type: ResourceType, name: string): string[] {
  return type === 'CLUSTER' ? [RESOURCE_FLAGS[type]] : flagWith(RESOURCE_FLAGS[type], name);
}
