// All packages are released together, with the version in package.json. The wheel and the archives read it from there.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { nodeVersionOf, PLATFORMS } from '../../scripts/packaging/node-runtime.ts';
import { repositoryPath } from '../support/processes.ts';

const read = (path: string): string => readFileSync(join(repositoryPath, path), 'utf8');
const { version } = JSON.parse(read('package.json'));

function textFilesIn(folder: string): string[] {
  return readdirSync(join(repositoryPath, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (/^(\..*|node_modules|target|build|results|_runtime)$/.test(entry.name)) return [];
    if (entry.isDirectory()) return textFilesIn(path);
    return /\.(md|xml|kts|gradle|txt|json|mod)$/.test(path) ? [path] : [];
  });
}

const files = ['README.md', 'CONTRIBUTING.md', ...['bench', 'docs', 'examples', 'packages'].flatMap(textFilesIn)];

function mentionsOf(...patterns: RegExp[]): { path: string; found: string }[] {
  return files.flatMap((path) =>
    patterns.flatMap((pattern) => [...read(path).matchAll(pattern)].map(([, found]) => ({ path, found: found! }))),
  );
}

test('the lock file and the changelog have the version of package.json', () => {
  expect(JSON.parse(read('package-lock.json')).version).toBe(version);
  expect(/^## ([\d.]+)/m.exec(read('CHANGELOG.md'))?.[1]).toBe(version);
});

test('the Maven projects, the examples and the docs name that version', () => {
  const mentions = mentionsOf(
    /\bottla(?:-|==| v|": "\^)(\d+\.\d+\.\d+)/g,
    /\w:ottla(?!-node)[\w-]*:(\d[\d.]*)/g,
    /<artifactId>ottla(?:-parent|-junit|-spring|-testcontainers)?<\/artifactId>\s*<version>(\d[^<]*)/g,
    /\/packages\/go[\w/]*[@ ]v(\d[\d.]*)/g,
    /<ottla\.version>(\d[^<]*)/g,
  );
  expect(mentions.map(({ path }) => path)).toEqual(
    expect.arrayContaining([
      'docs/start/java.md',
      'examples/chaos/package.json',
      'examples/quarkus/pom.xml',
      'packages/java/pom.xml',
    ]),
  );
  // A module that is replaced by a folder has no version.
  const isPlaceholder = ({ path, found }: { path: string; found: string }): boolean =>
    found === '0.0.0' && path.endsWith('/go.mod') && read(path).includes('replace ottla ');
  expect(mentions.filter((mention) => mention.found !== version && !isPlaceholder(mention))).toEqual([]);
});

test('the examples and the docs name the Node.js artifacts that are built', () => {
  const built = PLATFORMS.map((platform) => `${platform}:${nodeVersionOf(platform)}`);
  const mentions = mentionsOf(/ottla-node-([\w${}-]+(?::|<\/artifactId>\s*<version>)\d[\d.]*)/g);
  expect(mentions.filter(({ found }) => !built.includes(found.replace(/<.*>/s, ':')))).toEqual([]);
});
