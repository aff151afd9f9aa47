/**
 * Reads Java's JKS format: a header, a list of key and certificate entries, and a SHA-1 digest that is keyed with the
 * store password. Only the private keys are encrypted, so a trust store can be read without its password.
 */
import type { KeyObject, X509Certificate } from 'node:crypto';
import { childrenOf, octetsOf, oidOf, readElement } from '../der.ts';
import { unsupportedAlgorithm } from './password-encryption.ts';
import {
  checkEntryCount,
  type KeyEntry,
  PasswordError,
  parseCertificate,
  parsePrivateKey,
  type Store,
  StoreError,
  utf16BigEndian,
} from './store.ts';

export const JKS_MAGIC = 0xfeedfeed;

const KEY_ENTRY = 1;
const TRUSTED_ENTRY = 2;
const TIMESTAMP_BYTES = 8;
const SHA1_BYTES = 20;
const KEY_PROTECTOR = '1.3.6.1.4.1.42.2.17.1.1';
/** The format hashes this text between the password and the content. */
const DIGEST_WHITENER = 'Mighty Aphrodite';

class Cursor {
  offset = 0;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  take(length: number): Buffer {
    if (this.offset + length > this.#bytes.length) throw new StoreError('It is truncated or damaged.');
    this.offset += length;
    return this.#bytes.subarray(this.offset - length, this.offset);
  }

  uint32(): number {
    return this.take(4).readUInt32BE();
  }

  skipText(): void {
    this.take(this.take(2).readUInt16BE());
  }
}

/** Without a password, the store's integrity is not checked, as in Java. */
export function readJks(file: Buffer, password: string | null): Store {
  const cursor = new Cursor(file);
  cursor.uint32();
  const version = cursor.uint32();
  if (version !== 1 && version !== 2) throw new StoreError('It has an unknown JKS version.');
  let certificateCount = 0;
  const readCertificate = (): X509Certificate => {
    checkEntryCount(++certificateCount);
    // Version 2 names the type of each certificate, which is always X.509.
    if (version === 2) cursor.skipText();
    return parseCertificate(cursor.take(cursor.uint32()));
  };

  const keys: KeyEntry[] = [];
  const trusted: X509Certificate[] = [];
  const entryCount = cursor.uint32();
  checkEntryCount(entryCount);
  for (let entry = 0; entry < entryCount; entry++) {
    const kind = cursor.uint32();
    cursor.skipText();
    cursor.take(TIMESTAMP_BYTES);
    if (kind === TRUSTED_ENTRY) {
      trusted.push(readCertificate());
    } else if (kind === KEY_ENTRY) {
      const protectedKey = cursor.take(cursor.uint32());
      const chain: X509Certificate[] = [];
      for (let left = cursor.uint32(); left > 0; left--) chain.push(readCertificate());
      keys.push({ chain, readKey: async (keyPassword) => recoverKey(protectedKey, keyPassword ?? '') });
    } else {
      throw new StoreError('It has an entry of an unknown kind.');
    }
  }

  const content = file.subarray(0, cursor.offset);
  const digest = cursor.take(SHA1_BYTES);
  if (password !== null) checkDigest(digest, [utf16BigEndian(password), Buffer.from(DIGEST_WHITENER), content]);
  return { keys, trusted };
}

/**
 * Decrypts a private key. The protected form has three parts: a salt, the encrypted key and a digest of the plain key.
 * The key is encrypted by XOR with a chain of SHA-1 hashes, which is computed from the password and the salt.
 */
function recoverKey(protectedKey: Buffer, password: string): KeyObject {
  const [algorithm, data] = childrenOf(readElement(protectedKey));
  const oid = oidOf(childrenOf(algorithm)[0]);
  if (oid !== KEY_PROTECTOR) unsupportedAlgorithm(oid);
  const bytes = octetsOf(data);
  if (bytes.length <= 2 * SHA1_BYTES) throw new StoreError('Its private key is truncated.');
  const secret = utf16BigEndian(password);
  const key = Buffer.from(bytes.subarray(SHA1_BYTES, -SHA1_BYTES));
  let mask = bytes.subarray(0, SHA1_BYTES);
  for (let index = 0; index < key.length; index++) {
    if (index % SHA1_BYTES === 0) mask = sha1([secret, mask]);
    key[index] = key[index]! ^ mask[index % SHA1_BYTES]!;
  }
  checkDigest(bytes.subarray(-SHA1_BYTES), [secret, key]);
  return parsePrivateKey(key);
}

function checkDigest(expected: Buffer, parts: readonly Buffer[]): void {
  if (!process.getBuiltinModule('node:crypto').timingSafeEqual(expected, sha1(parts))) throw new PasswordError();
}

function sha1(parts: readonly Buffer[]): Buffer {
  return process.getBuiltinModule('node:crypto').hash('sha1', Buffer.concat(parts), 'buffer');
}
