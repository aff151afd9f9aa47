/** Registers the schemas of the start's flags or options, and encodes the seeds that have a schema. */

import { blame } from '../../../base/blame.ts';
import type { Logger } from '../../../base/logger.ts';
import { quoted } from '../../../base/phrases.ts';
import { operand, ottlaClient, PLAIN_SHELL, render, wording } from '../../../base/suggestion.ts';
import { topicWithOffsets } from '../../client/admin/topics.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import { encodeWithSchemas, PROGRAM_WRITER } from '../../client/schemas/record-encoder.ts';
import { hasErrorCode, RegistryApi } from '../../client/schemas/registry-api.ts';
import { subjectVersion, versionNumbers } from '../../client/schemas/registry-entries.ts';
import { carriedId } from '../../client/schemas/schema-ids.ts';
import { hasSchema } from '../../client/schemas/schema-options.ts';
import { lacksReference, registerSchema } from '../../client/schemas/subject-changes.ts';
import { fieldsWithSubject } from '../../client/schemas/topic-subjects.ts';
import { TestkitError } from '../../public/errors.ts';
import type { RegisteredSchema } from '../../public/schemas.ts';
import { startupEntries } from '../reset/startup-entries.ts';
import { FolderReport } from './folder-report.ts';
import { ExportedNames, loadExport, type SchemaExport } from './load-export.ts';
import { linkSchemas, type StartupSchema } from './schema-links.ts';
import { recordName, type Seed } from './seed.ts';

export type { StartupSchema };

/**
 * What the startup loads. After `applySchemas`, the schemas have all their references and the seeds hold their final
 * bytes, so that a reset restores the same records whatever has happened to the subjects since.
 */
export interface StartupContent {
  /** It is loaded first, because its ids are fixed. */
  schemaExport?: SchemaExport | undefined;
  /** They are registered before the seeds are loaded. */
  schemas?: readonly StartupSchema[] | undefined;
  /** The registry's JSON entries of those schemas and their references, which a reset can restore with their ids. */
  schemaEntries?: readonly string[] | undefined;
  /** The initial records of some of the topics. */
  seeds?: readonly Seed[] | undefined;
}

export interface StartupPlace {
  readonly logger: Logger;
  /** Null if the data is in memory. */
  readonly dataDir: string | null;
}

/** A restart changes nothing, because the registry returns the existing version of a schema that it already has. */
export async function applySchemas(
  session: ClientSession,
  content: StartupContent,
  { logger, dataDir }: StartupPlace,
): Promise<StartupContent> {
  const earlier = new Map<StartupSchema, RegisteredSchema>();
  const ids = new Map<string, number>();
  if (content.schemaExport) await loadExport(session, content.schemaExport, logger);
  for (const { subject, id } of content.schemaExport?.latest ?? []) ids.set(subject, id);
  const exported = content.schemaExport && content.schemas?.length ? new ExportedNames(content.schemaExport) : null;

  const schemas: StartupSchema[] = [];
  const versions: RegisteredSchema[] = [];
  const all = content.schemas ?? [];
  const ordered = linkSchemas(all.filter(({ skipped }) => skipped === undefined));
  const report = new FolderReport(all, ordered);

  for (const linked of ordered) {
    if (!report.admits(linked)) continue;
    const { given, links, cycle } = linked;
    const { subject, path, source = `--schema ${subject}=${path}` } = given;
    const references = [
      ...(given.references ?? []),
      ...Array.from(links, ([name, used]) => ({ name, subject: used.subject, version: earlier.get(used)!.version })),
      ...(exported?.referencesOf(given, links) ?? []),
    ];

    const advice = cycle ?? 'To use a shared schema, give it too, or a folder that has it (--schema-dir or schemaDir).';
    const registered = await registerSchema(session, { ...given, references })
      .catch((error) => report.refuse(linked, ids.has(subject) ? error : withWaysOn(error, subject, dataDir)))
      .catch(rejectWith(`schemas/${subject}`, source, ` ${advice}`));
    if (!registered) continue;

    earlier.set(given, registered);
    versions.push(registered);
    ids.set(subject, registered.id);
    schemas.push({ ...given, references: registered.references });
    logger.info('the schema is registered', { subject, version: registered.version, id: registered.id });
  }

  report.finish(logger);
  await warnOfLaterVersions(session, versions, logger);

  const seeds: Seed[] = [];
  for (const seed of content.seeds ?? []) {
    const result = await encoded(session, seed, ids, logger).catch(
      rejectWith(`topics/${seed.topic}`, `The seed of topic ${quoted(seed.topic)}`),
    );
    seeds.push(result);
    // A subject of the data directory that has encoded a seed must return with that seed.
    for (const field of ['key', 'value'] as const) {
      const subject = `${seed.topic}-${field}`;
      if (ids.has(subject) || result.records.every((each, at) => each[field] === seed.records[at]![field])) continue;
      if ((await fieldsWithSubject(session, seed.topic)).includes(field))
        versions.push(await subjectVersion(new RegistryApi(session), subject));
    }
  }

  return { schemas, schemaEntries: await startupEntries(session, versions), seeds };
}

