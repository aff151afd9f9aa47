/**
 * Checks that users' text files are decoded by base/text-file.ts, which knows their encodings. A file that reads bytes
 * may not turn them into text by itself, unless a table here gives the reason.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';

const root = join(import.meta.dirname, '../..');

const READS_BYTES =
  /\b(readFile(Sync)?|createReadStream|read(Limited|Start|StartOf|RegularFile|SettingFile|IfPresent|Input|InputFile))\(/;
/** A call of `toString` on a call's result is left out unless that call reads, because it converts parsed text. */
const DECODES = [
  /\b\w+\??\.toString\((?!\d|'base64|'hex)/,
  /\bread[A-Z]\w*\([^;]*?\)\??\.toString\(/,
  /\b(String|JSON\.parse)\([\w.]*\bread[A-Z]\w*\(/,
  /\b(readFile(Sync)?|createReadStream)\([^;]*?'(utf-?8|utf-?16le|latin1|ascii)'/,
  /\b(TextDecoder|StringDecoder|setEncoding)\b/,
];

/** The files that decode what they read by themselves, by who wrote what they read. */
const OWN_DECODING = {
  kernel: [
    'image/launcher/volumes.ts',
    'image/launcher/zookeeper-role.ts',
    'src/cli/detach/background-process.ts',
    'src/cli/run/process-tree.ts',
    'src/cli/run/watched-child.ts',
    'src/io/available-memory.ts',
    'src/io/open-file-limit.ts',
    'src/io/process-identity.ts',
  ],
  broker: [
    'src/cli/detach/log-folder.ts',
    'src/io/file-lock.ts',
    'src/io/link-ownership.ts',
    'src/io/lock-holder.ts',
    'src/io/process-records.ts',
    'src/local/client-properties.ts',
    'src/local/kerberos/client-files.ts',
    'src/log/directory/directory-files.ts',
    'src/quorum/ignored-files.ts',
    'src/quorum/quorum-storage.ts',
  ],
  /** These convert parts of input that they have already decoded. */
  decoded: ['src/cli/check/samples.ts', 'src/cli/managed/json-options.ts'],
  npm: ['src/wire/records/wasm-module.ts'],
};

const sources = ['src', 'image/launcher'].flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts') && !name.includes('generated'))
    .map((name) => ({
      path: `${folder}/${name.replaceAll('\\', '/')}`,
      code: readFileSync(join(root, folder, name), 'utf8'),
    })),
);

const decodesItself = (code: string): boolean =>
  READS_BYTES.test(code) && DECODES.some((pattern) => pattern.test(code));
const pathsWhere = (matches: (code: string) => boolean) =>
  sources.flatMap(({ path, code }) => (matches(code) ? [path] : [])).sort();

it('only files that no user writes are decoded without base/text-file.ts', () => {
  expect(pathsWhere(decodesItself)).toEqual(Object.values(OWN_DECODING).flat().sort());
});

it.each([
  "fs.readFileSync(join(folder, name), 'utf8')",
  "await readFile(path, { encoding: 'utf-8' })",
  'readInputFile(path, MAX).toString()',
  'readIfPresent(path)?.toString()',
  'JSON.parse(String(fs.readFileSync(path)))',
  "const bytes = access.readFile(path); return bytes.toString('utf8');",
  'new TextDecoder().decode(await readInput(input(), MAX))',
])('finds the decoding in %s', (code) => {
  expect(decodesItself(code)).toBe(true);
});
