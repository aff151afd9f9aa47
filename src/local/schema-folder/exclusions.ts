/** Matches the globs of `--schema-exclude`. A project file may give them, so no regular expression is built from one. */

import { relative } from 'node:path';
import { quoted } from '../../base/phrases.ts';
import { isSamePath } from '../../base/same-path.ts';
import { pathEndings, slashed } from '../../toolkit/control-api/seeds/schema-links.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';

const ALTERNATIVES_MAX = 100;

/** Returns the path within `folder`, or null if it is outside. */
export function pathIn(folder: string, path: string): string | null {
  const inner = slashed(relative(folder, path));
  return /^(\.\.(\/|$)|\w:\/)/.test(inner) ? null : inner;
}

/** Returns a test of whether a path, or a subfolder of `folder` that contains it, is excluded. */
export function excluder(folder: string, globs: readonly string[]): (path: string) => boolean {
  const prefixes = ['', ...pathEndings(folder).map((ending) => `${ending}/`)];
  const patterns = globs.flatMap(alternativesOf).flatMap((text) => {
    const glob = text.replaceAll('\\', '/').replace(/\/$/, '');
    if (!glob.includes('/')) return `**/${glob}`;
    const path = glob.replace(/^(\.\.?\/)+/, '');
    return prefixes.filter((prefix) => path.startsWith(prefix)).map((prefix) => path.slice(prefix.length));
  });
  const segments = patterns.map((pattern) => [...pattern.split('/').filter(Boolean), '**']);
  const fitsName = (glob: string, name: string): boolean => matches(glob, name, '*', (a, b) => a === '?' || a === b);
  return (path) => {
    const names = segments.length > 0 && pathIn(folder, path)?.split('/');
    return segments.some((pattern) => names && matches(pattern, names, '**', fitsName));
  };
}

/** Returns the glob that leaves out this file and no other, unless it is in none of the folders. */
export function exclusionOf(path: string, folders: readonly string[]): string | undefined {
  const folder = folders.find((each) => pathIn(each, path) !== null);
  if (folder === undefined) return undefined;
  const taken = folders.filter((each) => !isSamePath(each, folder)).flatMap(pathEndings);
  const prefix = taken.length > 0 ? `${pathEndings(folder).findLast((each) => !taken.includes(each))}/` : '';
  // A shell would interpret these characters even between double quotes.
  const glob = (prefix + pathIn(folder, path)).replace(/["$`\\!%*{\p{C}]/gu, '?');
  return glob.includes('/') ? glob : `./${glob}`;
}

function alternativesOf(glob: string): string[] {
  let texts = [''];
  for (const [index, part] of glob.split(/\{([^{}]*)\}/).entries()) {
    const choices = index % 2 === 0 ? [part] : part.split(',');
    if (texts.length * choices.length > ALTERNATIVES_MAX) {
      const message = `The exclusion ${quoted(glob)} is over the limit of ${ALTERNATIVES_MAX} alternatives. Split it.`;
      throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
    }
    texts = texts.flatMap((text) => choices.map((choice) => text + choice));
  }
  return texts.filter((text) => !/^[/\\]*$/.test(text));
}

/** `star` stands for any number of items. After a mismatch, only the last star needs to take one more. */
function matches(
  pattern: ArrayLike<string>,
  items: ArrayLike<string>,
  star: string,
  fits: (part: string, item: string) => boolean,
): boolean {
  let [at, index, afterStar, starEnd] = [0, 0, -1, 0];
  while (index < items.length || pattern[at] === star) {
    if (pattern[at] === star) [afterStar, starEnd] = [++at, index];
    else if (at < pattern.length && fits(pattern[at]!, items[index]!)) [at, index] = [at + 1, index + 1];
    else if (afterStar >= 0) [at, index] = [afterStar, ++starEnd];
    else return false;
  }
  return at === pattern.length;
}
