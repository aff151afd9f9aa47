/** `ottla schemas register` and `ottla schemas check` */
import { type Command, InvalidArgumentError } from 'commander';
import { errorMessage } from '../../../base/error-text.ts';
import { quoted } from '../../../base/phrases.ts';
import { printable } from '../../../base/printable.ts';
import { parseSchemaFile, readSchemaFile, SCHEMA_FILE_BYTES_MAX } from '../../../local/schema-file.ts';
import { withLocalSelfReferences } from '../../../local/schema-folder/self-references.ts';
import { RegistryApi, type RegistrySession } from '../../../toolkit/client/schemas/registry-api.ts';
import { requireSubject } from '../../../toolkit/client/schemas/registry-entries.ts';
import {
  checkSchema,
  findSchema,
  lacksReference,
  registerSchema,
} from '../../../toolkit/client/schemas/subject-changes.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { RegisteredSchema, SchemaCheck, SchemaReference, SchemaType } from '../../../toolkit/public/schemas.ts';
import type { Context } from '../context.ts';
import { IncompatibleSchemaError } from '../exit-codes.ts';
import { given, INT32_MAX, oneOf, wholeNumber } from '../flags/flag-values.ts';
import { readInput } from '../input/standard-input.ts';
import { type ImportResolver, referencesOf, type SubjectSchema } from './schema-imports.ts';
import { scratchRegistry } from './scratch-registry.ts';

export interface SchemaFlags {
  type?: SchemaType;
  reference?: SchemaReference[];
  normalize?: boolean;
  schemaDir?: string;
  requireSubject?: boolean;
}

interface SchemaInput {
  readonly subject: string;
  readonly path: string;
  readonly flags: SchemaFlags;
}

const LATEST = -1;

export function addSchemaInput(command: Command): Command {
  return command
    .argument('<subject>', 'such as orders-value, for the values of the topic orders')
    .argument('<file>', 'an .avsc, .proto or .json file, or - for standard input')
    .option('--type <type>', "avro, protobuf or json (default: from the file's extension)", (text) =>
      oneOf(['avro', 'protobuf', 'json'])(text.toLowerCase()).toUpperCase(),
    )
    .option(
      '--reference <name=subject[:version]>',
      'where to find an Avro type, an import or a $ref (default version: the latest); repeatable',
      collectReference,
    )
    .option('--schema-dir <dir>', 'the folder in which to find imports (default: near the file)')
    .option('--normalize', 'ignore the order of properties, imports and options');
}

function collectReference(text: string, references: readonly SchemaReference[] = []): SchemaReference[] {
  const [, name, subject, version = 'latest'] = /^([^=]+)=(.+?)(?::(\d+|latest))?$/.exec(text) ?? [];
  if (name === undefined || subject === undefined) {
    throw new InvalidArgumentError('It must be of the form name=subject[:version], such as shop.Money=money:1.');
  }
  return [
    ...references,
    { name, subject, version: version === 'latest' ? LATEST : wholeNumber(1, INT32_MAX)(version) },
  ];
}

export async function register(context: Context, input: SchemaInput): Promise<void> {
  const { session, output } = context;
  const schema = await schemaOf(context, input, (imported, path) => registerFile(session, imported, path));
  const registered = await registerFile(session, schema, input.path);
  const { subject, version, id } = registered;
  const sentence = `The schema is version ${version} of subject ${quoted(subject)}, and has the ID ${id}.`;
  await output.result(registered, [output.isTerminal ? sentence : String(id)]);
}

export async function check(context: Context, input: SchemaInput): Promise<void> {
  const { output } = context;
  const verdict = await verdictOf(context, input);
  if (input.flags.requireSubject === true) await requireSubject(new RegistryApi(context.session), input.subject);
  else if (verdict.compatible) {
    const consequence = 'A new subject accepts any valid schema. To fail instead, add --require-subject.';
    await warnOfUnknownSubject(context, input.subject, consequence);
  }
  const [name, subject] = [nameOf(input), `subject ${quoted(input.subject)}`];
  if (verdict.compatible) for (const warning of verdict.messages) output.warn(printable(`${name}: ${warning}`));
  if (verdict.compatible) return output.done(verdict, `${name} is compatible with ${subject}.`);
  // The reasons may come from another registry, and end up in a log.
  await output.result(verdict, verdict.messages.map(printable));
  throw new IncompatibleSchemaError('OTTLA_INVALID_ARGUMENT', `${name} is not compatible with ${subject}.`);
}

