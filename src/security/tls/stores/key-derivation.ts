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

/** The diversifiers of RFC 7292, appendix B.3. */
export const Purpose = { KEY: 1, IV: 2, MAC: 3 } as const;

/** Java has the same limit. Its keytool uses at most 100,000 iterations by default. */
const MAX_ITERATIONS = 5_000_000;
/** This many hashes of one block take one or two milliseconds. */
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

/** RFC 7292, appendix B.2. Node has no binding for it. */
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
    // Each block of the salt and the password is a big-endian number, to which the repeated hash plus one is added.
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
    // A store from Java 8 needs 350,000 hashes, and allocating a buffer for each would more than double the time.
    value.write(hash(name, value, 'binary'), 'binary');
    // A round trip through the thread pool yields to the event loop without a timer, which a user's test may have faked.
    if (done % HASHES_PER_SLICE === 0) await subtle.digest('SHA-256', value);
  }
  return value;
}
