/** Java source text. Java has no partial classes, so generated members follow the hand-written ones in the same file. */
import { existsSync, readFileSync } from 'node:fs';
import { MARK, wrap } from '../text.ts';

const SECTION = `\n  // The rest of this file is generated. Add hand-written members above this line.\n  // ${MARK}\n`;
const OWN_MEMBERS = '  // The rest of this file is hand-written, and the generator keeps it.\n';
const IMPORTS = [
  'org.jspecify.annotations.Nullable',
  ...['ControlApi.http', 'JsonBinder.bind', 'JsonBinder.bindList'].map((name) => `static dev.ottla.${name}`),
  ...['segment', 'withQuery'].map((name) => `static dev.ottla.ControlConnection.${name}`),
  ...['time.Duration', 'time.Instant', 'util.List', 'util.Map'].map((name) => `java.${name}`),
];
const RESERVED = `abstract assert boolean break byte case catch char class const continue default do double else enum
  extends false final finally float for goto if implements import instanceof int interface long native new notify null
  options package private protected public return short static super switch synchronized this throw throws transient true
  try void volatile wait while`.split(/\s+/);

export const identifier = (name: string): string => (RESERVED.includes(name) ? `${name}Value` : name);
export const pathOf = (name: string): string => `packages/java/ottla/src/main/java/dev/ottla/${name}.java`;

const read = (name: string): string => (existsSync(pathOf(name)) ? readFileSync(pathOf(name), 'utf8') : '');

/** Returns the hand-written part of a type's file without its closing brace, or '' if it has none. */
export function handWritten(name: string): string {
  const text = read(name);
  return text.startsWith(`// ${MARK}`) ? '' : (text.replace(/^}\s*$/m, '').split(SECTION)[0] ?? '');
}

export function javadoc(text: string, indent = '  ', tags: readonly string[] = []): string {
  const linesOf = (paragraph: string): string[] => wrap(html(paragraph), `${indent} * `);
  const lines = [...linesOf(text), ...(tags.length > 0 ? [`${indent} *`] : []), ...tags.flatMap(linesOf)];
  if (lines.length <= 1) return `${indent}/** ${html(text).trim()} */\n`;
  return `${indent}/**\n${lines.join('\n')}\n${indent} */\n`;
}

function html(text: string): string {
  return text
    .replace(/`([^`]+)`|[&<>]/g, (found, code) =>
      code ? `{@code ${code}}` : `&${{ '<': 'lt', '>': 'gt' }[found] ?? 'amp'};`,
    )
    .replaceAll('*/', '*&#47;');
}

export function method(doc: string, signature: string, ...statements: string[]): string {
  const lines = [`  ${signature} {`, ...statements.map((statement) => `    ${statement};`), '  }\n'];
  const fold = (line: string): string => (line.length > 130 ? line.replace(/(.{40,120},) /g, '$1\n        ') : line);
  return javadoc(doc) + lines.map(fold).join('\n');
}

/** Returns a file that imports exactly what `source` uses. */
function withImports(source: string): string {
  const body = source.replace(/^(package|import) .*\n+/gm, '');
  const code = body.replace(/\/\*\*.*?\*\//gs, (comment) => comment.match(/@link [^}]+/g)?.join() ?? '');
  const used = [...new Set([...IMPORTS, ...(source.match(/(?<=^import ).*(?=;)/gm) ?? [])])]
    .filter((name) => new RegExp(`(?<![.\\w"])${name.split('.').at(-1)}\\b`).test(code))
    .filter((name) => !code.includes(`class ${name.split('.').at(-2)} `))
    .sort();
  const groups = [true, false].map((isStatic) => used.filter((name) => name.startsWith('static ') === isStatic));
  const imports = groups.map((names) => names.map((name) => `import ${name};\n`).join(''));
  return ['package dev.ottla;\n', ...imports.filter(Boolean), body].join('\n');
}

export function completedFile(name: string, members: readonly string[]): string {
  return withImports(`${[handWritten(name) + SECTION, ...members].join('\n')}}\n`);
}

export function classFile(doc: string, declaration: string, members: readonly string[]): string {
  return `// ${MARK}\n${withImports(`${javadoc(doc, '')}public final class ${declaration} {\n${members.join('\n')}}\n`)}`;
}

/** The declaration is generated. Members that were added by hand stay, with their imports. */
export function recordFile(name: string, comment: string, components: readonly string[]): string {
  const [head = '', own] = read(name).split(OWN_MEMBERS);
  const imports = head.match(/^import .*\n/gm)?.join('') ?? '';
  const declaration = `public record ${name}(\n    ${components.join(',\n    ')})`;
  const body = own === undefined ? '{}\n' : `{\n${OWN_MEMBERS}${own}`;
  return `// ${MARK}\n${withImports(`${imports}${comment}${declaration} ${body}`)}`;
}
