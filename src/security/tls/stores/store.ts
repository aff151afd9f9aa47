/** What the readers of the three store formats (JKS, PKCS12 and PEM) have in common. */
import type { KeyObject, X509Certificate } from 'node:crypto';
import { md5Hex, NO_MD5 } from '../../../base/md5.ts';

export interface KeyEntry {
  /** The key's own certificate comes first. */
  readonly chain: readonly X509Certificate[];
  /** Decrypts the key. Only the entry in use is decrypted, because key derivation is slow by design. */
  readonly readKey: (password: string | null) => Promise<KeyObject>;
}

export interface Store {
  readonly keys: readonly KeyEntry[];
  readonly trusted: readonly X509Certificate[];
}

/** A store cannot be read. The message is a complete sentence and never includes content from the store. */
export class StoreError extends Error {
  override name = 'StoreError';
  /** The settings that the message names. */
  readonly settings: readonly string[];

  constructor(message: string, setting?: string) {
    super(message);
    this.settings = setting === undefined ? [] : [setting];
  }
}

/** A password is wrong or missing. The caller knows which setting it came from. */
export class PasswordError extends Error {
  override name = 'PasswordError';
}

/** The maximum number of entries in a store. For comparison, Java's own cacerts file has about 150 entries. */
export const MAX_ENTRIES = 2000;

export function checkEntryCount(count: number): void {
  if (count > MAX_ENTRIES) throw new StoreError(`It has more than ${MAX_ENTRIES} entries.`);
}

export function parseCertificate(der: Buffer): X509Certificate {
  const { X509Certificate } = process.getBuiltinModule('node:crypto');
  try {
    const certificate = new X509Certificate(der);
    // Node decodes the public key on first use. Reading it here detects a damaged key while the store is loaded.
    void certificate.publicKey;
    return certificate;
  } catch {
    throw new StoreError('It contains a damaged certificate.');
  }
}

export function parsePrivateKey(der: Buffer, type: 'pkcs8' | 'pkcs1' | 'sec1' = 'pkcs8'): KeyObject {
  try {
    return process.getBuiltinModule('node:crypto').createPrivateKey({ key: der, format: 'der', type });
  } catch {
    throw new StoreError('Its private key is damaged or of an unsupported type.');
  }
}

/** Throws StoreError if OpenSSL has no MD5, which the older encryption schemes need. */
export function assertMd5(): void {
  if (md5Hex('') !== null) return;
  throw new StoreError(
    `Its encryption needs MD5, ${NO_MD5}. On a machine that has MD5, encrypt the key again with "openssl pkcs8 -topk8".`,
  );
}

/** Java and PKCS12 hash a password as big-endian UTF-16. */
export function utf16BigEndian(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16();
}
