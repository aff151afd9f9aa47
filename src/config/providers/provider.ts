/** The three config providers that Kafka ships: a properties file, a directory of files, and the environment. */

import { isAbsolute, join, relative, resolve, sep } from 'node:path';
import { PackageLoadError } from '../../base/packages.ts';
import { compileExpression, ExpressionError } from '../../base/re2.ts';
import { decodeText } from '../../base/text-file.ts';
import { ConfigError, settingError } from '../config-key.ts';
import { elementsOf } from '../config-value.ts';
import { parseProperties } from '../sources/properties.ts';
import { decodeProperties } from '../sources/properties-encoding.ts';
import { readFailure } from '../sources/read-failure.ts';

/** Access to files and environment variables. The file functions throw errors that have a `code`. */
export interface ProviderAccess {
  readFile(path: string, maxBytes: number): Buffer;
  /** Returns the absolute path without symbolic links. */
  realPath(path: string): string;
  variable(name: string): string | undefined;
}

/** The parts of a reference, `${alias:path:key}` or `${alias:key}`, that identify the value to look up. */
export interface Lookup {
  readonly path: string;
  readonly key: string;
}

/** The file or environment variable that a lookup would read. */
export type Target = { readonly file: string } | { readonly variable: string };

export interface Provider {
  /**
   * The name of the parameter that restricts which paths or variables the provider may read, or null if that parameter
   * is not set.
   */
  readonly limit: string | null;
  /** Throws ConfigError. */
  targetOf(lookup: Lookup): Target;
  allows(target: Target): boolean;
  /** Throws ConfigError. */
  read(lookup: Lookup): string;
}

const PACKAGE = 'org.apache.kafka.common.config.provider.';
const FILE = `${PACKAGE}FileConfigProvider`;
const DIRECTORY = `${PACKAGE}DirectoryConfigProvider`;
const ENVIRONMENT = `${PACKAGE}EnvVarConfigProvider`;
const MAX_FILE_BYTES = 1024 * 1024;

/** Builds the provider that `config.providers.<alias>.*` describes, or returns null if it has no class. */
export function createProvider(
  alias: string,
  settings: ReadonlyMap<string, string>,
  access: ProviderAccess,
): Provider | null {
  const prefix = `config.providers.${alias}.`;
  const className = settings.get(`${prefix}class`)?.trim();
  if (className === undefined) return null;
  if (className !== FILE && className !== DIRECTORY && className !== ENVIRONMENT) {
    const advice = `Ottla runs no Java classes. Use ${FILE}, ${DIRECTORY} or ${ENVIRONMENT}.`;
    throw ConfigError.invalid(`${prefix}class`, className, advice);
  }
  const limit = `${prefix}param.${className === ENVIRONMENT ? 'allowlist.pattern' : 'allowed.paths'}`;
  // An unknown parameter is an error, because a misspelled restriction would leave the provider unrestricted.
  const unknown = [...settings.keys()].find((name) => name.startsWith(`${prefix}param.`) && name !== limit);
  if (unknown !== undefined)
    throw settingError(`${unknown} is not known. The only parameter is ${limit}.`, unknown, limit);
  const text = settings.get(limit);
  return className === ENVIRONMENT
    ? environmentProvider(limit, text, access)
    : fileProvider({ isDirectory: className === DIRECTORY, limit, paths: elementsOf(text ?? '') }, access);
}

function environmentProvider(limit: string, pattern: string | undefined, access: ProviderAccess): Provider {
  let matches = (_name: string) => true;
  try {
    if (pattern !== undefined) matches = compileExpression(pattern);
  } catch (error) {
    if (error instanceof PackageLoadError) throw settingError(`${limit} cannot be enforced. ${error.message}`, limit);
    if (!(error instanceof ExpressionError)) throw error;
    throw ConfigError.invalid(limit, pattern ?? null, `Use a regular expression in RE2 syntax (${error.message}).`);
  }
  return {
    limit: pattern === undefined ? null : limit,
    targetOf({ path, key }) {
      if (path !== '') throw new ConfigError('An environment variable has neither a path nor a default value.');
      return { variable: key };
    },
    allows: (target) => 'variable' in target && matches(target.variable),
    read({ key }) {
      const value = access.variable(key);
      if (value === undefined) throw new ConfigError('The environment variable is not set.');
      return value;
    },
  };
}

function fileProvider(
  { isDirectory, limit, paths }: { isDirectory: boolean; limit: string; paths: readonly string[] },
  access: ProviderAccess,
): Provider {
  const realPath = (path: string): string | null => {
    try {
      return access.realPath(path);
    } catch {
      return null;
    }
  };

  const roots = paths.flatMap((path) => {
    const real = isAbsolute(path) ? realPath(path) : null;
    if (real === null) throw ConfigError.invalid(limit, path, 'List absolute paths that exist.');
    return [real, path];
  });

  const fileOf = ({ path, key }: Lookup): string => {
    if (path === '') throw new ConfigError('The reference needs both a path and a key, separated by a colon.');
    if (isDirectory && /[/\\]/.test(key)) throw new ConfigError('The key must be the name of a file in the directory.');
    // Symbolic links are resolved before the check, so that a link cannot lead out of the allowed paths.
    const file = resolve(isDirectory ? join(path, key) : path);
    return realPath(file) ?? file;
  };

  // Parsing takes much longer than reading, and many references usually name the same file.
  let parsed: { readonly bytes: Buffer; readonly properties: ReadonlyMap<string, string> } | null = null;
  return {
    limit: paths.length === 0 ? null : limit,
    targetOf: (lookup) => ({ file: fileOf(lookup) }),
    allows: (target) => 'file' in target && (paths.length === 0 || roots.some((root) => contains(root, target.file))),
    read(lookup) {
      const file = fileOf(lookup);
      let bytes: Buffer;
      try {
        bytes = access.readFile(file, MAX_FILE_BYTES);
      } catch (error) {
        throw new ConfigError(readFailure(error));
      }

      if (isDirectory) return decodeText(bytes);
      if (parsed?.bytes.equals(bytes) !== true) parsed = { bytes, properties: propertiesOf(bytes) };
      const value = parsed.properties.get(lookup.key);
      if (value === undefined) throw new ConfigError('The file has no such key.');
      return value;
    },
  };
}

function contains(root: string, file: string): boolean {
  const path = relative(root, file);
  return !isAbsolute(path) && path.split(sep)[0] !== '..';
}

function propertiesOf(bytes: Buffer): Map<string, string> {
  try {
    return parseProperties(decodeProperties(bytes));
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new ConfigError('The file is not a valid properties file.');
  }
}
