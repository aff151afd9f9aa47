/** Parses a request for a token with the client credentials grant (RFC 6749, section 4.4). */
import type { ClientCredentials } from './token-issuer.ts';

export interface TokenRequest {
  /** The RFC form-encodes the credentials in a Basic header, but Kafka's client and librdkafka send them as they are. */
  readonly readings: readonly ClientCredentials[];
  readonly scope: string | undefined;
  readonly audience: string | undefined;
}

/** An error of section 5.2. Its message never quotes the request, and the RFC allows no quotation marks in it. */
export class OAuthError extends Error {
  readonly code: 'invalid_request' | 'invalid_client' | 'unsupported_grant_type' | 'invalid_scope';

  constructor(code: OAuthError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

export const TOKEN_REQUEST_BYTES_MAX = 16 * 1024;
const CLAIM_TEXT = /^[ !#-[\]-~]*$/;

/** Throws OAuthError. */
export function parseTokenRequest(body: Buffer, authorization: string | undefined): TokenRequest {
  const form = new URLSearchParams(body.toString());
  const parameter = (name: string): string | undefined => {
    const values = form.getAll(name).filter((value) => value !== '');
    if (values.length > 1) throw new OAuthError('invalid_request', `The parameter ${name} is repeated.`);
    return values[0];
  };
  const [grant, id, secret, scope, audience] = ['grant_type', 'client_id', 'client_secret', 'scope', 'audience'].map(
    parameter,
  );
  if (grant !== 'client_credentials') {
    const code = grant === undefined ? 'invalid_request' : 'unsupported_grant_type';
    throw new OAuthError(code, 'The body must have grant_type=client_credentials.');
  }
  const rule = 'must be printable ASCII without quotation marks or backslashes';
  if (!CLAIM_TEXT.test(scope ?? '')) throw new OAuthError('invalid_scope', `The scope ${rule}.`);
  if (!CLAIM_TEXT.test(audience ?? '')) throw new OAuthError('invalid_request', `The audience ${rule}.`);
  if (authorization === undefined && id !== undefined && secret !== undefined) {
    return { readings: [{ id, secret }], scope, audience };
  }
  const readings = basicReadings(authorization ?? '').filter((reading) => id === undefined || reading.id === id);
  if (secret !== undefined || readings.length === 0) {
    throw new OAuthError('invalid_request', 'Send the credentials in the Authorization header or the body, not both.');
  }
  return { readings, scope, audience };
}

function basicReadings(authorization: string): ClientCredentials[] {
  const encoded = /^Basic +([\w+/]+=*)$/i.exec(authorization)?.[1] ?? '';
  const [, id, secret] = /^([^:]+):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? [];
  if (id === undefined || secret === undefined) {
    throw new OAuthError(
      'invalid_client',
      'Send the name and password of a user with HTTP Basic, or as client_id and client_secret.',
    );
  }
  const decoded = (text: string): string =>
    process.getBuiltinModule('node:querystring').unescape(text.replaceAll('+', ' '));
  return [
    { id, secret },
    { id: decoded(id), secret: decoded(secret) },
  ];
}
