/** Decrypts password-protected PKCS8 keys and PKCS12 content. It supports PBES1, PBES2 and the schemes of PKCS12. */
import type { KeyObject } from 'node:crypto';
import { childrenOf, type DerElement, DerError, octetsOf, oidOf, readElement, Tag } from '../der.ts';
import {
  type Digest,
  iterationsOf,
  MD5,
  Purpose,
  pbkdf1,
  pbkdf2,
  pkcs12Kdf,
  SHA1,
  SHA224,
  SHA256,
  SHA384,
  SHA512,
} from './key-derivation.ts';
import { decryptRc2Cbc } from './rc2.ts';
import { assertMd5, PasswordError, parsePrivateKey, StoreError, utf16BigEndian } from './store.ts';

interface Cipher {
  readonly name: string;
  readonly keyBytes: number;
  readonly blockBytes: number;
}

interface KeyedCipher {
  readonly cipher: Cipher;
  readonly key: Buffer;
  readonly iv: Buffer;
}

const TRIPLE_DES: Cipher = { name: 'des-ede3-cbc', keyBytes: 24, blockBytes: 8 };
const RC2 = 'rc2-cbc';
const PBES2 = '1.2.840.113549.1.5.13';
const PBKDF2 = '1.2.840.113549.1.5.12';

const PKCS12_CIPHERS: Readonly<Record<string, Cipher>> = {
  '1.2.840.113549.1.12.1.3': TRIPLE_DES,
  '1.2.840.113549.1.12.1.4': { name: 'des-ede-cbc', keyBytes: 16, blockBytes: 8 },
  '1.2.840.113549.1.12.1.5': { name: RC2, keyBytes: 16, blockBytes: 8 },
  '1.2.840.113549.1.12.1.6': { name: RC2, keyBytes: 5, blockBytes: 8 },
};
/**
 * The digests of the two supported PBES1 schemes, by OID. Both schemes encrypt with single DES. The MD5 scheme was the
 * default of `openssl pkcs8` before OpenSSL 1.1.
 */
const PBES1_DIGESTS: Readonly<Record<string, Digest>> = {
  '1.2.840.113549.1.5.3': MD5,
  '1.2.840.113549.1.5.10': SHA1,
};
const PBES2_CIPHERS: Readonly<Record<string, Cipher>> = {
  '1.2.840.113549.3.7': TRIPLE_DES,
  '2.16.840.1.101.3.4.1.2': { name: 'aes-128-cbc', keyBytes: 16, blockBytes: 16 },
  '2.16.840.1.101.3.4.1.22': { name: 'aes-192-cbc', keyBytes: 24, blockBytes: 16 },
  '2.16.840.1.101.3.4.1.42': { name: 'aes-256-cbc', keyBytes: 32, blockBytes: 16 },
};
const PBKDF2_DIGESTS: Readonly<Record<string, Digest>> = {
  '1.2.840.113549.2.7': SHA1,
  '1.2.840.113549.2.8': SHA224,
  '1.2.840.113549.2.9': SHA256,
  '1.2.840.113549.2.10': SHA384,
  '1.2.840.113549.2.11': SHA512,
};

export function unsupportedAlgorithm(oid: string): never {
  throw new StoreError(
    `It is protected with an unsupported algorithm (OID ${oid}). Export it again with the defaults of keytool or OpenSSL.`,
  );
}

/**
 * Returns the encodings to try for a password. PKCS12 includes the terminating null character. OpenSSL also has a NULL
 * password, which has no bytes at all. As in Java, the empty password stands for both.
 */
export function pkcs12Passwords(password: string): Buffer[] {
  return [utf16BigEndian(`${password}\0`), ...(password === '' ? [Buffer.alloc(0)] : [])];
}

/** Decrypts an EncryptedPrivateKeyInfo. Without a password, the empty one is tried. */
export async function decryptPrivateKey(der: Buffer, password: string | null): Promise<KeyObject> {
  const [algorithm, data] = childrenOf(readElement(der));
  return parsePrivateKey((await decryptSequence(algorithm, octetsOf(data), password)).bytes);
}

