/** `ottla quotas` */

import { type Command, InvalidArgumentError } from 'commander';
import { quoted } from '../../base/phrases.ts';
import { ipConfigs, userAndClientQuotaConfigs } from '../../config/definitions/quota-configs.ts';
import { nullIfDenied } from '../../toolkit/client/configs/config-target.ts';
import { DEFAULT_ENTITY } from '../../toolkit/control-api/security/quotas.ts';
import { invalid } from '../../toolkit/public/errors.ts';
import type { QuotaChanges, QuotaEntity } from '../../toolkit/public/security.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { given } from './flags/flag-values.ts';
import { addIfExistsFlag, type RemovalFlags, removedNames } from './removed-names.ts';

interface EntityFlags {
  principal?: string;
  clientId?: string;
  ip?: string;
}

const FIELDS = ['user', 'clientId', 'ip'] as const;
const NOUNS = { user: 'user', clientId: 'client ID', ip: 'IP address' } as const;

export function defineQuotas(quotas: Command, select: Select): void {
  addEntityFlags(defaultSubcommand(quotas, 'list'))
    .description('list the client quotas (the default)')
    .action((flags: EntityFlags) => select((context) => list(context, entityOf(flags))));
  addEntityFlags(quotas.command('set <name=value...>'))
    .description('set quotas of a user, a client ID, both, or an IP address')
    .action((pairs: string[], flags: EntityFlags) =>
      select(async (context) => set(context, entityOf(flags), Object.fromEntries(pairs.map(limitOf)))),
    );
  addIfExistsFlag(addEntityFlags(quotas.command('remove <name...>')))
    .description('remove quotas')
    .action((names: string[], flags: EntityFlags & RemovalFlags) => select((context) => remove(context, names, flags)));
  addExamples(
    quotas,
    [
      ['ottla quotas set producer_byte_rate=1048576 --principal bob', ''],
      [`ottla quotas set consumer_byte_rate=1048576 --client-id '${DEFAULT_ENTITY}'`, ''],
      ['ottla quotas remove producer_byte_rate --principal bob', ''],
    ],
    `Quotas: ${Object.keys(userAndClientQuotaConfigs).join(', ')}.\nWith --ip: ${Object.keys(ipConfigs).join(', ')}.\n` +
      `The name '${DEFAULT_ENTITY}' stands for each user, client ID or address that has no quota of its own.`,
  );
}

function addEntityFlags(command: Command): Command {
  return command
    .option('--principal <name>', 'a user, such as bob or User:bob', entityName)
    .option('--client-id <id>', 'a client ID', entityName)
    .option('--ip <address>', 'an IP address', entityName);
}

function entityName(text: string, earlier: string | undefined): string {
  if (earlier !== undefined) throw new InvalidArgumentError('Give this flag only once.');
  if (text === '') throw new InvalidArgumentError('It must not be empty.');
  return text;
}

/** Unlike an ACL, a quota names a user without the principal's type. */
function entityOf({ principal, clientId, ip }: EntityFlags): QuotaEntity {
  return given({ user: principal?.replace(/^User:/, ''), clientId, ip });
}

function limitOf(pair: string): [string, number] {
  const [, name, value] = /^([^=]+)=(-?\d+(?:\.\d+)?(?:e\d+)?)$/i.exec(pair) ?? [];
  if (name !== undefined) return [name, Number(value)];
  throw invalid(`${quoted(pair)} must be a name and a number without a unit, such as producer_byte_rate=1048576.`);
}

async function list({ kafka, output }: Context, filter: QuotaEntity): Promise<void> {
  const all = await kafka('listQuotas', {});
  const found = all.filter((each) => FIELDS.every((field) => each[field] === (filter[field] ?? each[field])));
  const rows = found.flatMap((each) =>
    Object.entries(each.quotas).map((limit) => [...FIELDS.map((field) => each[field] ?? null), ...limit]),
  );
  const columns = ['USER', 'CLIENT ID', 'IP', 'QUOTA', 'VALUE'];
  await output.result(
    found,
    output.table({ columns, rows }, all.length === 0 ? 'There are no quotas.' : 'No quota matches.'),
  );
}

function titleOf(entity: QuotaEntity): string {
  const subjects = FIELDS.flatMap((field) =>
    entity[field] === undefined ? [] : `${NOUNS[field]} ${quoted(entity[field])}`,
  );
  if (subjects.length === 0) throw invalid('Add --principal, --client-id or --ip. --user is your own login.');
  return subjects.join(' with ');
}

async function set({ kafka, output }: Context, entity: QuotaEntity, quotas: QuotaChanges): Promise<void> {
  const title = titleOf(entity);
  await kafka('setQuotas', { ...entity, quotas });
  if (Object.values(entity).includes('*')) {
    output.warn(`In a quota, * is not a wildcard. Use '${DEFAULT_ENTITY}' for all that have no quota of their own.`);
  }
  await output.done({ ...entity, quotas }, `Set ${Object.keys(quotas).join(', ')} for ${title}.`);
}

async function remove(
  { kafka, output }: Context,
  names: readonly string[],
  flags: EntityFlags & RemovalFlags,
): Promise<void> {
  const entity = entityOf(flags);
  const title = titleOf(entity);
  const removalOf = (keys: readonly string[]): QuotaChanges => Object.fromEntries(keys.map((key) => [key, null]));
  const all = await kafka('listQuotas', {}).catch(nullIfDenied);
  await kafka('setQuotas', { ...entity, quotas: removalOf(names) });
  const own = all?.filter((each) => FIELDS.every((field) => each[field] === entity[field]));
  const before = own?.flatMap(({ quotas }) => Object.keys(quotas)) ?? null;
  const { removed, sentence } = removedNames({ ...flags, names, before, title, preposition: 'for' });
  await output.done({ ...entity, quotas: removalOf(removed) }, sentence);
}
