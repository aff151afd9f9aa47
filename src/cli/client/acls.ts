/** `ottla acls` */

import type { Command } from 'commander';
import { abbreviatedList, counted } from '../../base/phrases.ts';
import { runToCompletion } from '../../base/steps.ts';
import { ottlaClient, wording } from '../../base/suggestion.ts';
import { ACL_FILE_BYTES_MAX, parseAclFile, readAclFile } from '../../local/acl-file.ts';
import { testkitError } from '../../toolkit/client/request-errors.ts';
import { broadPatterns, likelyMistake } from '../../toolkit/control-api/security/acl-mistakes.ts';
import { type Expansion, expandRules } from '../../toolkit/control-api/security/acl-rules.ts';
import { invalid } from '../../toolkit/public/errors.ts';
import type { Acl } from '../../toolkit/public/security.ts';
import {
  type AclFlags,
  addRuleFlags,
  addSubjectFlags,
  collectName,
  collectOperations,
  principalsIn,
  resourcesIn,
  rulesIn,
} from './acls-flags.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import { inBrokerIfServed } from './connection/in-broker.ts';
import type { Context } from './context.ts';
import { NegativeResultError } from './exit-codes.ts';
import { given } from './flags/flag-values.ts';
import { addYesFlag, type ConfirmationFlags, confirm } from './input/confirmation.ts';
import { readInput } from './input/standard-input.ts';
import type { Output } from './output/output.ts';
import { alignedLines, type Table } from './output/table.ts';

interface ChangeFlags extends AclFlags {
  file?: string[];
}

interface RemoveFlags extends ChangeFlags, ConfirmationFlags {
  ifExists?: boolean;
}

export function defineAcls(acls: Command, select: Select): void {
  const change = (name: string): Command =>
    addRuleFlags(acls.command(name)).option(
      '--file <file>',
      'take the rules from JSON; - is standard input',
      collectName,
    );
  addSubjectFlags(defaultSubcommand(acls, 'list'))
    .description('list the ACLs, or those of a principal or a resource (the default)')
    .action((flags: AclFlags) => select((context) => list(context, flags)));
  change('add')
    .description('add ACLs, and wait until the brokers enforce them')
    .action((flags: ChangeFlags) => select((context) => add(context, flags)));
  addYesFlag(change('remove'))
    .description('remove the ACLs that the same flags would add')
    .option('--if-exists', 'succeed if there are no such ACLs')
    .action((flags: RemoveFlags) => select((context) => remove(context, flags)));
  addSubjectFlags(acls.command('check'))
    .description('report whether a principal may do something, and which ACL decides')
    .option('--operation <name>', 'the operation, such as read or write', collectOperations)
    .option('--host <address>', "the client's IP address (default 127.0.0.1)", collectName)
    .action((flags: AclFlags) => select((context) => check(context, flags)));
  addExamples(
    acls,
    [
      ['ottla acls add --principal bob --producer --topic orders', ''],
      ['ottla acls add --principal bob --consumer --topic shop. --group shop. --prefixed', ''],
      ['ottla acls check --principal bob --operation write --topic orders', ''],
      ['ottla acls --principal bob --json | ottla acls remove --file -', ''],
    ],
    "In add and remove, the flags are repeatable, and the name '*' stands for all.\ncheck exits with 7 if the operation is denied.",
  );
}

async function list({ kafka, output }: Context, flags: AclFlags): Promise<void> {
  const principal = atMostOne('--principal', flags.principal);
  const filter = { ...given({ principal }), ...atMostOne('resource', resourcesIn(flags)) };
  const acls = await kafka('listAcls', filter);
  await output.result(
    acls,
    output.table(aclTable(acls), Object.keys(filter).length === 0 ? 'There are no ACLs.' : 'No ACL matches.'),
  );
}

async function add(context: Context, flags: ChangeFlags): Promise<void> {
  const { kafka, output } = context;
  const acls = await kafka('addAcls', { acls: await aclsIn(context, flags, 'add') });
  const mistake = likelyMistake(acls);
  if (mistake !== null) output.warn(mistake);
  await report('Added', acls, output);
}

