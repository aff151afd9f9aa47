// These tests hold before and after `npm run use-published` has run in this checkout.
import { expect, onTestFinished, test } from 'vitest';
import { useOwnBuild } from '../../.ci/own-build.ts';
import { manifest } from '../../scripts/packaging/checkout.ts';
import { readTree, writeTree } from '../../scripts/packaging/file-tree.ts';
import { publishedManual, readManual, type Texts } from '../../scripts/release/published-manual.ts';
import { stepsOf } from '../support/page-steps.ts';
import { repositoryPath, temporaryFolder } from '../support/processes.ts';

const names = { repository: 'https://github.com/Example/ottla', group: 'io.github.example', version: manifest.version };
const rewrite = (texts: Texts, options = {}) =>
  new Map([...texts, ...publishedManual(texts, { ...names, hasMaven: true, ...options })]);
const current = readManual(repositoryPath);
const published = rewrite(current);

test('no page or example is left that needs a build from a clone', () => {
  const fromClone =
    /.*(published yet|npm pack\b|\.tgz|packages\/maven|ottla\.repository|docker build|image: ottla|"ottla\/ottlatest|REPOSITORY).*/g;
  expect([...published.values()].flatMap((text) => text.match(fromClone) ?? [])).toEqual([]);
  expect(stepsOf(published.get('README.md')!)).toContainEqual({
    kind: 'command',
    text: 'npm install --save-dev ottla',
  });
});

test("all coordinates have one Maven group, and Java's imports stay", () => {
  const text = [...published.values()].join('\n');
  const groups = text.match(/\b\w+\.[\w.-]+(?=:ottla|<\/groupId>\s*<artifactId>ottla(-junit|-spring)?<|", "ottla-)/g);
  expect([...new Set(groups)]).toHaveLength(1);
  expect(text).toContain('import dev.ottla.');
});

test('Maven can follow later, and a further run changes nothing', () => {
  const withoutMaven = rewrite(current, { hasMaven: false });
  expect(withoutMaven.get('docs/start/java.md')).toBe(current.get('docs/start/java.md'));
  expect(rewrite(withoutMaven)).toEqual(published);
  expect(rewrite(published)).toEqual(published);
});

test('a reworded passage and a repository outside GitHub are refused', () => {
  expect(() => rewrite(new Map([['README.md', 'Not published yet.']]))).toThrow('README.md no longer has this passage');
  expect(() => rewrite(current, { repository: 'https://example.com/a/b' })).toThrow('must be on github.com');
});

test.each([
  ['jest-kafkajs', 'package.json', /"ottla": "file:/],
  ['quarkus', 'pom.xml', /<groupId>dev\.ottla<.*<url>\$\{ottla\.repository/s],
  ['gradle-kotlin', 'build.gradle.kts', /"ottla\.repository".*mavenCentral.*"dev\.ottla:ottla-junit/s],
  ['go-franz', 'go.mod', /\tottla v.*replace ottla =>/s],
  ['go-franz', 'billing_test.go', /"ottla\/ottlatest"/],
])('the tests point the published %s/%s at their own build', (example, path, expected) => {
  const folder = temporaryFolder('example');
  onTestFinished(folder.remove);
  writeTree(folder.path, [{ path, content: Buffer.from(published.get(`examples/${example}/${path}`)!) }]);
  useOwnBuild(folder.path);
  expect(readTree(folder.path)[0]!.content.toString()).toMatch(expected);
});
