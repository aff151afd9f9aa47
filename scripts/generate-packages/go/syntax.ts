/** Go's names, and the layout that gofmt expects. */
import { MARK, pascalCase, wrap } from '../text.ts';
import { COMMENTS } from './comments.ts';

const INITIALISMS = /(Acl|Api|Guid|Http|Id|Ip|Isr|Json|Kdc|Sasl|Scram|Tls|Url)(?=s?(?![a-z]))/g;

export function exported(name: string): string {
  const joined = name
    .split(/[^a-z\d]/i)
    .map(pascalCase)
    .join('');
  return joined.replace(INITIALISMS, (word) => word.toUpperCase());
}

/** Returns the comment of a declaration, such as `Event.Count`. */
export function comment(key: string, fallback: string, indent = ''): string[] {
  const own = COMMENTS[key];
  return wrap(own === undefined ? fallback : `${key.replace(/.*\./, '')} ${own}`, `${indent}// `);
}

/** Go's comments start with the name that they describe. */
export function sentence(name: string, description: string): string {
  const text = description
    .replaceAll('`', '')
    .replace(/\s+/g, ' ')
    .replace(/\. (?=nil |empty |zero )/g, '. It is ');
  const rest = text.charAt(0).toLowerCase() + text.slice(1);
  const mainClause = text.replace(/(\.|,| (that|which|whose|if|unless) ).*/, '');
  if (/^(The|An?|One|nil|empty)\b/.test(text) && !/ (is|are|has|does)\b/.test(mainClause)) return `${name} is ${rest}`;
  if (/^(Whether|What|When) /.test(text)) return `${name} says ${rest}`;
  if (/^(Also|Defaults|Continues|Waits|[A-Z][a-z]+s (the|only|an?|after|when)) /.test(text)) return `${name} ${rest}`;
  return text && `${name}: ${text}`;
}

/** Aligns the cells of consecutive rows. A string, such as a comment, is a line that ends the columns. */
export function aligned(rows: readonly (string | readonly string[])[], indent: string): string[] {
  const widest = (index: number, step: number, column: number): number => {
    const row = rows[index];
    return typeof row === 'object' ? Math.max(row[column]?.length ?? 0, widest(index + step, step, column)) : 0;
  };
  return rows.map((row, index) => {
    if (typeof row === 'string') return row;
    const cells = row.map((cell, column) => cell.padEnd(Math.max(widest(index, -1, column), widest(index, 1, column))));
    return indent + cells.join(' ').trimEnd();
  });
}

export function tag(name: string, omitEmpty = false): string {
  return `\`json:"${name}${omitEmpty ? ',omitempty' : ''}"\``;
}

export function sourceFile(declarations: readonly string[]): string {
  const code = declarations.join('\n').replace(/\/\/.*/g, '');
  const imports = ['context', 'encoding/json', 'time']
    .filter((path) => new RegExp(`\\b${path.replace(/.*\//, '')}\\.[A-Z]`).test(code))
    .map((path) => `\t"${path}"\n`);
  const header = [`// ${MARK}`, 'package ottlatest', ...(imports.length > 0 ? [`import (\n${imports.join('')})`] : [])];
  return `${[...header, ...declarations].join('\n\n')}\n`;
}
