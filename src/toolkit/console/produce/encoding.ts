/** Turns the dialog's record into a produce call. Text goes as it was typed, and the broker applies the topic's schema. */
import type { RecordSchema, TopicSchemas } from '../../public/schemas.ts';
import { textOf } from '../values/bytes.ts';
import { isJson } from '../values/json-nodes.ts';
import { prettyJson } from '../values/pretty-json.ts';
import { base64Of, type Draft, draftOf, EDITABLE_BYTES_MAX, type HeaderDraft } from './draft.ts';

export type Part = 'key' | 'value';

/** A schema that the call names. */
export interface Encoding {
  /** A subject, or the digits of an ID. */
  readonly schema: string;
  /** The name of a Protobuf message. It is empty for the first one. */
  readonly message: string;
  readonly idIn: 'prefix' | 'header' | 'none';
}

export interface PartDraft {
  readonly content: Draft;
  /** The user's choice in place of the default. With `none`, the content is sent as bytes. */
  readonly choice?: Encoding | 'none' | undefined;
  /** What a stored record that has a schema began with. Unless the choice is `none`, the content is its decoded form. */
  readonly stored?: { readonly bytes: Draft; readonly decoded: Draft; readonly schema: Decoded['schema'] };
  /** A stored key or poison value that has no schema gets none in its own topic. */
  readonly staysPlain?: boolean;
}

export interface RecordDraft {
  readonly key: PartDraft;
  readonly value: PartDraft;
  readonly headers: readonly HeaderDraft[];
  /** Null lets the key decide. */
  readonly partition: number | null;
}

export interface Decoded {
  /** `name` is that of an Avro record. */
  readonly schema: RecordSchema & { readonly name?: string | undefined };
  readonly json: string;
}

export function partDraftOf(content: Uint8Array | null, found?: Decoded, part: Part = 'value'): PartDraft {
  const bytes = draftOf(content);
  if (found === undefined)
    return { content: bytes, staysPlain: content !== null && (part === 'key' || !isJson(bytes.text)) };
  const pretty = found.json.length > EDITABLE_BYTES_MAX.Text ? found.json : prettyJson(found.json);
  const text = pretty.length > EDITABLE_BYTES_MAX.Text ? found.json : pretty;
  const kept = text.length > EDITABLE_BYTES_MAX.Text && { text: '', kept: new TextEncoder().encode(text) };
  const decoded: Draft = { format: 'Text', text, ...kept };
  return { content: decoded, stored: { bytes, decoded, schema: found.schema } };
}

export function encodingOf({ id, message = '', idIn }: RecordSchema, schema = String(id)): Encoding {
  return { schema, message, idIn: idIn ?? 'prefix' };
}

/**
 * Returns the schema that the call names, or `topic` if it leaves that to the broker. A stored record keeps its own schema
 * unless it goes to another topic that has one, which `isMoved` says.
 */
export function choiceOf(draft: PartDraft, isMoved: boolean): Encoding | 'topic' | 'none' {
  const { content, choice, stored, staysPlain } = draft;
  if (content.format !== 'Text') return 'none';
  if (staysPlain && !isMoved) return choice ?? 'none';
  return choice ?? (stored === undefined || isMoved ? 'topic' : encodingOf(stored.schema));
}

/** Returns the bytes to send, or null if the content is sent as text. */
export function bytesToSend(draft: PartDraft, isMoved: boolean): Draft | null {
  const [{ content, stored }, choice] = [draft, choiceOf(draft, isMoved)];
  if (choice === 'none') return content;
  if (stored === undefined || choice === 'topic') return null;
  const own = encodingOf(stored.schema);
  const hasOwnSchema = (['schema', 'message', 'idIn'] as const).every((field) => choice[field] === own[field]);
  return hasOwnSchema && content.text === stored.decoded.text && content.kept === stored.decoded.kept
    ? stored.bytes
    : null;
}

export function schemaHeaderOf(part: Part): string {
  return `__${part}_schema_id`;
}

/** Returns the query and the body of the call. `target` has the schemas of the topic, if it is not the record's own. */
export function produceCallOf(record: RecordDraft, target?: TopicSchemas): { query: URLSearchParams; body: string } {
  const query = new URLSearchParams();
  const fields: Record<string, unknown> = { partition: record.partition };
  const outdatedHeaders: string[] = [];
  for (const part of ['key', 'value'] as const) {
    const [draft, isMoved] = [record[part], Boolean(target?.[part])];
    const [{ content, stored }, choice, bytes] = [draft, choiceOf(draft, isMoved), bytesToSend(draft, isMoved)];
    // A header that names the old schema would make the text pass for an encoded payload.
    if (stored !== undefined && (bytes === null || bytes.format === 'Null')) outdatedHeaders.push(schemaHeaderOf(part));
    if (bytes !== null) {
      fields[`${part}Base64`] = base64Of(bytes, `The ${part}`);
      continue;
    }

    fields[part === 'key' ? 'typedKey' : 'typedValue'] = content.kept ? textOf(content.kept) : content.text;
    if (typeof choice === 'string') {
      // The record stays the same Avro record or Protobuf message.
      fields[`${part}Schema`] = stored?.schema;
      continue;
    }
    if (choice.schema === '') throw new Error(`Choose a subject for the ${part}, or send it without a schema.`);
    if ((query.get('schemaIdIn') ?? choice.idIn) !== choice.idIn) {
      throw new Error(
        'When you choose the schemas of both the key and the value, their IDs must be in the same place.',
      );
    }
    query.set(`${part}Schema`, choice.schema);
    if (choice.message !== '') query.set(`${part}Message`, choice.message);
    query.set('schemaIdIn', choice.idIn);
  }

  const headers = record.headers
    .filter(({ name }) => !outdatedHeaders.includes(name))
    .map(({ name, value }, index) => ({ name, valueBase64: base64Of(value, `Header ${index + 1} value`) }));
  return { query, body: JSON.stringify([{ ...fields, headers }]) };
}
