import { readdirSync, readFileSync } from 'node:fs';
import type { Files } from './model.ts';

/** Returns the texts of the files below `folder` whose paths match. Those in `generated` replace the stored ones. */
export function sourcesIn(folder: string, file: RegExp, generated: Files): string[] {
  const stored = readdirSync(folder, { recursive: true }).map((name) => `${folder}/${name}`.replaceAll('\\', '/'));
  return [...new Set([...stored, ...Object.keys(generated)])]
    .filter((path) => path.startsWith(folder) && file.test(path))
    .map((path) => generated[path] ?? readFileSync(path, 'utf8'));
}
