// The command line of `npm run use-published`.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifest, root } from './packaging/checkout.ts';
import { describePublication, PUBLICATION_FLAGS, parseOptions } from './release/options.ts';
import { publishedManual, readManual } from './release/published-manual.ts';

const USAGE = `Usage: npm run use-published -- --repository https://github.com/OWNER/NAME [options]

Rewrites the README, the manual and the examples, so that they install the published packages. It uploads nothing.

  --group GROUP    The Maven group (default: io.github.OWNER)
  --without-maven  Keeps Java's steps, which build from a clone. A later run without this flag rewrites them.`;

function main(args: string[]): void {
  const options = parseOptions(args, {}, { flags: PUBLICATION_FLAGS, usage: USAGE });
  const changed = publishedManual(readManual(root), { ...options, version: manifest.version });
  if (changed.size === 0) {
    throw new Error('The files already name published packages. To change the names, undo that change with git first.');
  }
  for (const [path, text] of changed) writeFileSync(join(root, path), text);
  console.log(`Rewrote ${changed.size} files for ${describePublication(options)}.`);
  console.log('Review them with "git diff", and commit them just before the release.');
}

try {
  if (process.argv.includes('--help')) console.log(USAGE);
  else main(process.argv.slice(2));
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
