/** Reads a client's OAUTHBEARER message, `n,[a=authorization id],^Aauth=Bearer token^A…^A`, and its token's claims. */
import { SaslError } from './sasl-error.ts';
import { unescapeSaslName } from './scram-messages.ts';

export interface BearerMessage {
  /** Empty if the client sent none. */
  readonly authorizationId: string;
  readonly token: string;
}

export interface ValidToken {
  readonly subject: string;
  readonly expiresAtMs: number;
}

/** Throws or rejects with TokenError. */
export type TokenValidator = (token: string) => ValidToken | Promise<ValidToken>;

/** A bearer token is not valid. Clients parse the JSON in `clientMessage`. */
export class TokenError extends SaslError {
  constructor(cause: string, requiredScopes: readonly string[] = []) {
    const status =
      requiredScopes.length === 0
        ? { status: 'invalid_token' }
        : { status: 'insufficient_scope', scope: requiredScopes.join(' ') };
    super(`invalid bearer token: ${cause}`, JSON.stringify(status));
  }
}

const SEPARATOR = '\x01';

const PAIRS_MAX = 256;

/**
 * Parses the client's first message. Extensions (KIP-342) are checked for syntax and then ignored, as they are by
 * Kafka's built-in validators. Throws SaslError.
 */
export function parseBearerMessage(message: Buffer): BearerMessage {
  const malformed = new SaslError('the OAUTHBEARER message is malformed');
  const [header = '', ...pairs] = message.toString().split(SEPARATOR, PAIRS_MAX + 4);
  if (pairs.length > PAIRS_MAX + 2 || pairs.pop() !== '' || pairs.pop() !== '') throw malformed;
  const gs2 = /^[ny],(?:a=([^,]+))?,$/.exec(header);
  const authorizationId = gs2 === null ? null : unescapeSaslName(gs2[1] ?? '');
  if (authorizationId === null || !pairs.every((pair) => /^[A-Za-z]+=[ -~\t\r\n]+$/.test(pair))) throw malformed;
  const credentials = pairs.filter((pair) => pair.startsWith('auth='));
  const token = /^auth=bearer +([\w.~+/-]+=*)$/i.exec(credentials[0] ?? '')?.[1];
  if (token === undefined || credentials.length > 1) throw malformed;
  return { authorizationId, token };
}

export function claimOf(claims: object, name: string): unknown {
  return Object.hasOwn(claims, name) ? Reflect.get(claims, name) : undefined;
}

/** Throws TokenError unless the claim is a string that is not blank. */
export function subjectOf(claims: object, name: string): string {
  const subject = claimOf(claims, name);
  if (typeof subject !== 'string' || subject.trim() === '') throw new TokenError(`it has no "${name}" claim`);
  return subject;
}

/** A scope claim is a list, or one string with blanks between the scopes. Throws TokenError. */
export function scopesOf(claims: object, name: string): string[] {
  const claim = claimOf(claims, name) ?? [];
  const scopes: unknown = typeof claim === 'string' ? claim.split(' ') : claim;
  if (Array.isArray(scopes) && scopes.every((scope) => typeof scope === 'string')) {
    return scopes.map((scope) => scope.trim());
  }
  throw new TokenError(`its "${name}" claim is neither a string nor a list of strings`);
}
