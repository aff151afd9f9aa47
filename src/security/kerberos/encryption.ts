/** The four AES encryption types of Kerberos: two with SHA-1 (RFC 3961 and 3962), and two with SHA-2 (RFC 8009). */
import { createHmac, pbkdf2 } from 'node:crypto';
import type { Random } from '../../base/random.ts';
import { isSameSecret } from '../sasl/scram-keys.ts';
import { BLOCK_BYTES, decryptCts, encryptCts } from './aes-cts.ts';
import { Refusal } from './refusal.ts';

export interface EncryptionType {
  readonly id: number;
  readonly name: string;
  readonly hash: 'sha1' | 'sha256' | 'sha384';
  readonly keyBytes: number;
  readonly macBytes: number;
  readonly checksumId: number;
}

export interface Key {
  readonly type: EncryptionType;
  readonly bytes: Buffer;
}

export const ENCRYPTION_TYPES: readonly EncryptionType[] = [
  { id: 18, name: 'aes256-cts-hmac-sha1-96', hash: 'sha1', keyBytes: 32, macBytes: 12, checksumId: 16 },
  { id: 17, name: 'aes128-cts-hmac-sha1-96', hash: 'sha1', keyBytes: 16, macBytes: 12, checksumId: 15 },
  { id: 20, name: 'aes256-cts-hmac-sha384-192', hash: 'sha384', keyBytes: 32, macBytes: 24, checksumId: 20 },
  { id: 19, name: 'aes128-cts-hmac-sha256-128', hash: 'sha256', keyBytes: 16, macBytes: 16, checksumId: 19 },
];

const UNSUPPORTED_NAMES: Readonly<Record<number, string>> = {
  1: 'des-cbc-crc',
  2: 'des-cbc-md4',
  3: 'des-cbc-md5',
  16: 'des3-cbc-sha1',
  23: 'rc4-hmac',
  24: 'rc4-hmac-exp',
  25: 'camellia128-cts-cmac',
  26: 'camellia256-cts-cmac',
};

/** The key usage numbers of RFC 4120, section 7.5.1, and RFC 4121, section 2. */
export const Usage = {
  TIMESTAMP: 1,
  TICKET: 2,
  AS_REPLY: 3,
  TGS_CHECKSUM: 6,
  TGS_AUTHENTICATOR: 7,
  TGS_REPLY: 8,
  TGS_REPLY_WITH_SUBKEY: 9,
  AUTHENTICATOR: 11,
  AP_REPLY: 12,
  ACCEPTOR_WRAP: 22,
  INITIATOR_WRAP: 24,
} as const;

const PURPOSES = { checksum: 0x99, encryption: 0xaa, integrity: 0x55 } as const;

export function findType(id: number): EncryptionType | undefined {
  return ENCRYPTION_TYPES.find((type) => type.id === id);
}

export function typeName(id: number): string {
  return findType(id)?.name ?? UNSUPPORTED_NAMES[id] ?? `number ${id}`;
}

/** Throws Refusal. `subject` names what uses the type. */
export function supportedType(id: number, subject: string): EncryptionType {
  const type = findType(id);
  if (type !== undefined) return type;
  throw new Refusal(
    'ETYPE_NOSUPP',
    `${subject} has the unsupported encryption type ${typeName(id)}; enable AES for both principals in the KDC and in krb5.conf`,
  );
}

/** Stretches or folds the input: its copies, each rotated by 13 more bits, are summed in ones' complement. */
export function nFold(input: Buffer, size: number): Buffer {
  const [inputBits, outputBits] = [BigInt(input.length * 8), BigInt(size * 8)];
  let copy = BigInt(`0x${input.toString('hex')}`);
  let copies = 0n;
  const shift = 13n % inputBits;
  for (let bits = 0n; bits === 0n || bits % outputBits !== 0n; bits += inputBits) {
    copies = (copies << inputBits) | copy;
    copy = BigInt.asUintN(input.length * 8, (copy >> shift) | (copy << (inputBits - shift)));
  }
  while (copies >> outputBits > 0n) copies = (copies >> outputBits) + BigInt.asUintN(size * 8, copies);
  return Buffer.from(copies.toString(16).padStart(size * 2, '0'), 'hex');
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function derive({ type, bytes }: Key, label: Buffer, size: number): Buffer {
  if (type.hash !== 'sha1') {
    const input = Buffer.concat([uint32(1), label, Buffer.of(0), uint32(size * 8)]);
    return createHmac(type.hash, bytes).update(input).digest().subarray(0, size);
  }
  const first = encryptCts(bytes, nFold(label, BLOCK_BYTES));
  return size === BLOCK_BYTES ? first : Buffer.concat([first, encryptCts(bytes, first)]);
}

function keyFor(key: Key, usage: number, purpose: keyof typeof PURPOSES): Buffer {
  const { hash, keyBytes, macBytes } = key.type;
  const label = Buffer.concat([uint32(usage), Buffer.of(PURPOSES[purpose])]);
  return derive(key, label, hash === 'sha1' || purpose === 'encryption' ? keyBytes : macBytes);
}

function mac(key: Key, usage: number, purpose: 'checksum' | 'integrity', data: Buffer): Buffer {
  const { hash, macBytes } = key.type;
  return createHmac(hash, keyFor(key, usage, purpose))
    .update(data)
    .digest()
    .subarray(0, macBytes);
}

/** RFC 3962 authenticates the plaintext, and RFC 8009 the IV and the ciphertext. */
function integrityTag(key: Key, usage: number, { plain, sealed }: { plain: Buffer; sealed: Buffer }): Buffer {
  const data = key.type.hash === 'sha1' ? plain : Buffer.concat([Buffer.alloc(BLOCK_BYTES), sealed]);
  return mac(key, usage, 'integrity', data);
}

export function checksum(key: Key, usage: number, data: Buffer): Buffer {
  return mac(key, usage, 'checksum', data);
}

export function encrypt(key: Key, usage: number, message: Buffer, random: Pick<Random, 'bytes'>): Buffer {
  const plain = Buffer.concat([random.bytes(BLOCK_BYTES), message]);
  const sealed = encryptCts(keyFor(key, usage, 'encryption'), plain);
  return Buffer.concat([sealed, integrityTag(key, usage, { plain, sealed })]);
}

/** Returns null if the key is wrong or the ciphertext was altered. */
export function decrypt(key: Key, usage: number, cipher: Buffer): Buffer | null {
  const end = cipher.length - key.type.macBytes;
  if (end < BLOCK_BYTES) return null;
  const sealed = cipher.subarray(0, end);
  const plain = decryptCts(keyFor(key, usage, 'encryption'), sealed);
  const isIntact = isSameSecret(integrityTag(key, usage, { plain, sealed }), cipher.subarray(end));
  return isIntact ? plain.subarray(BLOCK_BYTES) : null;
}

export async function keyFromPassword(
  type: EncryptionType,
  password: string,
  salt: Buffer,
  iterations: number = type.hash === 'sha1' ? 4096 : 32_768,
): Promise<Key> {
  const fullSalt = type.hash === 'sha1' ? salt : Buffer.concat([Buffer.from(`${type.name}\0`), salt]);
  const bytes = await new Promise<Buffer>((resolve, reject) =>
    pbkdf2(password, fullSalt, iterations, type.keyBytes, type.hash, (error, key) =>
      error ? reject(error) : resolve(key),
    ),
  );
  return { type, bytes: derive({ type, bytes }, Buffer.from('kerberos'), type.keyBytes) };
}
