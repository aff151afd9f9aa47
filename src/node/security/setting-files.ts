import { readRegularFile } from '../../io/regular-file.ts';
import { MAX_STORE_BYTES } from '../../security/tls/key-material.ts';

/**
 * Reads a key store, trust store, keytab, krb5.conf, JAAS file or JWKS file. A dynamic config can name any path, so pipes, devices and
 * large files are refused. Throws an error that has a `code`.
 */
export function readSettingFile(path: string): Buffer {
  return readRegularFile(path, MAX_STORE_BYTES);
}
