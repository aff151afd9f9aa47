// Rewrites the README, the manual and the examples for the published packages.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { EDIT_SETS, type Publication } from './published-steps.ts';

/** The text of each file, by its path in the repository. */
export type Texts = ReadonlyMap<string, string>;

/** Skips the contributors' pages, and what an example installs or builds. */
function sourcesIn(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (/^(\..*|internals|node_modules|package-lock\.json|target|build)$/.test(entry.name)) return [];
    if (entry.isDirectory()) return sourcesIn(root, path);
    return /\.(md|json|txt|xml|kts|mod|go)$/.test(path) ? [path] : [];
  });
}

/** Reads the files that tell users how to install Ottla. */
export function readManual(root: string): Texts {
  const paths = ['README.md', ...sourcesIn(root, 'docs'), ...sourcesIn(root, 'examples')];
  return new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]));
}

/** Returns the files that change. Throws if a passage is missing, because its reworded form would otherwise stay. */
export function publishedManual(texts: Texts, publication: Publication & { readonly hasMaven: boolean }): Texts {
  if (new URL(publication.repository).hostname !== 'github.com') {
    throw new Error('--repository must be on github.com, where the release workflow puts the archives and the image.');
  }
  const edits = EDIT_SETS.filter(({ isMaven }) => publication.hasMaven || !isMaven)
    .filter(({ page }) => texts.get(page)?.includes('published yet'))
    .flatMap(({ sources }) => sources.flatMap((editsOf) => editsOf(publication)));

  const result = new Map(texts);
  for (const [paths, passage, replacement] of edits) {
    const found = [...result].filter(([path, text]) => path.startsWith(paths) && text.replace(passage, '') !== text);
    if (found.length === 0) {
      throw new Error(
        `Nothing was changed, because ${paths || 'the manual'} no longer has this passage:\n${passage}\nUpdate scripts/release/published-steps.ts.`,
      );
    }
    for (const [path, text] of found) result.set(path, text.replaceAll(passage, replacement));
  }
  return new Map([...result].filter(([path, text]) => text !== texts.get(path)));
}
