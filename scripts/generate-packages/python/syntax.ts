/** Writes Python source. */
import { MARK, snakeCase, wrap } from '../text.ts';

const KEYWORDS =
  /^(and|as|assert|async|await|break|class|continue|def|del|elif|else|except|finally|for|from|global|if|import|in|is|lambda|nonlocal|not|or|pass|raise|return|self|try|while|with|yield)$/;

export function identifier(name: string): string {
  return snakeCase(name).replace(KEYWORDS, '$&_');
}

/** Puts the items on one line if they fit, and otherwise each on its own. */
export function bracketed(indent: string, open: string, items: readonly string[], close: string): string {
  const line = indent + open + items.join(', ') + close;
  if (line.length <= 120) return line;
  return [open, ...items.map((item) => `    ${item},`), close].map((each) => indent + each).join('\n');
}

/** Rewrites the JSON terms of a description as Python's. */
export function inPythonTerms(description: string): string {
  return description
    .replace(/\bnull\b/gi, 'None')
    .replace(/(?<![\w.])[a-z]+([A-Z][a-z]+)+\b/g, (name) => identifier(name));
}

export function docstring(text: string, indent: string, args: readonly string[] = []): string[] {
  if (text === '') return [];
  const escaped = (part: string): string => part.replaceAll('\\', '\\\\').replace(/"(?=""|$)/g, '\\"');
  const lines = `"""${escaped(text)}`.split('\n').flatMap((paragraph) => ['', ...wrap(paragraph, indent)]);
  if (args.length > 0) lines.push('', `${indent}Args:`);
  for (const each of args)
    lines.push(...wrap(escaped(each), `${indent}        `).map((line, index) => (index ? line : line.slice(4))));
  const body = lines.slice(1).join('\n');
  return [lines.length === 2 && body.length <= 117 ? `${body}"""` : `${body}\n${indent}"""`];
}

/** Returns a module that imports only the names which its code uses. */
export function pythonModule(summary: string, imports: readonly string[], body: string): string {
  const code = body.replace(/""".*?"""/gs, '');
  const used = imports.flatMap((line) => {
    const [from, names] = line.split(' import ');
    const kept = names?.split(', ').filter((name) => new RegExp(`\\b${name}\\b`).test(code));
    return kept === undefined ? [line] : kept.length === 0 ? [] : [`${from} import ${kept.join(', ')}`];
  });
  // A long Literal stays on one line.
  const lines = body.replace(/^.{121,}$/gm, '$&  # noqa: E501');
  return `# ${MARK}\n${[...docstring(summary, ''), used.join('\n'), lines].filter(Boolean).join('\n\n')}\n`;
}
