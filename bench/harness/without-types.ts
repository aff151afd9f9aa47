// Node.js takes time and memory to load its type stripper, so a measured process gets JavaScript.
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { transformSync } from 'rolldown/utils';
import { repositoryPath } from '../../test/support/processes.ts';

const FOLDER = join(repositoryPath, 'dist/without-types');

/** Returns the URL of a copy of a file in bench/. The files that it imports need copies too. */
export function withoutTypes(path: string): URL {
  const source = join(repositoryPath, 'bench', path);
  const target = join(FOLDER, path.replace(/ts$/, 'js'));
  mkdirSync(dirname(target), { recursive: true });
  const { code } = transformSync(source, readFileSync(source, 'utf8'), {
    typescript: { rewriteImportExtensions: true },
  });
  // Another benchmark may be reading the copy.
  writeFileSync(`${target}.${process.pid}`, code);
  renameSync(`${target}.${process.pid}`, target);
  return pathToFileURL(target);
}
