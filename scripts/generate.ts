// npm run generate -- [part of a path…]
// Writes the generated files of the language packages and docs/reference/operations-reference.md, or those whose path contains an argument.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import './generate-operations.ts';

// A static import would read the source before generate-operations.ts has written its part.
const { generatedFiles } = await import('./generate-packages/files.ts');

process.chdir(dirname(import.meta.dirname));
const parts = process.argv.slice(2);
for (const [path, text] of Object.entries(generatedFiles())) {
  if (parts.length > 0 && !parts.some((part) => path.includes(part))) continue;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
