/** Reads the PEM files that `--ca` and librdkafka's settings name. Every failure is a ConfigError. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigError } from '../../../config/config-key.ts';
import { readFailure } from '../../../config/sources/read-failure.ts';
import { readTextFile } from '../../../io/limited-read.ts';
import { MAX_STORE_BYTES } from '../../../security/tls/key-material.ts';
import { looksLikePem, readPemCertificates } from '../../../security/tls/stores/pem.ts';
import { StoreError } from '../../../security/tls/stores/store.ts';

export interface PemFile {
  /** The flag or setting, for messages. */
  readonly name: string;
  readonly path: string;
}

export function readPemFile(file: PemFile): string {
  // The other errors quote the path, and would reveal a pasted private key.
  if (looksLikePem(file.path)) throw new ConfigError(`${file.name} must name a file, but it holds PEM text.`);
  try {
    return readTextFile(file.path, MAX_STORE_BYTES);
  } catch (error) {
    throw loadError(file, readFailure(error, 'This user'));
  }
}

/** As in OpenSSL, the path may also be a directory in which the certificates are named after their hashes. */
export function readAuthorities({ name, path }: PemFile): string[] {
  const hashed = namesIn(path).filter((entry) => /^[0-9a-f]{8}\.\d+$/.test(entry));
  const paths = hashed.length === 0 ? [path] : hashed.map((entry) => join(path, entry));
  return paths.flatMap((each) => readCertificates({ name, path: each }));
}

function readCertificates(file: PemFile): string[] {
  try {
    return readPemCertificates(readPemFile(file)).map(String);
  } catch (error) {
    throw error instanceof StoreError ? loadError(file, error.message) : error;
  }
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}

function loadError({ name, path }: PemFile, reason: string): ConfigError {
  return new ConfigError(`Cannot load "${path}" (${name}). ${reason}`);
}
