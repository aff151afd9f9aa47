/** `ottla schemas`. Except for `serve`, it uses only the REST API, so it also works against another registry, without a broker. */

import { type Command, InvalidArgumentError } from 'commander';
import { COMPATIBILITY_LEVELS } from '../../../base/compatibility-levels.ts';
import { quoted } from '../../../base/phrases.ts';
import { RegistryApi } from '../../../toolkit/client/schemas/registry-api.ts';
import { levelOf } from '../../../toolkit/client/schemas/subjects.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { CompatibilityLevel, DeleteSubjectOptions } from '../../../toolkit/public/schemas.ts';
import { addExamples, addRegistryFlag, defaultSubcommand, type Select } from '../client-command.ts';
import type { Context } from '../context.ts';
import { INCOMPATIBLE_EXIT_CODE } from '../exit-codes.ts';
import { given, INT32_MAX, oneOf, wholeNumber } from '../flags/flag-values.ts';
import { addSchemaInput, check, register, type SchemaFlags, warnOfUnknownSubject } from './schema-changes.ts';
import { exportSchemas } from './schema-export.ts';
import { schemaDescription } from './schema-output.ts';
import { defineServe } from './schemas-serve.ts';

/** Stands for the registry's own level. */
const DEFAULT_LEVEL = 'DEFAULT';
type Level = CompatibilityLevel | typeof DEFAULT_LEVEL;

export function defineSchemas(schemas: Command, select: Select): void {
  addRegistryFlag(schemas);

  defaultSubcommand(schemas, 'list')
    .description('list the subjects with their latest versions (the default)')
    .action(() => select(list));

  schemas
    .command('get <subject>')
    .description('print a schema; a terminal also gets its versions, references and level')
    .argument('[version]', 'a number, or latest (the default)', versionOf)
    .action((subject: string, version: number | null | undefined) =>
      select(async ({ kafka, output }) => {
        const details = await kafka('describeSchema', { subject, ...given({ version: version ?? undefined }) });
        await output.result(details, output.isTerminal ? schemaDescription(details) : [details.schema.trimEnd()]);
      }),
    );

  schemas
    .command('example <subject>')
    .description('print a value that fits the latest version, as JSON')
    .argument('[message]', 'the Protobuf message (default: the first)')
    .action((subject: string, message: string | undefined) =>
      select(async ({ kafka, output }) => {
        const example = await kafka('schemaExample', { subject, ...given({ message }) });
        if (example.text === null) throw new TestkitError('OTTLA_NOT_FOUND', example.problem!);
        await output.result(example, example.text.split('\n'));
      }),
    );

  addSchemaInput(schemas.command('register'))
    .description("add a schema as the subject's next version, and print its ID")
    .action((subject: string, path: string, flags: SchemaFlags) =>
      select((context) => register(context, { subject, path, flags })),
    );

  addSchemaInput(schemas.command('check'))
    .description('check that a schema is compatible with the subject, without registering it')
    .option('--require-subject', 'exit with 3 if there is no such subject, instead of warning')
    .action((subject: string, path: string, flags: SchemaFlags) =>
      select((context) => check(context, { subject, path, flags })),
    );

  schemas
    .command('delete <subject>')
    .description('hide a subject or one version; their records can still be decoded')
    .argument('[version]', 'only this version', wholeNumber(1, INT32_MAX))
    .option('--permanent', 'also remove the schemas, so that their IDs no longer resolve')
    .option('--if-exists', 'succeed if there is no such subject or version')
    .action((subject: string, version: number | undefined, { permanent, ifExists = false }) =>
      select((context) => remove(context, { subject, ...given({ version, permanent }) }, ifExists)),
    );

  schemas
    .command('compatibility <subject>')
    .description("print or set a subject's compatibility level")
    .argument('[level]', `${COMPATIBILITY_LEVELS.join(', ')}, or ${DEFAULT_LEVEL} for the registry's level`, (text) =>
      oneOf([...COMPATIBILITY_LEVELS, DEFAULT_LEVEL])(text.toUpperCase().replaceAll('-', '_')),
    )
    .action((subject: string, level: Level | undefined) => select((context) => compatibility(context, subject, level)));

  schemas
    .command('export')
    .description('write all subjects, IDs and settings to a file for "ottla --schema-export"')
    .argument('[file]', 'the default is standard output')
    .option('--partial', 'leave out what the registry refuses, with a warning, instead of failing')
    .action((path: string | undefined, { partial }: { partial?: boolean }) =>
      select((context) => exportSchemas(context, path, partial)),
    );

  defineServe(schemas.command('serve'), select);

  addExamples(
    schemas,
    [
      ['ottla schemas register orders-value order.avsc', ''],
      ['ottla schemas register orders-value order.proto --reference money.proto=money', ''],
      ['ottla schemas get orders-value 1', ''],
      ['ottla schemas check orders-value order.avsc --registry https://registry.example.com', ''],
      ['ottla schemas compatibility orders-value FULL', ''],
      ['ottla schemas export staging.json --registry https://registry.example.com', ''],
      ['ottla schemas serve --bootstrap kafka:9092 --registry-port 8081', ''],
    ],
    `"check" and "register" exit with ${INCOMPATIBLE_EXIT_CODE} if the schema is incompatible.`,
  );
}

function versionOf(text: string): number | null {
  if (text === 'latest') return null;
  if (/^\d+$/.test(text)) return wholeNumber(1, INT32_MAX)(text);
  throw new InvalidArgumentError('It must be the number of a version, or latest.');
}

async function list({ kafka, output }: Context): Promise<void> {
  const subjects = await kafka('listSchemas', {});
  const rows = subjects.map(({ subject, version, id, type }) => [subject, version, id, type]);
  const columns = ['SUBJECT', 'VERSION', 'ID', 'TYPE'];
  await output.result(subjects, output.table({ columns, rows }, 'There are no schemas.'));
}

async function remove(
  { kafka, output }: Context,
  input: DeleteSubjectOptions & { subject: string },
  ifExists: boolean,
): Promise<void> {
  const { subject, version } = input;
  const what = `${version === undefined ? '' : `version ${version} of `}subject ${quoted(subject)}`;
  try {
    await kafka('deleteSubject', input);
  } catch (error) {
    if (!ifExists || !(error instanceof TestkitError) || error.code !== 'OTTLA_NOT_FOUND') throw error;
    return output.done({ subject, version, deleted: false }, `There is no ${what}.`);
  }
  await output.done({ subject, version, deleted: true }, `Deleted ${what}${input.permanent ? ' permanently' : ''}.`);
}

async function compatibility(context: Context, subject: string, typed: Level | undefined): Promise<void> {
  const { kafka, session, output } = context;
  if (typed === undefined) {
    const level = await levelOf(new RegistryApi(session), subject);
    return output.result({ subject, level }, [level]);
  }
  const level = typed === DEFAULT_LEVEL ? null : typed;
  await kafka('setCompatibility', { subject, level });
  await warnOfUnknownSubject(context, subject, 'The level will apply if that subject is created.');
  const name = level === null ? "the registry's compatibility level" : `the compatibility level ${level}`;
  await output.done({ subject, level }, `Subject ${quoted(subject)} now has ${name}.`);
}
