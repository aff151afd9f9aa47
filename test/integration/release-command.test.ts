// The parts of `npm run release` that need no build. test/compat/release-command.test.ts runs the whole command.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeEach, describe, expect, test } from 'vitest';
import { manifest } from '../../scripts/packaging/checkout.ts';
import { writeTree } from '../../scripts/packaging/file-tree.ts';
import { nodeVersionOf, PLATFORMS } from '../../scripts/packaging/node-runtime.ts';
import { checkSize } from '../../scripts/release/checks.ts';
import { officialNode } from '../../scripts/release/official-node.ts';
import { parseOptions } from '../../scripts/release/options.ts';
import { withAbsoluteLinks } from '../../scripts/release/repository.ts';
import { mirroredNode, startNodeMirror } from '../support/node-mirror.ts';
import { temporaryFolder } from '../support/processes.ts';

const repository = 'https://example.com/team/ottla';
const folder = temporaryFolder('release');
afterAll(() => folder.remove());

describe('the options', () => {
  const parse = (args: string[], env = {}) => parseOptions(['--repository', repository, ...args], env);

  test('the address alone selects every platform, and Node.js from its makers', () => {
    expect(parse([])).toMatchObject({
      group: 'dev.ottla',
      platforms: PLATFORMS,
      node: { mirror: 'https://nodejs.org/dist' },
    });
  });

  test('a clone URL of GitHub gives the address and the group', () => {
    expect(parseOptions(['--repository=https://GitHub.com/Example/ottla.git/'], {})).toMatchObject({
      repository: 'https://github.com/Example/ottla',
      group: 'io.github.example',
    });
  });

  test('--node-mirror overrides the variable', () => {
    const env = { NODEJS_ORG_MIRROR: 'https://example.com/a/' };
    expect(parse([], env).node).toEqual({ mirror: 'https://example.com/a' });
    expect(parse(['--node-mirror=https://example.com/b'], env).node).toEqual({ mirror: 'https://example.com/b' });
  });

  test.each([
    'git@example.com:team/ottla.git',
    'http://example.com/team/ottla',
    'https://example.com',
    'https://user:token@example.com/team/ottla',
    'https://example.com:8443/team/ottla',
    'https://example.com/team/ottla#readme',
    'https://example.com/team/../"',
    'https://github.com/example/ottla/tree/main',
  ])('%s is refused as the address', (address) => {
    expect(() => parseOptions(['--repository', address], {})).toThrow('https://HOST/OWNER/NAME');
  });

  test.each(['example', 'com..example', 'com/example', 'com.example:ottla'])('%s is refused as the group', (group) => {
    expect(() => parse(['--group', group])).toThrow('not a Maven group');
  });

  test.each([
    [['--group='], '--group is empty'],
    [['--platform=amiga'], 'linux-x64'],
    [['--signing-key='], '--signing-key is empty'],
    [['--node-mirror=folder'], '--node-mirror must be'],
    [['--unverified-node', '--node-sums=file'], 'uses neither'],
    [['--without-maven', '--signing-key=A'], 'uses no --signing-key'],
    [['--upload'], 'Usage:'],
  ])('%j is refused', (args, message) => {
    expect(() => parse(args)).toThrow(message);
  });
});

test("a README's relative links point to the tag, and a dead one is an error", () => {
  const convert = (markdown: string) => withAbsoluteLinks({ markdown, folder: 'docs', repository });
  const tag = `v${manifest.version}`;
  expect(convert('[`a`](../README.md#limits) ![b](console.png)')).toBe(
    `[\`a\`](${repository}/blob/${tag}/README.md#limits) ![b](${repository}/raw/${tag}/docs/console.png)`,
  );
  const unchanged = '[a](#top) [b](https://example.com) `c[0](d)`\n```js\ne[0](f)\n```';
  expect(convert(unchanged)).toBe(unchanged);
  expect(() => convert('[a](missing.md)')).toThrow('docs/README.md links to missing.md');
});

test('a file above the size limit is an error', () => {
  const path = join(folder.path, 'large.whl');
  writeFileSync(path, Buffer.alloc(1.5 * 2 ** 20));
  expect(() => checkSize(path, { of: 'PyPI', mebibytes: 1 })).toThrow('large.whl has 1.5 MiB');
});

describe('Node.js', () => {
  let mirror: Awaited<ReturnType<typeof startNodeMirror>>;
  beforeEach(async () => {
    mirror = await startNodeMirror();
  });
  afterEach(() => mirror.close());
  const download = (sumsFile?: string) => officialNode({ mirror: mirror.url, sumsFile }, 'linux-x64');
  const version = nodeVersionOf('linux-x64');
  const sumsFile = join(folder.path, 'sums.txt');

  test.each(PLATFORMS)('the binary and the licence come from the archive for %s', async (platform) => {
    const files = await officialNode({ mirror: mirror.url, sumsFile: undefined }, platform);
    expect(files.map(({ path, content }) => [path, content.toString()])).toEqual([
      [platform === 'win-x64' ? 'node.exe' : 'node', mirroredNode(platform)],
      ['LICENSE', 'The licence of Node.js'],
    ]);
  });

  test('a folder can be the mirror', async () => {
    writeTree(
      folder.path,
      [...mirror.files].map(([path, content]) => ({ path, content })),
    );
    const source = { mirror: pathToFileURL(folder.path).href, sumsFile: undefined };
    expect(await officialNode(source, 'linux-x64')).toEqual(await download());
  });

  test('an altered archive is refused', async () => {
    mirror.files.get(`v${version}/node-v${version}-linux-x64.tar.gz`)![4]++;
    await expect(download()).rejects.toThrow('damaged or was altered');
  });

  test('it is refused without its checksum', async () => {
    await expect(download(join(folder.path, 'missing'))).rejects.toThrow('Cannot read --node-sums');
    mirror.files.set(`v${version}/SHASUMS256.txt`, Buffer.from('<html>'));
    await expect(download()).rejects.toThrow('has no checksum');
    mirror.files.clear();
    await expect(download()).rejects.toThrow(/status 404.*--node-mirror.*--unverified-node/);
  });

  test.each(['utf8', 'utf16le'] as const)("a file of checksums in %s overrides the mirror's", async (encoding) => {
    const sums = `\ufeff${mirror.files.get(`v${version}/SHASUMS256.txt`)}`.replaceAll('\n', '\r\n');
    writeFileSync(sumsFile, sums, encoding);
    expect(await download(sumsFile)).toHaveLength(2);
    writeFileSync(sumsFile, sums.replace(/\w{64}/g, '0'.repeat(64)), encoding);
    await expect(download(sumsFile)).rejects.toThrow('damaged or was altered');
  });
});