async function registerFile(session: RegistrySession, schema: SubjectSchema, path: string): Promise<RegisteredSchema> {
  return registerSchema(session, schema).catch(async (error: unknown) => {
    // An invalid and an incompatible schema fail with the same code, and only a check tells them apart.
    const verdict = isInvalid(error) ? await checkSchema(session, schema).catch(() => null) : null;
    if (verdict?.compatible !== false) return rejectFile({ path }, error);
    throw new IncompatibleSchemaError('OTTLA_INVALID_ARGUMENT', `${nameOf({ path })}: ${errorMessage(error)}`);
  });
}

/** A registry can refer only to what it has stored, and a check must not write. New imports therefore go to a copy. */
async function verdictOf(context: Context, input: SchemaInput): Promise<SchemaCheck> {
  const { kafka, session, output } = context;
  const imports: SubjectSchema[] = [];
  let unregistered: string | undefined;
  const schema = await schemaOf(context, input, async (imported, path) => {
    imports.push(imported);
    const found = unregistered
      ? null
      : await findSchema(session, imported).catch((error) => rejectFile({ path }, error));
    if (found === null) unregistered ??= path;
    return found ?? { subject: imported.subject, version: LATEST };
  });
  if (unregistered === undefined) return kafka('checkSchema', schema).catch((error) => rejectFile(input, error));
  output.warn(printable(`The import ${unregistered} is new or changed, so Ottla checks a local copy of the subjects.`));
  const copy = await scratchRegistry(session, [...imports, schema]);
  try {
    const linked = await schemaOf(context, input, (imported, path) => registerFile(copy, imported, path));
    return await checkSchema(copy, linked).catch((error) => rejectFile(input, error));
  } catch (error) {
    if (error instanceof IncompatibleSchemaError) return { compatible: false, messages: [error.message] };
    throw error;
  }
}

/** The command has already done its work, so a failure of the lookup is not a failure of the command. */
export async function warnOfUnknownSubject(
  { session, output }: Context,
  subject: string,
  consequence: string,
): Promise<void> {
  try {
    await requireSubject(new RegistryApi(session), subject);
  } catch (error) {
    if (!(error instanceof TestkitError)) throw error;
    if (error.code === 'OTTLA_NOT_FOUND') output.warn(`${error.message} ${consequence}`);
  }
}

async function schemaOf(context: Context, input: SchemaInput, resolve: ImportResolver): Promise<SubjectSchema> {
  const { subject, path, flags } = input;
  const { type, reference: references, normalize, schemaDir: folder } = flags;
  if (path === '-' && type === undefined) {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', 'Standard input needs --type avro, protobuf or json.');
  }
  const file =
    path === '-'
      ? parseSchemaFile(nameOf(input), await readInput(context.input(), SCHEMA_FILE_BYTES_MAX), type)
      : readSchemaFile(path, type);
  const schema = { subject, ...file, ...given({ references, normalize }) };
  // A reference may bring more names than its own, so those of the flags count as complete.
  if (path === '-' || (references !== undefined && folder === undefined)) return schema;
  const onDisk = { ...schema, path, ...given({ folder }) };
  const located = references === undefined ? withLocalSelfReferences(onDisk) : onDisk;
  return { ...schema, schema: located.schema, references: await referencesOf(context.session, located, resolve) };
}

function nameOf({ path }: Pick<SchemaInput, 'path'>): string {
  return path === '-' ? 'The input' : path;
}

function isInvalid(error: unknown): error is TestkitError {
  return error instanceof TestkitError && error.code === 'OTTLA_INVALID_ARGUMENT';
}

function rejectFile(input: Pick<SchemaInput, 'path'>, cause: unknown): never {
  if (!isInvalid(cause)) throw cause;
  const advice = lacksReference(cause)
    ? ' To use another file or subject, add --schema-dir DIR or --reference NAME=SUBJECT.'
    : '';
  throw new TestkitError(cause.code, `${nameOf(input)}: ${cause.message}${advice}`, { cause });
}
