// How a page becomes steps. test/compat/readme/ runs them.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { examplesOf, guidePages, isShown, openingOf, stepsOf } from '../support/page-steps.ts';

const block = (language: string, text: string) => `\n\n\`\`\`${language}\n${text}\n\`\`\`\n\n`;

test('commands, files, programs and Ctrl-C are taken in the order of the page', () => {
  const page = `Save it as \`a.properties\`:${block('properties', 'a=1')}${block('sh', 'one\ntwo \\\n  more')}Press Ctrl-C.${block('js', 'run();')}`;
  expect(stepsOf(page)).toEqual([
    { kind: 'file', name: 'a.properties', text: 'a=1\n' },
    { kind: 'command', text: 'one' },
    { kind: 'command', text: 'two \\\n  more' },
    { kind: 'interrupt' },
    { kind: 'program', text: 'run();\n' },
  ]);
});

test('a js block with a file name is saved instead of run', () => {
  expect(stepsOf(`Save this as \`a.test.js\`:${block('js', 'test();')}`)).toEqual([
    { kind: 'file', name: 'a.test.js', text: 'test();\n' },
  ]);
});

test('a page that shows output is followed to its end, without its fragments', () => {
  const page = `Times vary:${block('console', '$ npx a\n1\n\n2')}## Later${block('ts', 'run();')}${block('sh', 'ottla b')}Ctrl-C ends it.${block('console', '$ npx c')}`;
  expect(examplesOf(page)).toEqual([
    { kind: 'command', text: 'npx a', shown: { output: '1\n\n2\n', varies: true } },
    { kind: 'command', text: 'npx c', shown: { output: '', varies: false } },
  ]);
});

test.each([
  ['lost  (12)', false, true],
  ['lost …', false, true],
  ['lost (3)', true, true],
  ['lost (3)', false, false],
  ['kept (12)', true, false],
  ['lost', false, false],
  ['', false, false],
])('comparing "lost (12)" with "%s" (numbers vary: %s) gives %s', (output, varies, expected) => {
  expect(isShown('lost (12)\n', { output, varies })).toBe(expected);
});

test.each([
  ['an unknown language', block('python', 'pass')],
  ['no language', block('', 'npm start')],
  ['a file without a name', block('properties', 'a=1')],
  ['an indented block', 'Run:\n\n    npm start\n'],
  ['a fence in a list', '- Run:\n  ```sh\n  npm start\n  ```\n'],
  ['a fence of tildes', '~~~sh\nnpm start\n~~~\n'],
  ['an unclosed fence', '```sh\nnpm start\n'],
])('%s is an error', (_, page) => {
  expect(() => stepsOf(page)).toThrow('Cannot run');
});

test.each([
  'README.md',
  'docs/guides/cluster.md',
  'docs/testing/embedding.md',
  'docs/start/test-frameworks.md',
  'docs/migrate/migrating.md',
])('every code block of %s can be run', (page) => {
  expect(stepsOf(readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8'))).not.toEqual([]);
});

test.each([
  ['no example', '# Title\n\nDo this.\n'],
  ['no task', `# Title${block('sh', 'npm start')}`],
  ['a late example', `${'word '.repeat(101)}${block('sh', 'npm start')}`],
  ['only a fragment', `Do this:${block('ts', 'run();')}`],
])('an opening with %s is an error', (_, page) => {
  expect(() => openingOf(page)).toThrow(/Begin the page|Cannot run/);
});

test.each([...guidePages()])('%s begins with a task and an example that can be run', (_, text) => {
  expect(openingOf(text)).not.toEqual([]);
  expect(examplesOf(text)).not.toEqual([]);
});

test.each([...guidePages()])('every js block of %s is a whole program (mark a fragment as ts)', (_, text) => {
  const programs = text.match(/(?<!\bas\s`[\w.-]+`:\s*)^```js\n.*?^```$/gms) ?? [];
  expect(programs.filter((code) => !/^import /m.test(code) || !/\bport: /.test(code))).toEqual([]);
});
