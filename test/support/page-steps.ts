// Turns a Markdown page into the steps that a reader would take. A code block that cannot be turned into a step is an error.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export type Step =
  /** One line of an `sh` block, with its continuation lines, or a `$` line of a `console` block, with the output below it. */
  | { readonly kind: 'command'; readonly text: string; readonly shown?: Shown }
  /** A `js` block without a file name, which must be a complete ES module. */
  | { readonly kind: 'program'; readonly text: string }
  /** A `properties`, `json`, `yaml`, `js`, `python` or `java` block, after a sentence that ends with "as `name`:". */
  | { readonly kind: 'file'; readonly name: string; readonly text: string }
  /** The prose mentions Ctrl-C. */
  | { readonly kind: 'interrupt' };

export interface Shown {
  readonly output: string;
  /** The line before the block has the word "vary", so numbers may differ, and a timeline may have more lines. */
  readonly varies: boolean;
}

const FENCED_BLOCK = /^```(.*)\n([\s\S]*?)^```$/gm;
const FILE_NAME = /\bas\s`([\w.-]+)`:\s*$/;
/** An indented block, a fence of tildes, a fence in a list or a quote, an unclosed fence, or HTML. */
const OTHER_CODE = /\n\n( {4}|\t).*|^[ >]*(```|~~~).*|<pre\b.*/m;

export function stepsOf(markdown: string): Step[] {
  const steps: Step[] = [];
  let position = 0;
  const readProse = (end: number): string => {
    const prose = markdown.slice(position, end);
    const other = OTHER_CODE.exec(prose);
    if (other !== null) throw new Error(`Cannot run the code block at "${other[0].trim()}": use an unindented fence.`);
    if (prose.includes('Ctrl-C')) steps.push({ kind: 'interrupt' });
    return prose;
  };
  for (const block of markdown.matchAll(FENCED_BLOCK)) {
    const [whole, language, text = ''] = block;
    const prose = readProse(block.index);
    const name = FILE_NAME.exec(prose)?.[1];
    position = block.index + whole.length;
    if (language === 'sh') {
      const commands = text.split(/(?<!\\)\n/).filter((line) => line.trim() !== '');
      steps.push(...commands.map((command) => ({ kind: 'command', text: command }) as const));
    } else if (language === 'console' && text.startsWith('$ ')) {
      const varies = /\bvary\b.*\s*$/.test(prose);
      for (const [, command, output] of text.matchAll(/^\$ (.*)\n((?:(?!\$ ).*\n)*)/gm))
        steps.push({ kind: 'command', text: command!, shown: { output: output!, varies } });
    } else if (language === 'js' && name === undefined) steps.push({ kind: 'program', text });
    else if (['properties', 'json', 'yaml', 'js', 'python', 'java'].includes(language!) && name !== undefined)
      steps.push({ kind: 'file', name, text });
    else throw new Error(`Cannot run the "${language}" code block that begins with "${text.split('\n')[0]}".`);
  }
  readProse(markdown.length);
  return steps;
}

/** Whether a command printed what the page shows. `…` stands for any text, and the widths of columns do not count. */
export function isShown(printed: string, { output, varies }: Shown): boolean {
  const normalized = (text: string) => (varies ? text.replace(/\d+/g, '0') : text).replace(/\s+/g, ' ').trim();
  const parts = normalized(varies ? output.replaceAll('\n', '…') : output)
    .replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
    .split(/ ?…[ …]*/);
  return new RegExp(`^${parts.join('.*')}$`).test(normalized(printed));
}

const DOCS = join(import.meta.dirname, '../../docs');

/** The text of each page that must begin with a task and an example, by its path in docs/. */
export function guidePages(docs = DOCS): Map<string, string> {
  const paths = ['guides', 'testing'].flatMap((folder) =>
    readdirSync(join(docs, folder)).map((name) => `${folder}/${name}`),
  );
  return new Map(
    paths.filter((path) => path.endsWith('.md')).map((path) => [path, readFileSync(join(docs, path), 'utf8')]),
  );
}

/** The steps of the first section that has code. A few sentences must come before them. */
export function openingOf(markdown: string): Step[] {
  const start = markdown.search(FENCED_BLOCK);
  const words = markdown.slice(0, start).replace(/^#.*/gm, '').match(/\S+/g)?.length ?? 0;
  if (start < 0 || words === 0 || words > 100)
    throw new Error('Begin the page with a task of up to 100 words, and an example.');
  const end = markdown.indexOf('\n## ', start);
  return stepsOf(end < 0 ? markdown : markdown.slice(0, end));
}

/**
 * The steps of a page that shows output, or else only those of its opening. Fragments are left out, as are `sh` blocks that do not
 * use `npx`, which stand for the reader's own setup.
 */
export function examplesOf(markdown: string): Step[] {
  if (!markdown.includes('```console')) return openingOf(markdown);
  const runnable = markdown.replace(FENCED_BLOCK, (whole, language, text, index) => {
    if (language === 'sh') return text.includes('npx ') ? whole : '';
    return ['console', 'js'].includes(language) || FILE_NAME.test(markdown.slice(0, index)) ? whole : '';
  });
  return stepsOf(runnable.replace(/(^```.*?^```$|Stop the (?:broker|cluster) with Ctrl-C)|Ctrl-C/gms, '$1'));
}
