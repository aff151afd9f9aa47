// Turns a Markdown page into the steps that a reader would take. A code block that cannot be turned into a step is an error.

import { readdirSync, readFileSync } from 'node:fs';

export type Step =
  /** One line of an `sh` block, with its continuation lines. */
  | { readonly kind: 'command'; readonly text: string }
  /** A `js` block without a file name, which must be a complete ES module. */
  | { readonly kind: 'program'; readonly text: string }
  /** A `properties`, `json` or `js` block, after a sentence that ends with "as `name`:". */
  | { readonly kind: 'file'; readonly name: string; readonly text: string }
  /** The prose mentions Ctrl-C. */
  | { readonly kind: 'interrupt' };

const FENCED_BLOCK = /^```(.*)\n([\s\S]*?)^```$/gm;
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
    const name = /\bas\s`([\w.-]+)`:\s*$/.exec(readProse(block.index))?.[1];
    position = block.index + whole.length;
    if (language === 'sh') {
      const commands = text.split(/(?<!\\)\n/).filter((line) => line.trim() !== '');
      steps.push(...commands.map((command) => ({ kind: 'command', text: command }) as const));
    } else if (language === 'js' && name === undefined) steps.push({ kind: 'program', text });
    else if (['properties', 'json', 'js'].includes(language!) && name !== undefined)
      steps.push({ kind: 'file', name, text });
    else throw new Error(`Cannot run the "${language}" code block that begins with "${text.split('\n')[0]}".`);
  }
  readProse(markdown.length);
  return steps;
}

const DOCS = new URL('../../docs/', import.meta.url);

/** The text of each page that must begin with a task and an example, by its path in docs/. */
export function guidePages(): Map<string, string> {
  const paths = ['guides', 'testing'].flatMap((folder) =>
    readdirSync(new URL(folder, DOCS)).map((name) => `${folder}/${name}`),
  );
  return new Map(
    paths.filter((path) => path.endsWith('.md')).map((path) => [path, readFileSync(new URL(path, DOCS), 'utf8')]),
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
