// The generated pages match the code, and the links and source paths in all pages exist.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { renderApis } from '../../scripts/generate-api-table.ts';
import { renderTools } from '../compat/tools/results.ts';

const page = (name: string): string => readFileSync(new URL(`../../docs/${name}`, import.meta.url), 'utf8');

test('docs/reference/apis.md lists the implemented APIs (npm run docs)', () => {
  expect(page('reference/apis.md')).toBe(renderApis());
});

test('docs/reference/tools.md matches the recorded run of the current scripts (OTTLA_RECORD=1)', () => {
  expect(page('reference/tools.md')).toBe(renderTools());
});

const root = join(import.meta.dirname, '../..');
const pages = [
  ...['README.md', 'CHANGELOG.md', 'CONTRIBUTING.md', 'RELEASING.md', 'SECURITY.md', 'bench/README.md'],
  ...readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`),
];
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

const proseOf = (path: string): string => read(path).replace(/^ *```.*?^ *```/gms, '');

/** The anchors that GitHub generates for a page's headings. It numbers those that repeat. */
function anchorsOf(path: string): string[] {
  const anchors = [...proseOf(path).matchAll(/^#+ (.+)$/gm)].map(([, title]) =>
    title!
      .toLowerCase()
      .replace(/\]\(.*?\)|[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
  return anchors.map((anchor, index) => {
    const earlier = anchors.slice(0, index).filter((other) => other === anchor).length;
    return earlier === 0 ? anchor : `${anchor}-${earlier}`;
  });
}

function isDead(target: string, anchor: string | undefined): boolean {
  return !existsSync(join(root, target)) || (anchor !== undefined && !anchorsOf(target).includes(anchor));
}

function filesIn(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !/^(\..*|node_modules|target|build|dist|venv|__pycache__|_runtime)$/.test(name))
    .flatMap((entry) => (entry.isDirectory() ? filesIn(`${folder}/${entry.name}`) : `${folder}/${entry.name}`));
}

const otherPages = ['examples', 'packages', 'test/golden', 'test/unit', 'test/integration']
  .flatMap(filesIn)
  .filter((path) => path.endsWith('.md'));

test.each([...pages, ...otherPages])('every relative link in %s has a target', (path) => {
  const broken = [...proseOf(path).matchAll(/\]\((?!https?:)([^)#]*)(?:#([^)]+))?\)/g)].filter(([, file, anchor]) => {
    const target = file === '' ? path : join(dirname(path), file!);
    return isDead(target, anchor);
  });
  expect(broken.map(([link]) => link)).toEqual([]);
});

test('every page and anchor that a message or a comment names exists', () => {
  const sources = ['src', 'scripts', 'packages', 'examples', 'image', 'bench']
    .flatMap(filesIn)
    .concat(pages, 'ottla.schema.json');
  const mentions = sources.flatMap((path) =>
    [...read(path).matchAll(/\b(docs\/[\w/-]+\.md)(?:#([\w-]+))?/g)].map(([, file, anchor]) => ({
      path,
      file,
      anchor,
    })),
  );
  expect(mentions).not.toEqual([]);
  expect(mentions.filter(({ file, anchor }) => isDead(file!, anchor))).toEqual([]);
});

// Only the npm package includes the manual.
test('a message or a README of another package says where the page that it names is', () => {
  const outsideComments = /^(?![ \t]*(\/\/|\/?\*|#|"{3})).*(?<!\/)docs\/[\w/-]+\.md.*/gm;
  const lines = ['src', 'packages', 'image']
    .flatMap(filesIn)
    .filter((path) => !/\/tests?\/|_test\.go$/.test(path))
    .flatMap((path) => read(path).match(outsideComments) ?? []);
  expect(lines).not.toEqual([]);
  expect(lines.filter((line) => !line.includes("in Ottla's repository"))).toEqual([]);
});

// Test files are left out, because the README test runs this file in a copy of the repository without them.
test.each(pages)('every source path in %s exists', (path) => {
  const missing = [...read(path).matchAll(/`((?:[\w-]+\/)+(?:[\w-]+\.(?:ts|js|cjs))?)`/g)]
    .map(([, file]) => file!)
    .filter((file) => !file.startsWith('dist/') && ![file, `src/${file}`].some((each) => existsSync(join(root, each))));
  expect(missing).toEqual([]);
});
