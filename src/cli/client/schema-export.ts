/** `ottla schemas export` */
import { writeFileSync } from 'node:fs';
import { errorMessage } from '../../base/error-text.ts';
import { exportRegistry } from '../../toolkit/client/schemas/export-registry.ts';
import { RegistryApi } from '../../toolkit/client/schemas/registry-api.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { readExport } from '../../toolkit/schema-registry/read-export.ts';
import type { Context } from './context.ts';

/** The file is opened only after the whole registry has been read, so a failed call leaves an earlier export intact. */
export async function exportSchemas({ session, output }: Context, path = '-'): Promise<void> {
  const exported = await exportRegistry(new RegistryApi(session), (message) => output.warn(message));
  try {
    readExport(exported);
  } catch (error) {
    if (!(error instanceof TestkitError)) throw error;
    output.warn(`Ottla cannot start from this export until you correct it. ${error.message}`);
  }
  const text = JSON.stringify(exported, null, 2);
  if (path === '-') return output.jsonLines(output.isJson ? [JSON.stringify(exported)] : text.split('\n'));
  try {
    writeFileSync(path, `${text}\n`);
  } catch (cause) {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `Cannot write ${path}: ${errorMessage(cause)}.`, { cause });
  }
  const result = { path, versions: exported.versions.length };
  await output.done(result, `Exported the registry. Start from it with "ottla --schema-export ${path}".`);
}
