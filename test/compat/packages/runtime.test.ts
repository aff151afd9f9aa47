// Ottla's folder, which the wheel, the jar and the archives share.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { checkNoticesComplete } from '../../../scripts/packaging/licenses.ts';
import { builtPackages } from '../../support/packages.ts';
import { run, runOrThrow, temporaryFolder } from '../../support/processes.ts';

let runtime: string;
let files: string[];

beforeAll(async () => {
  runtime = join(await builtPackages('runtime'), 'runtime', 'ottla');
  files = readdirSync(runtime, { recursive: true, encoding: 'utf8' });
}, 900_000);

test('it has the addons of every supported platform', () => {
  const platforms = files.flatMap((path) => /\.([\w-]+)\.node$/.exec(path)?.[1] ?? []);
  const counts = Object.fromEntries(
    platforms.map((name) => [name, platforms.filter((other) => other === name).length]),
  );
  expect(counts).toEqual({
    'darwin-arm64': 4,
    'darwin-x64': 4,
    'linux-arm64-gnu': 4,
    'linux-arm64-musl': 4,
    'linux-x64-gnu': 4,
    'linux-x64-musl': 4,
    // There is no zstd addon for this platform.
    'win32-arm64-msvc': 3,
    'win32-x64-msvc': 4,
  });
});

test('it has no types, source maps or development dependencies', () => {
  expect(files.filter((path) => /\.([cm]?ts|map)$|node_modules\/(vitest|typescript)/.test(path))).toEqual([]);
});

test('it has the licences of packages without a licence file, and of the code inside the binaries', () => {
  const text = readFileSync(join(runtime, 'THIRD_PARTY_LICENSES'), 'utf8');
  for (const name of ['commander', 'pako', '@bufbuild/protobuf', 'liblz4', 'libzstd', 'lz4_flex', 'napi']) {
    expect(text).toMatch(new RegExp(`^${name}[ :,]`, 'm'));
  }
  expect(text).toMatch(/^liblz4 .*\n\nLZ4 Library\nCopyright .*Yann Collet/m);
  expect(text).toMatch(/^zstd \S+ \(MIT\)\n\nThe MIT License/m);
  expect(text).toMatch(/^zstd-safe \S+ \(MIT OR Apache-2.0\)/m);
  expect(text).toContain('Jean-loup Gailly and Mark Adler');
  expect(text.split(/\n---\n\n(?=\S)/).filter((notice) => !/warrant/i.test(notice))).toEqual([]);
  expect(() => checkNoticesComplete(runtime)).not.toThrow();
});

test('without Rust, it is built with a warning and cannot be released', async () => {
  const { path } = temporaryFolder('runtime');
  const env = { ...process.env, PATH: '' };
  const result = await run(process.execPath, ['scripts/packaging/main.ts', 'runtime', '--out', path], { env });
  expect(result).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('do not distribute it') });
  expect(() => checkNoticesComplete(path)).toThrow('rustup');
});

test('it has no page with a relative link, because it does not include the manual', () => {
  const pages = files.filter((path) => path.endsWith('.md'));
  expect(pages.filter((path) => /\]\((?!\w+:)/.test(readFileSync(join(runtime, path), 'utf8')))).toEqual([]);
});

test('--out does not replace a folder with other files', async () => {
  const { path } = temporaryFolder('runtime');
  writeFileSync(join(path, 'notes.txt'), 'mine');
  const result = await run(process.execPath, ['scripts/packaging/main.ts', 'runtime', '--out', path]);
  expect(result).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('Pass a new or empty folder') });
  expect(readFileSync(join(path, 'notes.txt'), 'utf8')).toBe('mine');
});

test('the npm package contains none of the other packages', async () => {
  const [packed] = JSON.parse(await runOrThrow('npm', ['pack', '--dry-run', '--json', '--ignore-scripts']));
  const paths: string[] = packed.files.map(({ path }) => path);
  expect(paths).toContain('dist/bundle/main.cjs');
  expect(paths.filter((path) => /^(dist\/)?packages\/|\/(target|build)\//.test(path))).toEqual([]);
});
