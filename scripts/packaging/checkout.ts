// The checkout that is being packaged.
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The compiled scripts are nested deeper than their sources. dist/ has a package.json too, but no lock file. */
function rootOf(folder: string): string {
  return existsSync(join(folder, 'package-lock.json')) ? folder : rootOf(dirname(folder));
}

export const root = rootOf(dirname(fileURLToPath(import.meta.url)));

export const manifest: { readonly version: string; readonly [field: string]: unknown } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
);
