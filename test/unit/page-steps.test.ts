// How a page becomes steps. test/compat/readme/ runs them.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { guidePages, openingOf, stepsOf } from '../support/page-steps.ts';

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
});

test.each([...guidePages()])('every js block of %s is a whole program (mark a fragment as ts)', (_, text) => {
  const programs = text.match(/(?<!\bas\s`[\w.-]+`:\s*)^```js\n.*?^```$/gms) ?? [];
  expect(programs.filter((code) => !/^import /m.test(code) || !/\bport: /.test(code))).toEqual([]);
});