async function remove(context: Context, { yes = false, ifExists, ...flags }: RemoveFlags): Promise<void> {
  const acls = await aclsIn(context, flags, 'remove');
  await confirm(context, { yes }, () => `Remove ${counted(acls.length, 'ACL')}?`);
  const removed = await context.kafka('removeAcls', { acls });
  if (removed.length === 0 && acls.length > 0 && ifExists !== true) {
    const advice = wording`The operation, --deny, --prefixed and --host must be as "${ottlaClient('acls')}" lists them.`;
    throw testkitError('OTTLA_NOT_FOUND', wording`There is no such ACL. ${advice}`);
  }
  await report('Removed', removed, context.output);
  if (flags.file !== undefined) reportListing(removed, context.output);
}

/** The user may never have seen the file, and the listing of one resource has wildcards and prefixes too. */
function reportListing(removed: readonly Acl[], output: Output): void {
  if (!output.isTerminal && !output.isJson && removed.length > 0) {
    for (const line of [`Removed ${counted(removed.length, 'ACL')}.`, ...alignedLines(aclTable(removed))])
      output.notice(line);
  }
  const patterns = broadPatterns(removed);
  if (patterns.length === 0) return;
  output.warn(
    `Some of the removed ACLs also covered other resources: ${abbreviatedList(patterns)}. To restore them, give the same input to "acls add --file".`,
  );
}

async function check(context: Context, flags: AclFlags): Promise<void> {
  const principal = atMostOne('--principal', principalsIn(flags))!;
  const operation = atMostOne('--operation', flags.operation);
  if (operation === undefined || operation === 'ALL') throw invalid('Name one operation, such as --operation write.');
  const resource = atMostOne('resource', resourcesIn(flags));
  const query = { principal, operation, ...resource, ...given({ host: atMostOne('--host', flags.host) }) };
  const decision = await (await inBrokerIfServed(context))('checkAcl', query);
  await context.output.result(decision, [decision.message]);
  if (!decision.allowed) throw new NegativeResultError();
}

async function aclsIn(
  { input }: Context,
  { file, ...flags }: ChangeFlags,
  purpose: Expansion['purpose'],
): Promise<Acl[]> {
  const path = atMostOne('--file', file);
  if (path === undefined) return runToCompletion(expandRules(rulesIn(flags), { purpose }));
  if (Object.keys(flags).length > 0)
    throw invalid('--file cannot be combined with the flags of a rule. Put it in the file.');
  if (path !== '-') return readAclFile(path, purpose);
  const bytes = await readInput(input(), ACL_FILE_BYTES_MAX);
  if (bytes.length > ACL_FILE_BYTES_MAX)
    throw invalid(`Standard input is too large: the limit is ${ACL_FILE_BYTES_MAX / 2 ** 20} MiB.`);
  return parseAclFile('Standard input', bytes, purpose);
}

function atMostOne<Value>(subject: string, values: readonly Value[] = []): Value | undefined {
  if (values.length > 1) throw invalid(`This command takes only one ${subject}.`);
  return values[0];
}

function report(verb: string, acls: readonly Acl[], output: Output): Promise<void> {
  const sentence = `${verb} ${counted(acls.length, 'ACL')}.`;
  if (!output.isTerminal || acls.length === 0) return output.done(acls, sentence);
  return output.result(acls, [sentence, '', ...output.table(aclTable(acls), '')]);
}

function aclTable(acls: readonly Acl[]): Table {
  const columns = ['PRINCIPAL', 'PERMISSION', 'OPERATION', 'RESOURCE', 'NAME', 'PATTERN', 'HOST'];
  const rows = acls.map((acl) => [
    acl.principal,
    acl.permission,
    acl.operation,
    acl.resourceType,
    acl.resourceName,
    acl.patternType,
    acl.host,
  ]);
  return { columns, rows };
}
