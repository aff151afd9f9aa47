/** `kafka-acls`, which lists, adds and removes ACLs. */

import { createInterface } from 'node:readline';
import { printable } from '../../base/printable.ts';
import { ANY, matchesFilter, PATTERN_TYPES } from '../../metadata/acl-binding.ts';
import { RESOURCE_TYPE_CODES } from '../../security/authorization/acl-types.ts';
import { bindingOf } from '../../toolkit/control-api/security/acl-codes.ts';
import { addAcls, listAcls, removeAcls } from '../../toolkit/control-api/security/acls.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { Acl } from '../../toolkit/public/security.ts';
import {
  type Entry,
  entriesByPattern,
  ineffectiveFlags,
  type Pattern,
  patternsOf,
  principalsOf,
} from './acl-options.ts';
import { withException } from './exceptions.ts';
import type { Tool, ToolContext } from './tool.ts';
import { CONNECTION_OPTIONS, CONTROLLER_OPTION } from './tool-connection.ts';
import { ToolError } from './tool-error.ts';

/** Before Kafka 4.0, the tool could load one of these itself. The broker's ACLs mean the same. */
const OWN_AUTHORIZERS = [
  'kafka.security.auth.SimpleAclAuthorizer',
  'kafka.security.authorizer.AclAuthorizer',
  'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
];

export const kafkaAcls: Tool = {
  summary: 'Lists, adds and removes ACLs.',
  options: {
    ...CONNECTION_OPTIONS,
    list: { help: 'list the ACLs of the named resources, or all ACLs' },
    add: { help: 'add ACLs' },
    remove: { help: 'remove ACLs; without a principal, all ACLs of the resources' },
    topic: { value: 'name', help: 'a topic, or * for all' },
    group: { value: 'id', help: 'a group, or * for all' },
    cluster: { help: 'the cluster' },
    'transactional-id': { value: 'id', help: 'a transactional ID, or * for all' },
    'delegation-token': { value: 'id', help: 'a delegation token, or * for all' },
    'user-principal': { value: 'principal', help: 'the owner of delegation tokens' },
    'resource-pattern-type': {
      value: 'type',
      help: 'literal (default) or prefixed; to select ACLs, also any or match',
    },
    operation: { value: 'name', help: 'an operation, such as Read (default: All)' },
    'allow-principal': { value: 'principal', help: 'a principal to allow, such as User:alice' },
    'deny-principal': { value: 'principal', help: 'a principal to deny' },
    'allow-host': { value: 'address', help: 'an address of the allowed principals (default: *)' },
    'deny-host': { value: 'address', help: 'an address of the denied principals (default: *)' },
    principal: { value: 'principal', isValueOptional: true, help: "list only this principal's ACLs" },
    producer: { help: 'the operations that a producer needs' },
    consumer: { help: 'the operations that a consumer needs' },
    idempotent: { help: 'with --producer, also IdempotentWrite on the cluster' },
    force: { help: 'do not ask before removing' },
    'bootstrap-controller': CONTROLLER_OPTION,
    authorizer: { value: 'class', help: "one of Kafka's own authorizers; has no effect" },
    'zk-tls-config-file': 'unimplemented',
  },
  async run(context) {
    const { options, output } = context;
    const action = options.oneOf(['list', 'add', 'remove']);
    const authorizer = options.get('authorizer');
    if (authorizer !== undefined && !OWN_AUTHORIZERS.includes(authorizer)) {
      throw new ToolError(
        `Ottla does not implement --authorizer ${authorizer}. Remove the option to manage the ACLs of the broker's own authorizer.`,
      );
    }
    options.refuseWith('principal', ['add', 'remove']);
    options.refuseWith('list', [
      'producer',
      'consumer',
      'idempotent',
      'allow-principal',
      'deny-principal',
      'allow-host',
      'deny-host',
    ]);
    for (const flag of ineffectiveFlags(options)) output.warn(`As in Kafka, ${flag}.`);
    try {
      await { list, add, remove }[action](context);
      return 0;
    } catch (error) {
      if (!(error instanceof TestkitError)) throw error;
      await output.lines([`Error while executing ACL command: ${withException(error)}`]);
      return 1;
    }
  },
};

