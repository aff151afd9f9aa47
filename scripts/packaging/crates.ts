// Reads published crates. Cargo fetches them, so that the user's mirror and proxy apply, and verifies their checksums.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { readTar } from './archive-formats.ts';
import type { Component } from './notices.ts';

/** Rust's tools are missing or too old, or they cannot fetch a crate. */
export class RustUnavailableError extends Error {}

function runRust(command: string, ...args: string[]): string {
  const { status, error, stdout, stderr } = spawnSync(command, args, { encoding: 'utf8' });
  if (status === 0) return stdout.trim();
  throw new RustUnavailableError(`"${command} ${args.join(' ')}" failed: ${error?.message ?? stderr.trim()}`);
}

function findDownloaded(fileName: string): string | undefined {
  const cache = join(process.env['CARGO_HOME'] || join(homedir(), '.cargo'), 'registry', 'cache');
  const registries = existsSync(cache) ? readdirSync(cache) : [];
  return registries.map((registry) => join(cache, registry, fileName)).find((path) => existsSync(path));
}

/** `spec` is NAME@VERSION. */
export function fetchCrate(spec: string): Component {
  const [name, version] = spec.split('@') as [string, string];
  const folder = `${name}-${version}`;
  if (findDownloaded(`${folder}.crate`) === undefined) runRust('cargo', 'info', '--registry', 'crates-io', spec);
  const path = findDownloaded(`${folder}.crate`);
  if (path === undefined) throw new RustUnavailableError(`Cargo did not download ${spec}.`);
  const files = readTar(gunzipSync(readFileSync(path)))
    .map((file) => ({ ...file, path: file.path.slice(folder.length + 1) }))
    // A crate's scripts belong to its documentation.
    .filter((file) => !/\.(js|map)$/.test(file.path));
  // Cargo normalizes the manifest when it publishes a crate.
  const manifest = files.find((file) => file.path === 'Cargo.toml')!.content.toString();
  const authors = [...(/^authors = \[(.*?)\]/ms.exec(manifest)?.[1] ?? '').matchAll(/"(.+?)"/g)].map(
    ([, each]) => each!,
  );
  return { name, version, license: /^license = "(.+)"/m.exec(manifest)?.[1], authors, files };
}

/** Returns the toolchain's list of copyrights for the standard library's own sources, as plain text. */
export function standardLibraryCopyrights(): string {
  const path = join(runRust('rustc', '--print', 'sysroot'), 'share/doc/rust/COPYRIGHT-library.html');
  const page = existsSync(path) ? readFileSync(path, 'utf8') : '';
  const section = /<h2 id="in-tree-files">.*?<\/h2>(.*?)<h2/s.exec(page)?.[1];
  if (section === undefined) throw new RustUnavailableError(`The Rust toolchain has no copyright notices in ${path}.`);
  return section
    .replace(/<[^>]+>/g, '')
    .replace(/&#(\d+);/g, (_entity, code: string) => String.fromCodePoint(Number(code)))
    .replace(/\s*\n\s*/g, '\n')
    .trim();
}
