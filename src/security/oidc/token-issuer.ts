/**
 * Issues and checks the access tokens of `--oidc`, which are JWTs signed with ES256. The key derives from a secret that
 * all brokers share, so a token is valid on each of them and after a restart.
 */
import type { KeyObject } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { ConfigError } from '../../config/config-key.ts';
import { TokenError, type ValidToken } from '../sasl/oauthbearer-server.ts';
import { loggedName, SaslError } from '../sasl/sasl-error.ts';
import { isSameSecret } from '../sasl/scram-keys.ts';

export interface ClientCredentials {
  readonly id: string;
  readonly secret: string;
}

export interface Claims {
  readonly iss: string;
  readonly sub: string;
  readonly aud: string;
  readonly scope: string | undefined;
}

const SECRET_BYTES = 32;
const COORDINATE_BYTES = 32;
const TOKEN_LENGTH_MAX = 64 * 1024;
const dsaEncoding = 'ieee-p1363';

const encoded = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');

export class TokenIssuer {
  readonly jwks: { readonly keys: readonly object[] };
  readonly #crypto = process.getBuiltinModule('node:crypto');
  readonly #passwords: ReadonlyMap<string, string>;
  readonly #clock: Clock;
  readonly #audiences: readonly string[];
  readonly #key: KeyObject;
  readonly #header: string;

  /** Without `audiences`, any is accepted. Throws ConfigError unless `secret` is the Base64 of 32 bytes. */
  constructor(secret: string, passwords: ReadonlyMap<string, string>, clock: Clock, audiences: readonly string[] = []) {
    const { createECDH, createHash, createPrivateKey } = this.#crypto;
    const seed = Buffer.from(secret, 'base64');
    if (seed.length !== SECRET_BYTES) {
      throw new ConfigError(`ottlaOidcSecret must be the Base64 of ${SECRET_BYTES} random bytes.`);
    }
    const scalar = createHash('sha256').update(seed).digest();
    // A private key must be less than the order of the curve.
    scalar[0]! &= 0x7f;
    const pair = createECDH('prime256v1');
    pair.setPrivateKey(scalar);
    const point = pair.getPublicKey().subarray(1);
    const x = point.toString('base64url', 0, COORDINATE_BYTES);
    const publicKey = { crv: 'P-256', kty: 'EC', x, y: point.toString('base64url', COORDINATE_BYTES) };
    // The key id is the thumbprint of RFC 7638.
    const kid = createHash('sha256').update(JSON.stringify(publicKey)).digest('base64url');
    this.jwks = { keys: [{ ...publicKey, kid, alg: 'ES256', use: 'sig' }] };
    this.#key = createPrivateKey({ format: 'jwk', key: { ...publicKey, d: scalar.toString('base64url') } });
    this.#header = encoded({ alg: 'ES256', typ: 'JWT', kid });
    this.#passwords = passwords;
    this.#clock = clock;
    this.#audiences = audiences;
  }

  /** Returns the client's id if one of the readings of its credentials is right. Throws SaslError. */
  authenticate(readings: readonly ClientCredentials[]): string {
    const isKnown = ({ id }: ClientCredentials): boolean => this.#passwords.has(id);
    // Every comparison runs, so that the response time does not reveal which clients exist.
    const match = readings
      .filter(({ id, secret }) => isSameSecret(secret, this.#passwords.get(id) ?? ''))
      .find(isKnown);
    if (match !== undefined) return match.id;
    const known = readings.find(isKnown);
    if (known !== undefined) throw new SaslError(`wrong secret for client ${loggedName(known.id)}`);
    throw new SaslError(`unknown client ${loggedName(readings[0]?.id ?? '')}`);
  }

  issue(claims: Claims, lifetimeSeconds: number): string {
    const nowSeconds = this.#clock.nowMs() / 1000;
    // The expiry is rounded up, because a client may rely on the whole lifetime.
    const times = { iat: Math.floor(nowSeconds), exp: Math.ceil(nowSeconds) + lifetimeSeconds };
    const signed = `${this.#header}.${encoded({ ...claims, ...times })}`;
    const signature = this.#crypto.sign('sha256', Buffer.from(signed), { key: this.#key, dsaEncoding });
    return `${signed}.${signature.toString('base64url')}`;
  }

  /** Throws TokenError. The key proves the issuer, whose URL differs from broker to broker. */
  readonly validate = (token: string): ValidToken => {
    const parts = token.length > TOKEN_LENGTH_MAX ? [] : token.split('.', 4);
    const [header, payload = '', signature = ''] = parts;
    if (parts.length !== 3 || signature === '') throw new TokenError('it is not a signed JWT');
    if (header !== this.#header) throw new TokenError('it has an unknown key; get a token from /oauth/token');
    const bytes = Buffer.from(signature, 'base64url');
    const isSigned =
      bytes.toString('base64url') === signature &&
      this.#crypto.verify('sha256', Buffer.from(`${header}.${payload}`), { key: this.#key, dsaEncoding }, bytes);
    if (!isSigned) throw new TokenError('its signature is wrong');
    const { sub, aud, exp }: Claims & { exp: number } = JSON.parse(Buffer.from(payload, 'base64url').toString());
    if (!this.#passwords.has(sub)) throw new TokenError(`its client ${loggedName(sub)} is no longer a user`);
    if (exp * 1000 <= this.#clock.nowMs()) throw new TokenError('it has expired');
    if (this.#audiences.length > 0 && !this.#audiences.includes(aud)) {
      throw new TokenError(
        `its audience ${loggedName(aud)} is not in sasl.oauthbearer.expected.audience; ` +
          'a client chooses it with the parameter audience of its token request',
      );
    }
    return { subject: sub, expiresAtMs: exp * 1000 };
  };
}
