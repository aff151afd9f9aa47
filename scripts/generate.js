// npm run generate -- [part of a path…]
// Writes the generated files of the language packages and docs/reference/operations-reference.md, or those whose path contains an argument.
// The generator is bundled from its source, so it needs no build.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { rolldown } from 'rolldown';
import './generate-operations.js';
import { isInstalled } from './is-installed.js';

const root = dirname(dirname(fileURLToPath(import.meta.url)));
const directory = join(root, 'dist/generate');
const bundle = await rolldown({
  input: join(root, 'scripts/generate-packages/files.ts'),
  platform: 'node',
  external: (id) => isInstalled(id),
  logLevel: 'warn',
});
await bundle.write({ dir: directory, format: 'esm' });
await bundle.close();
const { generatedFiles } = await import(pathToFileURL(join(directory, 'files.js')).href);

process.chdir(root);
const parts = process.argv.slice(2);
for (const [path, text] of Object.entries(generatedFiles())) {
  if (parts.length > 0 && !parts.some((part) => path.includes(part))) continue;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
