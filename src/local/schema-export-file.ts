/** Reads the file of `--schema-export` or the `schemaExport` option. */
import { resolve } from 'node:path';
import { errorMessage } from '../base/error-text.ts';
import { printable } from '../base/printable.ts';
import { runToCompletion } from '../base/steps.ts';
import { decodeTextFile } from '../base/text-file.ts';
import { isTooLarge, readLimited } from '../io/limited-read.ts';
import type { SchemaExport } from '../toolkit/control-api/seeds/load-export.ts';
import { assertJson, JsonLimitError, JsonSyntaxError } from '../toolkit/json/json-reader.ts';
import { readExport } from '../toolkit/schema-registry/read-export.ts';
import { NoMd5Error } from '../toolkit/schema-registry/registry-error.ts';
import { invalidOption } from './checked-options.ts';

const EXPORT_MIB_MAX = 64;
const JSON_LIMITS = { depthMax: 32, valuesMax: 2_000_000 } as const;

/** Throws a StartError. */
export function readSchemaExport(path: string): SchemaExport {
  try {
    const bytes = readLimited(path, EXPORT_MIB_MAX * 2 ** 20);
    const text = decodeTextFile(bytes, (line, problem) => new Error(`In line ${line}, ${problem}.`));
    runToCompletion(assertJson(Buffer.from(text), JSON_LIMITS));
    return { path, ...readExport(JSON.parse(text)) };
  } catch (error) {
    throw invalidOption(printable(`Cannot load the schema export ${path}. ${reasonOf(error, path)}`));
  }
}

function reasonOf(error: unknown, path: string): string {
  if (error instanceof NoMd5Error) return error.message;
  if (isTooLarge(error))
    return `It exceeds the limit of ${EXPORT_MIB_MAX} MiB. Remove the subjects that you do not need.`;
  if (error instanceof JsonLimitError)
    return `It has ${error.message}, which is the limit. Remove the subjects that you do not need.`;
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return `There is no file ${resolve(path)}. Write it with "ottla schemas export".`;
  if (code === 'EISDIR') return 'It is a directory. For a folder of schemas, use --schema-dir or schemaDir.';
  const reason = error instanceof JsonSyntaxError ? `It is not valid JSON: ${error.message}.` : errorMessage(error);
  return `${reason} Correct the file, or export it again.`;
}
