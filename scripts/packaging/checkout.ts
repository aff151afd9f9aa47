// The checkout that is being packaged.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const root: string = join(import.meta.dirname, '../..');

export const manifest: { readonly version: string; readonly [field: string]: unknown } = JSON.parse(
  readFileSync(join(root, 'package.json'), 'utf8'),
);
