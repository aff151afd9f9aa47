/** `ottla schemas export` */

import { counted } from '../../../base/phrases.ts';
import { flagWith, ottla, wording } from '../../../base/suggestion.ts';
import { RegistryExporter } from '../../../toolkit/client/schemas/export-registry.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { readExport } from '../../../toolkit/schema-registry/read-export.ts';
import { NoMd5Error } from '../../../toolkit/schema-registry/registry-error.ts';
import type { Context } from '../context.ts';
import { writeOutputFile } from '../output/output-file.ts';

/** The file is opened only after the whole registry has been read, so a failed call leaves an earlier export intact. */
export async function exportSchemas({ session, output }: Context, path = '-', isPartial = false): Promise<void> {
  const onProgress = (line: string): void => output.progress(line);
  const { exported, warnings } = await new RegistryExporter(session, { isPartial, onProgress }).run();
  output.clearProgress();
  try {
    readExport(exported);
  } catch (error) {
    if (!(error instanceof TestkitError || error instanceof NoMd5Error)) throw error;
    const verdict =
      error instanceof NoMd5Error
        ? 'The export was not checked.'
        : 'Ottla cannot start from this export until you correct it.';
    warnings.push(`${verdict} ${error.message}`);
  }
  for (const warning of warnings) output.warn(warning);
  const text = JSON.stringify(exported, null, 2);
  if (path === '-') return output.jsonLines(output.isJson ? [JSON.stringify(exported)] : text.split('\n'));
  writeOutputFile({ path, text: `${text}\n` });
  const result = { path, versions: exported.versions.length, ...(warnings.length > 0 && { warnings }) };
  const subjects = counted(new Set(exported.versions.map(({ subject }) => subject)).size, 'subject');
  const summary = `Exported ${counted(result.versions, 'version')} of the ${subjects} that you can read.`;
  await output.done(
    result,
    wording`${summary} Start from the file with "${ottla(...flagWith('--schema-export', path))}".`,
  );
}
