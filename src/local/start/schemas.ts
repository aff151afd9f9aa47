/** Reads the schemas of a start: its export, its folders and those that it names. */
import { blame } from '../../base/blame.ts';
import type { StartupContent, StartupSchema } from '../../toolkit/control-api/seeds/startup-schemas.ts';
import { readSchemaExport } from '../schema-export-file.ts';
import { readSchemaFile } from '../schema-file.ts';
import { readSchemaFolders } from '../schema-folder/read-folders.ts';
import { schemasOption } from '../schemas-option.ts';
import { type GivenOptions, mergedBy } from './given-options.ts';

/** Throws a TestkitError or a StartError. */
export function readSchemas(options: GivenOptions): StartupContent & { schemas: StartupSchema[] } {
  const exported = options.schemaExport === undefined ? undefined : readSchemaExport(options.schemaExport);
  const given = namedSchemas(options);
  try {
    const hasFolders = options.schemaDirs ?? options.schemaImportDirs;
    const found = hasFolders ? readSchemaFolders({ ...options, given }) : [];
    return { schemaExport: exported, schemas: [...found, ...given] };
  } catch (error) {
    throw blame(error, 'schemaDir', 'schemaDirs', 'schemaImportDirs');
  }
}

function namedSchemas({ schemas, schemaFiles = [] }: GivenOptions): StartupSchema[] {
  const flags: StartupSchema[] = schemaFiles.map((file) => ({ ...file, ...readSchemaFile(file.path) }));
  // The order decides the ids. A subject's versions from the flags take its place in the project file.
  return !schemas
    ? flags
    : mergedBy('subject', schemasOption(schemas), flags).flatMap((last) =>
        flags.includes(last) ? flags.filter(({ subject }) => subject === last.subject) : last,
      );
}
