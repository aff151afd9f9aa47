/** Predicts whether the registry would accept the files of a folder. */
import { ExportedNames, type SchemaExport } from '../../toolkit/control-api/seeds/load-export.ts';
import { linkSchemas, type StartupSchema } from '../../toolkit/control-api/seeds/schema-links.ts';
import { parseSchema } from '../../toolkit/schema-formats/parse-schema.ts';
import { type ParsedSchema, SchemaError } from '../../toolkit/schema-formats/parsed-schema.ts';

/** A file that depends on the registry's content counts as valid. */
export function wouldLoad(schemas: readonly StartupSchema[], schemaExport?: SchemaExport): boolean {
  const exported = schemaExport && new ExportedNames(schemaExport);
  const parsed = new Map<StartupSchema, ParsedSchema>();
  return linkSchemas(schemas).every(({ given, links, ambiguity }) => {
    if (given.problem ?? ambiguity) return false;
    if ([...links.values()].some((used) => !parsed.has(used))) return true;
    const references = Array.from(links, ([name, used]) => ({ name, schema: parsed.get(used)! }));
    try {
      parsed.set(given, parseSchema(given.type, { text: given.schema, references }));
      return true;
    } catch (error) {
      if (!(error instanceof SchemaError)) throw error;
      return given.folder === undefined || given.mayBeData || Boolean(exported?.referencesOf(given, links).length);
    }
  });
}
