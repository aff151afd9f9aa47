/** The functions that derive keys from the passwords of stores. None of them blocks the event loop. */
import { type DerElement, integerOf } from '../der.ts';
import { StoreError } from './store.ts';

export interface Digest {
  readonly name: string;
  readonly blockBytes: number;
}

export interface Derivation {
  readonly digest: Digest;
  readonly password: Buffer;
  readonly salt: Buffer;
  readonly iterations: number;
}

export const MD5: Digest = { name: 'md5', blockBytes: 64 };
export const SHA1: Digest = { name: 'sha1', blockBytes: 64 };
export const SHA224: Digest = { name: 'sha224', blockBytes: 64 };
export const SHA256: Digest = { name: 'sha256', blockBytes: 64 };
export const SHA384: Digest = { name: 'sha384', blockBytes: 128 };
export const SHA512: Digest = { name: 'sha512', blockBytes: 128 };

/** The purposes for which `pkcs12Kdf` derives bytes. RFC 7292, appendix B.3, defines these ID values. */
export const Purpose = { KEY: 1, IV: 2, MAC: 3 } as const;

/** The highest iteration count that is accepted, as in Java. By default, keytool uses at most 100,000 iterations. */
const MAX_ITERATIONS = 5_000_000;
/** The number of hashes to compute before yielding to the event loop. They take one or two milliseconds. */
const HASHES_PER_SLICE = 1000;

export function iterationsOf(element: DerElement | undefined): number {
  const iterations = integerOf(element);
  if (iterations < 1 || iterations > MAX_ITERATIONS) {
    throw new StoreError(`Its iteration count of ${iterations} is not between 1 and ${MAX_ITERATIONS}.`);
  }
  return iterations;
}

/** RFC 8018, section 5.1. */
export function pbkdf1({ digest, password, salt, iterations }: Derivation): Promise<Buffer> {
  return hashRepeatedly(digest, Buffer.concat([password, salt]), iterations);
}

/** RFC 8018, section 5.2. */
export function pbkdf2({ digest, password, salt, iterations }: Derivation, length: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    process.getBuiltinModule('node:crypto').pbkdf2(password, salt, iterations, length, digest.name, (error, key) => {
      if (error === null) resolve(key);
      else reject(error);
    });
  });
}

/** The key derivation function of PKCS12 (RFC 7292, appendix B.2), which Node does not expose. */
export async function pkcs12Kdf(
  { digest, password, salt, iterations }: Derivation,
  purpose: (typeof Purpose)[keyof typeof Purpose],
  length: number,
): Promise<Buffer> {
  const { blockBytes } = digest;
  const fillBlocks = (bytes: Buffer) =>
    bytes.length === 0 ? bytes : Buffer.alloc(Math.ceil(bytes.length / blockBytes) * blockBytes, bytes);
  const input = Buffer.concat([Buffer.alloc(blockBytes, purpose), fillBlocks(salt), fillBlocks(password)]);
  let output = Buffer.alloc(0);
  while (output.length < length) {
    const hash = await hashRepeatedly(digest, input, iterations);
    output = Buffer.concat([output, hash]);
    // Treat each block of the salt and the password as a big-endian number. Repeat the hash to the length of a block,
    // and add that number plus one to each block.
    for (let block = blockBytes; block < input.length; block += blockBytes) {
      let carry = 1;
      for (let index = blockBytes - 1; index >= 0; index--) {
        carry += input[block + index]! + hash[index % hash.length]!;
        input[block + index] = carry & 0xff;
        carry >>= 8;
      }
    }
  }
  return output.subarray(0, length);
}

async function hashRepeatedly({ name }: Digest, input: Buffer, iterations: number): Promise<Buffer> {
  const { hash, subtle } = process.getBuiltinModule('node:crypto');
  const value = hash(name, input, 'buffer');
  for (let done = 1; done < iterations; done++) {
    // The buffer is reused. Opening a store from Java 8 takes 350,000 hashes, and allocating a buffer for each hash
    // would more than double the time.
    value.write(hash(name, value, 'binary'), 'binary');
    // This digest is awaited only to yield to the event loop. A timer is not used, because a test that embeds the
    // broker may have installed fake timers.
    if (done % HASHES_PER_SLICE === 0) await subtle.digest('SHA-256', value);
  }
  return value;
}
