// The notices of the Rust crates and C libraries inside the addons and WebAssembly modules, which their npm packages omit.
import { fetchCrate, standardLibraryCopyrights } from './crates.ts';
import type { TreeFile } from './file-tree.ts';
import { noticeOf, standardTexts } from './notices.ts';

const MIMALLOC = 'libmimalloc-sys2@0.1.63';
const ZSTD = 'zstd-sys@2.0.16+zstd.1.5.7';

/**
 * The crates that leave no source path in the binaries, from the addons' manifests and symbols and from `cargo tree`.
 * The addons have no lock files, so a version here only selects the release whose notice is used.
 */
const UNNAMED_CRATES = [
  MIMALLOC,
  ZSTD,
  'adler2@2.0.1',
  'bitflags@2.13.3',
  'cfg-if@1.0.5',
  'crc32fast@1.5.6',
  'ctor@1.0.15',
  'futures@0.3.34',
  ...['channel', 'core', 'executor', 'io', 'sink', 'task', 'util'].map((part) => `futures-${part}@0.3.34`),
  'libc@0.2.192',
  'link-section@0.19.5',
  'memchr@2.8.4',
  'mimalloc-safe@0.1.54',
  'nohash-hasher@0.2.0',
  'pin-project-lite@0.2.19',
  'rustc-hash@2.1.5',
  'slab@0.4.12',
  'tokio-stream@0.1.17',
  'windows-link@0.2.1',
  'zstd@0.13.3',
];

/** Each of these crates includes the library's sources, with its licence file. */
const C_LIBRARIES = [
  { name: 'liblz4', crate: 'lz4-sys@1.11.1+lz4-1.10.0', path: 'liblz4/lib/LICENSE' },
  { name: 'libzstd', crate: ZSTD, path: 'zstd/LICENSE' },
  { name: 'mimalloc', crate: MIMALLOC, path: 'c_src/mimalloc/LICENSE' },
];

const EMSCRIPTEN = `Emscripten and musl (MIT)

The WebAssembly modules include parts of Emscripten's runtime and of musl, and their packages have no notice for them.
The notices are LICENSE and system/lib/libc/musl/COPYRIGHT in https://github.com/emscripten-core/emscripten.`;

/** A Rust binary contains the source paths of the crates that can panic. Returns each as NAME@VERSION. */
export function cratesIn(files: readonly TreeFile[]): string[] {
  const sourcePath = /(?:crates\.io-[0-9a-f]+|rust[/\\]deps)[/\\]([\w-]+?)-(\d+\.\d+\.\d+[\w.+-]*)[/\\]/g;
  return files
    .filter(({ path }) => /\.(node|wasm)$/.test(path))
    .flatMap(({ content }) => [...content.toString('latin1').matchAll(sourcePath)])
    .map(([, name, version]) => `${name}@${version}`);
}

function libraryNotice({ name, crate, path }: (typeof C_LIBRARIES)[number]): string {
  const file = fetchCrate(crate).files.find((candidate) => candidate.path === path);
  const text = file?.content.toString().trim();
  if (!text) throw new Error(`${crate} has no licence in ${path}. Correct scripts/packaging/native-notices.ts.`);
  return `${name} (${path} in the crate ${crate})\n\n${text}\n`;
}

function standardLibraryNotice(): string {
  const name = 'The Rust standard library';
  const copyrights = standardLibraryCopyrights();
  const licenses = copyrights.match(/(?<=^License: ).+/gm) ?? [];
  return `${[name, copyrights, ...new Set(standardTexts(licenses.join(' AND '), name))].join('\n\n')}\n`;
}

export function nativeNotices(files: readonly TreeFile[]): string[] {
  const crates = [...new Set([...cratesIn(files), ...UNNAMED_CRATES])].sort();
  return [
    standardLibraryNotice(),
    ...crates.map((spec) => noticeOf(fetchCrate(spec))),
    ...C_LIBRARIES.map(libraryNotice),
    `${EMSCRIPTEN}\n\n${standardTexts('MIT', 'Emscripten').join()}\n`,
  ];
}
