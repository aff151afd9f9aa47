/** Handles a `$ref` that names its own file, by a path or a `file:` URL. */
import { resolve } from 'node:path';
import { fileUrlPaths, importPaths } from '../../toolkit/control-api/seeds/schema-links.ts';
import { outlineOf } from '../../toolkit/control-api/seeds/schema-outline.ts';
import type { FileSchema } from './folder-entry.ts';

/** A registry's schema cannot be its own reference, so a `$ref` to its own file becomes a fragment. */
export function withLocalSelfReferences(file: FileSchema): FileSchema {
  if (file.type !== 'JSON') return file;
  const { used, defined } = outlineOf(file.type, file.schema);
  const own = new Set([...used.keys()].filter((name) => isOwnPath(file, name)));
  // Below a nested `$id`, the fragment would name another schema.
  const ids = own.size > 0 ? (file.schema.match(/"\$id"\s*:\s*"[^#]/g)?.length ?? 0) : 0;
  if (own.size === 0 || ids > defined.size) return file;
  const schema = file.schema.replace(/("\$ref"\s*:\s*")([^"#]*)#?/g, (all, key, name) =>
    own.has(name) ? `${key}#` : all,
  );
  return { ...file, schema };
}

function isOwnPath(file: FileSchema, name: string): boolean {
  return [...importPaths(file, name), ...fileUrlPaths(file, name)].includes(resolve(file.path));
}
