/**
 * Parses the two forms in which a client of Amazon MSK sends its presigned request. A message may hold a real session
 * token, so no error quotes any part of it.
 */
import { SaslError } from '../sasl/sasl-error.ts';

export interface SignedRequest {
  readonly host: string;
  /** The query parameters that the signature covers. */
  readonly parameters: ReadonlyMap<string, string>;
  readonly signature: string;
}

export const MESSAGE_VERSION = '2020_10_22';
/** Session tokens usually have less than 4 KiB. */
export const MESSAGE_BYTES_MAX = 32_768;
export const FIELDS_MAX = 32;

/** The JSON form has these names in lower case. */
const SIGNED_PARAMETERS = [
  'Action',
  'X-Amz-Algorithm',
  'X-Amz-Credential',
  'X-Amz-Date',
  'X-Amz-Expires',
  'X-Amz-Security-Token',
  'X-Amz-SignedHeaders',
];

/** Parses the JSON object of AWS_MSK_IAM. Throws SaslError. */
export function parseIamMessage(message: Buffer): SignedRequest {
  assertLength(message.length);
  const fields = jsonFields(message.toString());
  if (fields.get('version') !== MESSAGE_VERSION) throw malformed(`its version is not ${MESSAGE_VERSION}`);
  const host = fields.get('host');
  if (!host) throw malformed('it has no host');
  const parameters = new Map<string, string>();
  for (const name of SIGNED_PARAMETERS) {
    const value = fields.get(name.toLowerCase());
    if (value) parameters.set(name, value);
  }
  return { host, parameters, signature: fields.get('x-amz-signature') ?? '' };
}

/** Parses an OAUTHBEARER token, which is a URL in base64url. The URL is never fetched. Throws SaslError. */
export function parseIamToken(token: string): SignedRequest {
  assertLength(token.length);
  const url = /^[\w-]+={0,2}$/.test(token) ? Buffer.from(token, 'base64url').toString() : '';
  // Java's signer writes no slash before the query.
  const [, host, query] = /^https:\/\/([\w.-]+)\/?\?(.*)$/.exec(url) ?? [];
  if (host === undefined || query === undefined) throw malformed('the token is not a presigned URL in base64url');
  assertFieldCount(query.split('&', FIELDS_MAX + 1).length);
  const pairs = new URLSearchParams(query);
  const parameters = new Map(pairs);
  if (parameters.size !== pairs.size) throw malformed('it repeats a parameter');
  const signature = parameters.get('X-Amz-Signature') ?? '';
  parameters.delete('X-Amz-Signature');
  parameters.delete('User-Agent');
  return { host, parameters, signature };
}

export function malformed(cause: string): SaslError {
  return new SaslError(`the IAM login is malformed: ${cause}`);
}

/** A client without a session token may send null for it. */
function jsonFields(text: string): Map<string, string | null> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    // The parser's own error quotes the text.
    throw malformed('it is not JSON');
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw malformed('it is not a JSON object');
  const fields = Object.entries(value);
  assertFieldCount(fields.length);
  if (!fields.every(([, field]) => field === null || (typeof field === 'string' && !/\p{Cs}/u.test(field)))) {
    throw malformed('a field is not text');
  }
  return new Map(fields);
}

function assertLength(length: number): void {
  if (length > MESSAGE_BYTES_MAX) throw new SaslError(`the IAM login has more than ${MESSAGE_BYTES_MAX} bytes`);
}

function assertFieldCount(count: number): void {
  if (count > FIELDS_MAX) throw new SaslError(`the IAM login has more than ${FIELDS_MAX} fields`);
}
