/** Handles a `$ref` that has a meaning only on disk: a `file:` URL, or the path of its own file. */
import { resolve } from 'node:path';
import { fileUrlPaths, importPaths } from '../../toolkit/control-api/seeds/schema-links.ts';
import { outlineOf } from '../../toolkit/control-api/seeds/schema-outline.ts';
import type { FileSchema } from './folder-entry.ts';

export function hasFileUrls(file: FileSchema): boolean {
  return namesIn(file).some((name) => name.startsWith('file:') || isOwnPath(file, name));
}

/** A registry's schema cannot be its own reference, so a `$ref` to its own file becomes a fragment. */
export function withFileUrls(given: FileSchema): FileSchema {
  const file = { ...given, followsFileUrls: true };
  const own = new Set(namesIn(file).filter((name) => isOwnPath(file, name)));
  // Below a nested `$id`, the fragment would name another schema.
  const ids = own.size > 0 ? (file.schema.match(/"\$id"\s*:\s*"[^#]/g)?.length ?? 0) : 0;
  if (own.size === 0 || ids > outlineOf(file.type, file.schema).defined.size) return file;
  const schema = file.schema.replace(/("\$ref"\s*:\s*")([^"#]*)#?/g, (all, key, name) =>
    own.has(name) ? `${key}#` : all,
  );
  return { ...file, schema };
}

function namesIn({ type, schema }: FileSchema): string[] {
  return type === 'JSON' ? [...outlineOf(type, schema).used.keys()] : [];
}

function isOwnPath(file: FileSchema, name: string): boolean {
  return [...importPaths(file, name), ...fileUrlPaths(file, name)].includes(resolve(file.path));
}
