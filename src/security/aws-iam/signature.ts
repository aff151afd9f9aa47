/** Verifies a request for `kafka-cluster:Connect` that was presigned with AWS Signature Version 4. */
import type { ValidToken } from '../sasl/oauthbearer-server.ts';
import { loggedName, SaslError } from '../sasl/sasl-error.ts';
import { isSameSecret } from '../sasl/scram-keys.ts';
import { malformed, type SignedRequest } from './signed-request.ts';

/** The secret access keys by access key id. */
export type AccessKeys = ReadonlyMap<string, string>;

export interface ValidSignature extends ValidToken {
  readonly region: string;
  readonly signedAtMs: number;
}

const ALGORITHM = 'AWS4-HMAC-SHA256';
const FIXED_PARAMETERS = [
  ['Action', 'kafka-cluster:Connect'],
  ['X-Amz-Algorithm', ALGORITHM],
  ['X-Amz-SignedHeaders', 'host'],
] as const;
/** Signature Version 4 allows a week. */
const EXPIRES_SECONDS_MAX = 604_800;
/** How far a client's clock may be ahead. Expiry has no tolerance, so that a test can use short lifetimes. */
const CLOCK_SKEW_MS_MAX = 300_000;

/** Throws SaslError. Its message reveals whether the key exists, so it must not reach the client. */
export function verifyRequest(request: SignedRequest, keys: AccessKeys, nowMs: number): ValidSignature {
  const { parameters, signature } = request;
  for (const [name, value] of FIXED_PARAMETERS) {
    if (parameters.get(name) !== value) throw malformed(`its ${name} is not ${value}`);
  }
  if (!/^[0-9a-f]{64}$/.test(signature)) throw malformed('its X-Amz-Signature is not 64 hexadecimal digits');
  const date = parameters.get('X-Amz-Date') ?? '';
  const signedAtMs = parseDate(date);
  const expiresAtMs = signedAtMs + parseLifetimeMs(parameters.get('X-Amz-Expires') ?? '');
  const [, keyId, scope = '', day, region = ''] =
    /^(.+)\/((\d{8})\/([\w-]{1,64})\/kafka-cluster\/aws4_request)$/.exec(parameters.get('X-Amz-Credential') ?? '') ??
    [];
  if (keyId === undefined) throw malformed('its X-Amz-Credential is not KEY/DAY/REGION/kafka-cluster/aws4_request');
  if (day !== date.slice(0, 8)) throw malformed('its X-Amz-Credential and X-Amz-Date name different days');

  const secret = keys.get(keyId);
  // An unknown key costs the same work, so that the response time does not reveal which keys exist.
  const isMatch = isSameSecret(signature, signatureOf(request, { date, scope, secret: secret ?? '' }));
  const key = `key ${loggedName(keyId)}`;
  if (secret === undefined) throw new SaslError(`unknown ${key}`);
  if (!isMatch) throw new SaslError(`wrong secret for ${key}, or the signed request was altered`);
  if (nowMs >= expiresAtMs) throw new SaslError(`the signature of ${key} has expired`);
  if (signedAtMs > nowMs + CLOCK_SKEW_MS_MAX) {
    throw new SaslError(`the signature of ${key} is dated in the future; check the client's clock`);
  }
  return { subject: keyId, expiresAtMs, region, signedAtMs };
}

function parseDate(text: string): number {
  const iso = text.replace(/^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d)Z$/, '$1-$2-$3:$4:$5.000Z');
  // Date accepts 30 February, which the comparison excludes.
  if (iso === text || new Date(iso).toJSON() !== iso) throw malformed('its X-Amz-Date is not a valid YYYYMMDDTHHMMSSZ');
  return Date.parse(iso);
}

function parseLifetimeMs(seconds: string): number {
  if (/^[1-9]\d{0,5}$/.test(seconds) && Number(seconds) <= EXPIRES_SECONDS_MAX) return Number(seconds) * 1000;
  throw malformed(`its X-Amz-Expires is not between 1 and ${EXPIRES_SECONDS_MAX} seconds`);
}

function signatureOf(
  { host, parameters }: SignedRequest,
  { date, scope, secret }: Readonly<Record<'date' | 'scope' | 'secret', string>>,
): string {
  const { createHash, createHmac } = process.getBuiltinModule('node:crypto');
  const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
  const hmac = (key: Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();
  const query = [...parameters.keys()].sort().map((name) => `${encoded(name)}=${encoded(parameters.get(name)!)}`);
  const canonical = ['GET', '/', query.join('&'), `host:${host}`, '', 'host', hash('')].join('\n');
  const signingKey = scope.split('/').reduce(hmac, Buffer.from(`AWS4${secret}`));
  return hmac(signingKey, [ALGORITHM, date, scope, hash(canonical)].join('\n')).toString('hex');
}

/** RFC 3986 reserves five characters that `encodeURIComponent` does not encode. */
function encoded(text: string): string {
  return encodeURIComponent(text).replace(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);
}
