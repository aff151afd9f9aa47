/**
 * What a server keeps of a SCRAM password (RFC 5802): salt and iterations, and two keys from which the password cannot be had.
 *
 *     saltedPassword = PBKDF2(password, salt, iterations)      storedKey = H(HMAC(saltedPassword, 'Client Key'))
 *                                                              serverKey = HMAC(saltedPassword, 'Server Key')
 *
 * As in Kafka, the password is taken as it is: without SASLprep.
 */
import type { UserScramCredentialRecord } from '../wire/schema/user-scram-credential-record.ts';

export interface ScramMechanism {
  readonly name: 'SCRAM-SHA-256' | 'SCRAM-SHA-512';
  /** In records and requests. */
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
  /** The password itself, or what PBKDF2 made of it. */
  readonly password: { readonly text: string } | { readonly salted: Buffer };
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
