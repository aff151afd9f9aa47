/** Verifies JWTs that are signed with Ed448 keys, which `jose` does not support. It still checks their claims. */
import { createPublicKey, KeyObject, verify } from 'node:crypto';
import {
  decodeProtectedHeader,
  errors,
  type FlattenedJWSInput,
  type JWK,
  type JWSHeaderParameters,
  type JWTPayload,
  type JWTVerifyGetKey,
  type JWTVerifyOptions,
  UnsecuredJWT,
} from 'jose';

/** A signature has 114 bytes. */
const TOKEN = /^([\w-]+)\.([\w-]+)\.([\w-]{152})$/;
const UNSECURED_HEADER = Buffer.from('{"alg":"none"}').toString('base64url');

export function isEd448({ alg }: JWSHeaderParameters, token: FlattenedJWSInput): boolean {
  return alg === 'EdDSA' && TOKEN.test(`${token.protected}.${token.payload}.${token.signature}`);
}

function hasSigned(key: unknown, token: FlattenedJWSInput): boolean {
  if (!(key instanceof KeyObject) || key.asymmetricKeyType !== 'ed448') return false;
  return verify(
    null,
    Buffer.from(`${token.protected}.${token.payload}`),
    key,
    Buffer.from(token.signature, 'base64url'),
  );
}

/** A token without a key id may match several keys, so this prefers the one that signed it. */
export function ed448Key(jwks: readonly JWK[], { kid }: JWSHeaderParameters, token: FlattenedJWSInput): KeyObject {
  const keys = jwks
    .filter((jwk) => jwk.crv === 'Ed448' && (kid === undefined || jwk.kid === kid))
    .filter(({ alg = 'EdDSA', use = 'sig', key_ops }) => alg === 'EdDSA' && use === 'sig' && key_ops?.length !== 0)
    .map((jwk) => createPublicKey({ key: jwk, format: 'jwk' }));
  if (keys[0] === undefined) throw new errors.JWKSNoMatchingKey();
  return keys.find((key) => hasSigned(key, token)) ?? keys[0];
}

/** Returns null for any other kind of token. */
export async function verifyEd448(
  text: string,
  keys: JWTVerifyGetKey,
  options: JWTVerifyOptions,
): Promise<JWTPayload | null> {
  const [, encodedHeader = '', payload = '', signature] = TOKEN.exec(text) ?? [];
  if (signature === undefined) return null;
  const [header, token] = [decodeProtectedHeader(text), { protected: encodedHeader, payload, signature }];
  if (!isEd448(header, token) || header.crit !== undefined) return null;
  if (!hasSigned(await keys({ ...header, alg: 'EdDSA' }, token), token))
    throw new errors.JWSSignatureVerificationFailed();
  return UnsecuredJWT.decode(`${UNSECURED_HEADER}.${payload}.`, options).payload;
}