/** Decrypts one ASN.1 sequence. Without a password, the empty one is tried. */
export async function decryptSequence(
  algorithm: DerElement | undefined,
  data: Buffer,
  password: string | null,
): Promise<DerElement> {
  for await (const cipher of deriveCiphers(algorithm, password ?? '')) {
    const sequence = tryDecrypt(cipher, data);
    if (sequence !== null) return sequence;
  }
  throw new PasswordError();
}

/** Returns null if the key is wrong. */
function tryDecrypt({ cipher, key, iv }: KeyedCipher, data: Buffer): DerElement | null {
  if (iv.length !== cipher.blockBytes || data.length === 0 || data.length % cipher.blockBytes !== 0) {
    throw new DerError('the encrypted data does not fit its cipher');
  }
  const padded = cipher.name === RC2 ? decryptRc2Cbc({ key, iv, data }) : decryptCbc({ cipher, key, iv }, data);
  // Padding alone cannot detect a wrong password, which gives valid padding once in 256 times. The plaintext must
  // therefore also be exactly one ASN.1 sequence.
  const padding = padded.at(-1)!;
  if (padded[0] === Tag.SEQUENCE && padding >= 1 && padding <= cipher.blockBytes) {
    try {
      const sequence = readElement(padded);
      if (sequence.bytes.length === padded.length - padding) return sequence;
    } catch (error) {
      if (!(error instanceof DerError)) throw error;
    }
  }
  return null;
}

function decryptCbc({ cipher, key, iv }: KeyedCipher, data: Buffer): Buffer {
  const decipher = process.getBuiltinModule('node:crypto').createDecipheriv(cipher.name, key, iv).setAutoPadding(false);
  return Buffer.concat([decipher.update(data), decipher.final()]);
}

/** Yields one key for each encoding of the password. */
async function* deriveCiphers(algorithm: DerElement | undefined, password: string): AsyncGenerator<KeyedCipher> {
  const [id, parameters] = childrenOf(algorithm);
  const oid = oidOf(id);
  const digest = PBES1_DIGESTS[oid];
  if (digest === MD5) assertMd5();
  if (oid === PBES2) {
    yield await derivePbes2(parameters, password);
  } else if (digest !== undefined) {
    const derived = await pbkdf1({ digest, password: Buffer.from(password), ...saltAndIterations(parameters) });
    // OpenSSL 3 disables single DES, so this uses Triple DES with three equal keys, which gives the same result.
    const key = Buffer.alloc(TRIPLE_DES.keyBytes, derived.subarray(0, 8));
    yield { cipher: TRIPLE_DES, key, iv: derived.subarray(8, 16) };
  } else {
    const cipher = PKCS12_CIPHERS[oid] ?? unsupportedAlgorithm(oid);
    for (const encoded of pkcs12Passwords(password)) {
      const derivation = { digest: SHA1, password: encoded, ...saltAndIterations(parameters) };
      yield {
        cipher,
        key: await pkcs12Kdf(derivation, Purpose.KEY, cipher.keyBytes),
        iv: await pkcs12Kdf(derivation, Purpose.IV, cipher.blockBytes),
      };
    }
  }
}

async function derivePbes2(parameters: DerElement | undefined, password: string): Promise<KeyedCipher> {
  const [keyDerivation, encryption] = childrenOf(parameters);
  const [kdfId, kdfParameters] = childrenOf(keyDerivation);
  if (oidOf(kdfId) !== PBKDF2) unsupportedAlgorithm(oidOf(kdfId));
  const [cipherId, iv] = childrenOf(encryption);
  const cipher = PBES2_CIPHERS[oidOf(cipherId)] ?? unsupportedAlgorithm(oidOf(cipherId));
  const hmac = childrenOf(kdfParameters).find(({ tag }) => tag === Tag.SEQUENCE);
  const hmacOid = hmac === undefined ? null : oidOf(childrenOf(hmac)[0]);
  const digest = hmacOid === null ? SHA1 : (PBKDF2_DIGESTS[hmacOid] ?? unsupportedAlgorithm(hmacOid));
  const derivation = { digest, password: Buffer.from(password), ...saltAndIterations(kdfParameters) };
  return { cipher, key: await pbkdf2(derivation, cipher.keyBytes), iv: octetsOf(iv) };
}

function saltAndIterations(parameters: DerElement | undefined): { salt: Buffer; iterations: number } {
  const [salt, iterations] = childrenOf(parameters);
  return { salt: octetsOf(salt), iterations: iterationsOf(iterations) };
}