/** The commands that change a subject need the broker that has just failed to start. */
function withWaysOn(error: unknown, subject: string, dataDir: string | null): unknown {
  if (dataDir === null || !(error instanceof TestkitError) || !hasErrorCode(error, REGISTRY_ERRORS.incompatible))
    return error;
  const schemas = (verb: string, ...rest: string[]) => ottlaClient('schemas', verb, ...operand(subject), ...rest);
  const ways = wording`The earlier version is stored in the data directory ${dataDir}. Make the change compatible, or start without that data, with --ephemeral or another --data-dir (the options ephemeral and dataDir). To keep the data and change the schema anyway, start with the earlier schema, run "${schemas('compatibility', 'NONE')}", and restart with the new one.`;
  error.message += ` ${render(ways, PLAIN_SHELL)}`;
  return error;
}

/** A schema that was changed and then changed back does not become the latest again, which is easy to miss. */
async function warnOfLaterVersions(
  session: ClientSession,
  registered: readonly RegisteredSchema[],
  logger: Logger,
): Promise<void> {
  const api = new RegistryApi(session);
  // A startup may give several versions of a subject, of which the last is meant to be the latest.
  for (const [subject, version] of new Map(registered.map((each) => [each.subject, each.version]))) {
    const latestVersion = (await versionNumbers(api, subject)).reduce((a, b) => Math.max(a, b), version);
    if (latestVersion === version) continue;
    logger.warn(
      `the given schema is version ${version} of its subject, and version ${latestVersion} remains the latest; ` +
        'to return to the given one, delete each later version with "ottla schemas delete SUBJECT VERSION"',
      { subject, version, latestVersion },
    );
  }
}

/** A subject of this startup stands for the given schema, although a restart may find newer versions of it. */
async function encoded(
  session: ClientSession,
  given: Seed,
  ids: ReadonlyMap<string, number>,
  logger: Logger,
): Promise<Seed> {
  const { encoding, ...seed } = given;
  if (encoding === undefined) return given;
  const writer = encoding.isFromFile ? { bypass: 'To load it unencoded, give it in base64.' } : PROGRAM_WRITER;
  const nameOf = (index: number): string => recordName(seed, index);
  const results = await encodeWithSchemas(session, { ...seed, nameOf }, encoding, { ...writer, ids }).catch(
    async (error: unknown) => {
      // The application may have registered a subject since the seed was stored, which must not lock its data away.
      const isOfThisStart = hasSchema(encoding) || ids.has(`${seed.topic}-key`) || ids.has(`${seed.topic}-value`);
      if (isOfThisStart || !(error instanceof TestkitError) || !(await wasWritten(session, seed.topic))) throw error;
      logger.warn("the stored seed cannot be encoded with its topic's schema, so a reset writes it unencoded", {
        topic: seed.topic,
        error: error.message,
      });
      return seed.records;
    },
  );

  const carriesId = (['value', 'key'] as const)
    .map((field) => ({
      field,
      index: results.findIndex(
        (each, at) => each[field] === seed.records[at]![field] && carriedId(field, each) !== null,
      ),
    }))
    .find(({ index }) => index >= 0);
  return { ...seed, carriesId, records: results.map(({ keyInput, valueInput, origin, ...record }) => record) };
}

async function wasWritten(session: ClientSession, topic: string): Promise<boolean> {
  return (await topicWithOffsets(session, topic)).partitions.some(({ endOffset }) => endOffset !== 0);
}

function rejectWith(key: string, source: string, adviceOnReference = ''): (cause: unknown) => never {
  return (cause) => {
    if (!(cause instanceof TestkitError)) throw cause;
    const advice = lacksReference(cause) ? adviceOnReference : '';
    throw new TestkitError(cause.code, `${source}: ${cause.message}${advice}`, { cause: blame(cause, key) });
  };
}
