/** Reads the few values of krb5.conf that concern a server. The broker never contacts a KDC. */
import { decodeText, numberedLines } from '../../base/text-file.ts';
import { ConfigError } from '../../config/config-key.ts';
import { DEFAULT_SKEW_MS } from './ap-request.ts';
import { ENCRYPTION_TYPES, type EncryptionType } from './encryption.ts';

export interface Krb5Conf {
  readonly defaultRealm: string | null;
  readonly skewMs: number;
  readonly permittedTypes: readonly EncryptionType[];
}

export interface ConfFiles {
  /** Both throw ConfigError. */
  read(path: string): Buffer;
  list(directory: string): readonly string[];
}

/** The section that a line is in, and the number of braces that are open there. */
interface Position {
  section: string;
  depth: number;
}

const FILES_MAX = 100;
const BYTES_MAX = 1024 * 1024;
const UNITS_MS: Readonly<Record<string, number>> = { '': 1000, s: 1000, m: 60_000, h: 3_600_000 };

/** Returns the defaults if `path` is null. Throws ConfigError. */
export function readKrb5Conf(path: string | null, files: ConfFiles): Krb5Conf {
  const values = path === null ? new Map<string, string>() : libdefaultsOf(path, files);
  const skew = /^(\d{1,9})([smh]?)$/.exec(values.get('clockskew') ?? String(DEFAULT_SKEW_MS / 1000));
  if (skew === null) throw new ConfigError(`clockskew in ${path} must be a number of seconds, such as 300.`);
  const permittedTypes = typesOf(values.get('permitted_enctypes') ?? 'default');
  if (permittedTypes.length === 0) {
    throw new ConfigError(
      `permitted_enctypes in ${path} has no AES type, and Ottla supports no other. Add aes256-cts-hmac-sha1-96.`,
    );
  }
  return {
    defaultRealm: values.get('default_realm') || null,
    skewMs: Number(skew[1]) * UNITS_MS[skew[2]!]!,
    permittedTypes,
  };
}

/** As in MIT Kerberos and Java, the first value of a name applies. */
function libdefaultsOf(mainPath: string, files: ConfFiles): Map<string, string> {
  const values = new Map<string, string>();
  let [fileCount, byteCount] = [0, 0];
  const count = (bytes: number): void => {
    byteCount += bytes;
    if (++fileCount <= FILES_MAX && byteCount <= BYTES_MAX) return;
    throw new ConfigError(
      `${mainPath} and what it includes exceed ${FILES_MAX} files or 1 MiB. Check for a file that includes itself.`,
    );
  };

  const readDirectory = (directory: string): void => {
    count(0);
    for (const name of files.list(directory).toSorted())
      if (/^[\w-]+$|^[^.].*\.conf$/.test(name)) read(`${directory}/${name}`);
  };

  const read = (path: string): void => {
    const bytes = files.read(path);
    count(bytes.length);

    const position: Position = { section: '', depth: 0 };
    for (const [, untrimmed] of numberedLines(decodeText(bytes).replaceAll('\x1a', ''))) {
      const line = untrimmed.trim();
      if (/^[#;]/.test(line)) continue;
      const [, directive, target = ''] = /^(include|includedir)\s+(\S.*)/.exec(line) ?? [];
      if (directive === 'include') read(target);
      else if (directive === 'includedir') readDirectory(target);
      else readLine(line, position, values);
    }
  };

  read(mainPath);
  return values;
}

/** Updates `position` at a section header or a brace, and adds a new top-level value of [libdefaults] to `values`. */
function readLine(line: string, position: Position, values: Map<string, string>): void {
  if (line.startsWith('[')) [position.section, position.depth] = [line.toLowerCase().replace(/\s/g, ''), 0];
  else if (line.endsWith('{')) position.depth++;
  else if (line.startsWith('}')) position.depth = Math.max(0, position.depth - 1);
  else if (position.section.startsWith('[libdefaults]') && position.depth === 0) {
    const [, name, value = ''] = /^(\w+)\s*=\s*(.*)/.exec(line) ?? [];
    if (name !== undefined && !values.has(name)) values.set(name, value.replace(/^(["'])(.*)\1$/, '$2'));
  }
}

/** Reads a list of names, aliases and families. A leading minus sign removes the types. */
function typesOf(list: string): EncryptionType[] {
  const words = list.toLowerCase().split(/[\s,]+/);
  return ENCRYPTION_TYPES.filter(({ id, name, hash }) => {
    const [cipher, family] = [name.slice(0, 6), hash === 'sha1' ? 'sha1' : 'sha2'];
    const names = [
      'default',
      'aes',
      `aes-${family}`,
      `${id}`,
      name,
      `${cipher}-${family}`,
      ...(hash === 'sha1' ? [`${cipher}-cts`] : []),
    ];
    return words.findLast((word) => names.includes(word.replace(/^[+-]/, '')))?.startsWith('-') === false;
  });
}
