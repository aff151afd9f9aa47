/**
 * The server-side form of a SCRAM password (RFC 5802): the salt, the iteration count, and two keys from which the
 * password cannot be recovered.
 *
 *     saltedPassword = PBKDF2(password, salt, iterations)      storedKey = H(HMAC(saltedPassword, 'Client Key'))
 *                                                              serverKey = HMAC(saltedPassword, 'Server Key')
 *
 * As in Apache Kafka, the password is not normalised with SASLprep.
 */
import type { Random } from '../base/random.ts';
import type { UserScramCredentialRecord } from '../wire/schema/user-scram-credential-record.ts';

export interface ScramMechanism {
  readonly name: 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
  /** The mechanism's number in records and requests. */
  readonly type: number;
  readonly hash: 'sha256' | 'sha512';
  readonly hashBytes: number;
  readonly iterationsMin: number;
  readonly iterationsMax: number;
}

export const scramMechanisms: readonly ScramMechanism[] = [
  { name: 'SCRAM-SHA-256', type: 1, hash: 'sha256', hashBytes: 32, iterationsMin: 4096, iterationsMax: 16_384 },
  { name: 'SCRAM-SHA-512', type: 2, hash: 'sha512', hashBytes: 64, iterationsMin: 4096, iterationsMax: 16_384 },
];

export interface ScramSecret {
  readonly salt: Buffer;
  readonly iterations: number;
  /** The plain password, or the result of applying PBKDF2 to it. */
  readonly password: { readonly text: string } | { readonly salted: Buffer };
}

/** Returns 20 printable characters. Kafka's salts are text too, and some clients, such as kafka-ts, decode them as UTF-8. */
export function newScramSalt(random: Random): Buffer {
  return Buffer.from(random.bytes(15).toString('base64url'));
}

export function newScramCredential(
  name: string,
  { type: mechanism, hash, hashBytes }: ScramMechanism,
  { salt, iterations, password }: ScramSecret,
): UserScramCredentialRecord {
  const { createHash, createHmac, pbkdf2Sync } = process.getBuiltinModule('node:crypto');
  const salted = 'salted' in password ? password.salted : pbkdf2Sync(password.text, salt, iterations, hashBytes, hash);
  const hmac = (text: string): Buffer => createHmac(hash, salted).update(text).digest();
  const storedKey = createHash(hash).update(hmac('Client Key')).digest();
  return { name, mechanism, salt, storedKey, serverKey: hmac('Server Key'), iterations };
}
