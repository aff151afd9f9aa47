// Tests import src/, but get a copy without types, which Node.js loads itself. Vite's module runner would fetch each of the broker's
// modules from the main process for every worker, and would call a getter for every use of an imported name.
// This file is Vitest's global setup, so the copy is never stale and needs no build.
// Vite does not know which test imports which source file, so `--changed` and `vitest related` select every file after a change to src/.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { VERSION } from 'rolldown';
import { type TransformOptions, transformSync } from 'rolldown/utils';
import type { TestProject } from 'vitest/node';

const FOLDER = 'dist/stripped';

/** The part of a Vitest project's configuration that redirects its imports of src/ to the copy. */
export function strippedImports(root: string) {
  const replacement = `${root.replaceAll('\\', '/')}/${FOLDER}/$1.js`;
  // Vite turns the relative path of a dynamic import into one that begins with a slash. The console's JSX needs Vite.
  return { alias: [{ find: /^(?:(?:\.\.\/)+|\/)src\/(?!toolkit\/console\/)(.+)\.ts$/, replacement }] };
}

/** Matches the files of the copy, which Vite must leave to Node.js. */
export const STRIPPED_FILE = new RegExp(`/${FOLDER}/`);

/** Several runs of Vitest may share the copy, so none may see half a file. */
function replaceFile(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.${process.pid}`, text);
  renameSync(`${path}.${process.pid}`, path);
}

function stripIfStale(source: string, target: string): void {
  const text = readFileSync(source, 'utf8');
  const options: TransformOptions = {
    tsconfig: false,
    target: 'node26',
    sourcemap: true,
    typescript: { onlyRemoveTypeImports: true, rewriteImportExtensions: 'rewrite' },
    // The source decides by its own path whether it has worker threads, and where the console's files are.
    define: { 'import.meta.filename': JSON.stringify(source), 'import.meta.dirname': JSON.stringify(dirname(source)) },
  };
  const hash = createHash('sha1').update(VERSION).update(JSON.stringify(options)).update(text).digest('hex');
  const footer = `// ${hash}\n//# sourceMappingURL=${basename(target)}.map\n`;
  if (existsSync(target) && readFileSync(target, 'utf8').endsWith(footer)) return;
  const { code, map, errors } = transformSync(source, text, options);
  if (errors.length > 0) throw errors[0];
  replaceFile(`${target}.map`, JSON.stringify({ ...map, sources: [source], sourcesContent: undefined }));
  replaceFile(target, code + footer);
}

export function stripSource(root: string): void {
  for (const name of readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })) {
    if (name.endsWith('.ts')) stripIfStale(join(root, 'src', name), join(root, FOLDER, name.replace(/ts$/, 'js')));
  }
}

export function setup(project: TestProject): void {
  stripSource(project.config.root);
  project.onTestsRerun(() => stripSource(project.config.root));
}
