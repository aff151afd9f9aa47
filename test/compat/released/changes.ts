/** Finds what a released test file has that its later versions lack. A file is given as its text, followed by those of its helpers. */

/** Splits code before each test and top-level statement. */
const blocksOf = (text: string): string[] => text.split(/^(?=[a-z]| +(?:it|test|describe)[.(])/m);

/** Imports, types, comment lines, titles, a test's own error messages, layout and the depth of a relative path do not count. */
const codeOf = (block: string): string =>
  block
    .replace(/^import [^;]*;|^ *(\/\/|\/?\*).*|^\}\);$|\.\.\//gm, '')
    .replace(/(^ *(?:it|test|describe)\(|\)\(\s*)(['"`]).*?\2,/, '$1')
    .replace(/^(export )?(interface|type) .*/s, '')
    .replace(/throw new Error\((['"`]).*\1\);$/gm, 'throw;')
    .replace(/,?\n\s*(?=\))|(?<=\()\n\s*/g, '')
    .replace(/\s+/g, ' ')
    .trim();

export const codeIn = (texts: readonly string[]): Set<string> => new Set(['', ...texts.flatMap(blocksOf).map(codeOf)]);

/** Matches a test that no other statement follows at its depth. */
const SINGLE_TEST = /^( *)(?:it|test)(?=[.(])(?!.*\n\1\w)/s;

/**
 * Returns null if a later file has all of this file's code. Otherwise it returns the text to run. If the closest later file lacks only
 * some tests, those are marked with `.only`.
 */
export function textToRun(texts: readonly string[], laterFiles: readonly Set<string>[]): string | null {
  const code = [...codeIn(texts)];
  const [missing = code] = laterFiles
    .map((later) => code.filter((block) => !later.has(block)))
    .sort((a, b) => a.length - b.length);
  if (missing.length === 0) return null;
  const blocks = blocksOf(texts[0]!);
  const tests = blocks.filter((block) => SINGLE_TEST.test(block)).map(codeOf);
  if (!missing.every((block) => tests.includes(block))) return texts[0]!;
  return blocks
    .map((block) => (missing.includes(codeOf(block)) ? block.replace(SINGLE_TEST, '$&.only') : block))
    .join('');
}