async function list(context: ToolContext): Promise<void> {
  const patterns = patternsOf(context.options);
  const principals = principalsOf(context.options, 'principal');
  const stored = await listAcls((await context.connect()).session, {});
  const acls = stored.filter((acl) => patterns.length === 0 || patterns.some((pattern) => selects(pattern, acl)));
  const print = async (shown: Acl[]): Promise<void> => {
    for (const [pattern, entries] of Map.groupBy(shown, patternText)) {
      await context.output.print(`Current ACLs for resource \`${pattern}\`:\n${entryLines(entries)}\n`);
    }
  };
  if (principals.length === 0) await print(acls);
  for (const principal of principals) {
    await context.output.lines([`ACLs for principal \`${principal}\``]);
    await print(acls.filter((acl) => acl.principal === principal));
  }
}

async function add({ options, output, connect }: ToolContext): Promise<void> {
  const wanted = [...entriesByPattern(options)].flatMap(([{ patternType, ...resource }, entries]): Acl[] => {
    if (patternType === 'ANY' || patternType === 'MATCH') {
      throw new ToolError('With --add, --resource-pattern-type must be literal or prefixed.');
    }
    return entries.map((entry) => ({ ...resource, patternType, ...entry }));
  });
  if (wanted.length === 0) throw new ToolError('--add needs --allow-principal or --deny-principal.');
  const { session } = await connect();
  const aclText = (acl: Acl): string => `(pattern=${patternText(acl)}, entry=${entryText(acl)})`;
  const stored = await listAcls(session, {});
  const isNew = (acl: Acl): boolean => !stored.some((each) => isSameEntry(acl, each) && selects(acl, each));
  await addAcls(session, wanted.filter(isNew));
  for (const [pattern, acls] of Map.groupBy(wanted, patternText)) {
    await output.lines(acls.filter((acl) => !isNew(acl)).map((acl) => `Acl ${aclText(acl)} already exists.`));
    const added = acls.filter(isNew);
    if (added.length > 0) await output.print(`Adding ACLs for resource \`${pattern}\`: \n ${entryLines(added)}\n`);
  }
}

async function remove({ options, output, streams, connect }: ToolContext): Promise<void> {
  const wanted = entriesByPattern(options);
  const { session } = await connect();
  using input = options.has('force') ? null : createInterface({ input: streams.stdin });
  const replies = input?.[Symbol.asyncIterator]();
  for (const [pattern, entries] of wanted) {
    if (replies !== undefined) {
      const change = entries.length === 0 ? 'delete all ACLs for' : `remove ACLs: \n ${entryLines(entries)} from`;
      await output.print(`Are you sure you want to ${change} resource filter \`${patternText(pattern)}\`? (y/n)\n`);
      const reply = await replies.next();
      if (reply.done === true)
        throw new ToolError('The input ended without a reply. Add --force to skip the question.');
      if (reply.value.trim().toLowerCase() !== 'y') continue;
    }
    const isNamed = (acl: Acl): boolean => entries.length === 0 || entries.some((entry) => isSameEntry(entry, acl));
    const stored = await listAcls(session, {});
    await removeAcls(
      session,
      stored.filter((acl) => selects(pattern, acl) && isNamed(acl)),
    );
  }
}

function selects({ resourceType, resourceName, patternType }: Pattern, acl: Acl): boolean {
  const filter = {
    resourceTypeFilter: RESOURCE_TYPE_CODES[resourceType],
    resourceNameFilter: resourceName,
    patternTypeFilter: patternType === 'ANY' ? ANY : PATTERN_TYPES[patternType],
    principalFilter: null,
    hostFilter: null,
    operation: ANY,
    permissionType: ANY,
  };
  return matchesFilter(filter, bindingOf(acl));
}

function isSameEntry(a: Entry, b: Entry): boolean {
  return (['principal', 'host', 'operation', 'permission'] as const).every((field) => a[field] === b[field]);
}

function patternText({ resourceType, resourceName, patternType }: Pattern): string {
  return printable(`ResourcePattern(resourceType=${resourceType}, name=${resourceName}, patternType=${patternType})`);
}

function entryText({ principal, host, operation, permission }: Entry): string {
  return printable(`(principal=${principal}, host=${host}, operation=${operation}, permissionType=${permission})`);
}

function entryLines(entries: readonly Entry[]): string {
  return entries.map((entry) => `\t${entryText(entry)}\n`).join('');
}
