/** Turns the dialog's record into a produce call, in which the broker encodes the key or the value with a schema. */
import type { RecordSchema } from '../../public/schemas.ts';
import { jsonProblemOf, prettyJson } from '../values/pretty-json.ts';
import { base64Of, type Draft, draftOf, EDITABLE_BYTES_MAX, type HeaderDraft } from './draft.ts';

export type Part = 'key' | 'value';

/** A key or a value in decoded form. */
export interface Encoding {
  /** A subject, or the digits of an ID. */
  readonly schema: string;
  /** The name of a Protobuf message. It is empty for the first one. */
  readonly message: string;
  readonly idIn: 'prefix' | 'header' | 'none';
  readonly json: string;
  /** Whether the topic's settings name the schema, which makes `none` the default place. */
  readonly isMapped?: boolean;
}

export interface PartDraft {
  readonly bytes: Draft;
  /** If present, this is sent in place of `bytes`. */
  readonly encoding: Encoding | null;
  /** What a stored record began with. Until the encoding differs from it, the stored bytes are sent unchanged. */
  readonly stored?: { readonly bytes: Draft; readonly encoding: Encoding };
}

export interface RecordDraft {
  readonly key: PartDraft;
  readonly value: PartDraft;
  readonly headers: readonly HeaderDraft[];
  /** Null lets the key decide. */
  readonly partition: number | null;
}

export interface Decoded {
  readonly schema: RecordSchema;
  readonly json: string;
}

const PARTS = ['key', 'value'] as const;

export function partDraftOf(content: Uint8Array | null, decoded?: Decoded): PartDraft {
  const bytes = draftOf(content);
  if (decoded === undefined || decoded.json.length > EDITABLE_BYTES_MAX.Text) return { bytes, encoding: null };
  const { id, message = '', idIn = 'prefix' } = decoded.schema;
  const pretty = prettyJson(decoded.json);
  const json = pretty.length > EDITABLE_BYTES_MAX.Text ? decoded.json : pretty;
  const encoding: Encoding = { schema: String(id), message, idIn, json };
  return { bytes, encoding, stored: { bytes, encoding } };
}

/** Returns what is sent: bytes, unless there is something new to encode. */
export function outgoing({ bytes, encoding, stored }: PartDraft): Draft | Encoding {
  if (encoding === null) return bytes;
  const fields = ['schema', 'message', 'idIn', 'json'] as const;
  return stored && fields.every((field) => encoding[field] === stored.encoding[field]) ? stored.bytes : encoding;
}

/** A key is usually text, which needs no quotes. As without a schema, an empty key is null. */
export function jsonOf(part: Part, { json }: Encoding): string {
  if (part === 'value' || /^\s*["[{]/.test(json) || jsonProblemOf(json) === null) return json;
  return json === '' ? 'null' : JSON.stringify(json);
}

export function schemaHeaderOf(part: Part): string {
  return `__${part}_schema_id`;
}

/** Returns the query and the body of the call. Bytes travel as base64, which the broker does not interpret. */
export function produceCallOf(record: RecordDraft): { query: URLSearchParams; body: string } {
  const query = new URLSearchParams();
  const members: string[] = [];
  const outdatedHeaders: string[] = [];
  const places = new Set<string>();
  let isMapped = false;
  for (const part of PARTS) {
    const sent = outgoing(record[part]);
    // A header that names the old schema would take precedence over a prefix, or be repeated by the encoder.
    if ('json' in sent || (sent.format === 'Null' && record[part].stored)) outdatedHeaders.push(schemaHeaderOf(part));
    if (!('json' in sent)) {
      members.push(`"${part}Base64":${JSON.stringify(base64Of(sent, `The ${part}`))}`);
      continue;
    }
    if (sent.schema === '') throw new Error(`Choose a subject for the ${part}, or send it without a schema.`);
    const json = jsonOf(part, sent);
    const problem = jsonProblemOf(json);
    if (problem !== null) throw new Error(`The ${part} must be JSON to be encoded with a schema: ${problem}.`);
    // The text is inserted as it is, because JSON.parse would round large integers.
    members.push(`"${part}":${withoutWhitespace(json)}`);
    query.set(`${part}Schema`, sent.schema);
    if (sent.message !== '') query.set(`${part}Message`, sent.message);
    if (!(sent.isMapped && sent.idIn === 'none')) places.add(sent.idIn);
    else isMapped = true;
  }
  if (places.size > 1 || (isMapped && places.has('header'))) {
    throw new Error('When both the key and the value are encoded, their IDs must be in the same place.');
  }
  // By default, only a mapped part has no ID.
  for (const place of places) if (!isMapped || place === 'none') query.set('schemaIdIn', place);
  const headers = record.headers
    .filter(({ name }) => !outdatedHeaders.includes(name))
    .map(({ name, value }, index) => ({ name, valueBase64: base64Of(value, `Header ${index + 1} value`) }));
  members.push(`"headers":${JSON.stringify(headers)}`, `"partition":${record.partition}`);
  return { query, body: `[{${members.join(',')}}]` };
}

/** The payload of a JSON schema is text, which should not gain the editor's indentation. The JSON must be valid. */
function withoutWhitespace(json: string): string {
  return json.replace(/("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g, '$1');
}
