/** Runs operations in another process, through the routes of the HTTP API. */

import { checkedInput } from '../../client/checked-input.ts';
import { schemaTextOf } from '../../client/schemas/subject-changes.ts';
import { encodeSegment, fieldOf } from '../../http/path-segments.ts';
import type { Backend, Input, OperationName, Output } from '../../public/operations.ts';
import { bodyOfRecords, recordsOfResponse } from '../http/record-bodies.ts';
import { API_ROOT, isInQuery, pathFields, ROUTES } from '../http/routes.ts';
import { OPERATIONS } from '../operations.ts';
import type { ApiCall, ApiClient } from './api-client.ts';

/** The time that a broker may take beyond the wait that the caller asked for. */
const RESPONSE_TIMEOUT_MS = 120_000;

export function remoteBackend(client: ApiClient): Backend {
  return async (name, input, signal) => {
    // JSON and query strings would change invalid values, such as NaN, and with them the error message.
    checkedInput<typeof name>(OPERATIONS[name], input);
    return client.call({ ...callOf(name, input), signal });
  };
}

/** Converts the fields whose meaning would change in JSON or in a query. */
function fieldsOf<Name extends OperationName>(name: Name, input: Input<Name>): Readonly<Record<string, unknown>> {
  const fields: Record<string, unknown> = { ...input };
  if (name === 'registerSchema' || name === 'checkSchema')
    fields['schema'] = schemaTextOf(input as Input<'checkSchema'>);
  for (const field of name === 'produce' || name === 'records' ? ['keySchema', 'valueSchema'] : []) {
    // Digits alone would be an id, so a subject of digits gets the prefix of the default context.
    const schema = fields[field];
    if (typeof schema === 'string' && /^\d+$/.test(schema)) fields[field] = `:.:${schema}`;
  }
  return fields;
}

function callOf<Name extends OperationName>(name: Name, input: Input<Name>): ApiCall<Output<Name>> {
  const route = ROUTES[name];
  const { method } = route;
  const fields = fieldsOf(name, input);
  const segments = route.path.split('/').map((segment) => {
    const field = fieldOf(segment);
    // The round trip replaces lone surrogates, as the Kafka protocol does. encodeURIComponent would throw.
    return field === null ? segment : encodeSegment(Buffer.from(String(fields[field])).toString());
  });
  const inPath = pathFields(route);
  const others = Object.entries(fields).filter(([field, value]) => value !== undefined && !inPath.includes(field));
  const query = new URLSearchParams(
    others
      .filter(([field]) => isInQuery(route, field))
      .flatMap(([field, value]) => [value].flat().map((item): [string, string] => [field, String(item)])),
  ).toString();
  const body = (): string =>
    name === 'produce'
      ? bodyOfRecords((input as Input<'produce'>).records, input as Input<'produce'>)
      : JSON.stringify(Object.fromEntries(others));
  return {
    method,
    path: `${API_ROOT}${segments.join('/')}${query === '' ? '' : `?${query}`}`,
    // The body of a DELETE exists only so that the request can wait for "100 Continue".
    body: method === 'GET' ? undefined : method === 'POST' ? body() : '{}',
    timeoutMs: RESPONSE_TIMEOUT_MS + Number(fields['timeoutMs'] ?? fields['waitMs'] ?? 0),
    isReadOnly: method === 'GET' || route.waits === true || name === 'checkSchema',
    decode(bytes) {
      if (name === 'records') return recordsOfResponse(bytes);
      return route.status === 204 && bytes.length === 0 ? null : JSON.parse(bytes.toString());
    },
  };
}
