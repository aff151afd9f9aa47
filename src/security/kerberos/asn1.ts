/**
 * The basic types of Kerberos messages (RFC 4120, section 5.2). Every structure is a sequence of explicitly numbered
 * fields, which is represented here as an array or a record with those numbers as indexes. Nothing is recursive, so a
 * message cannot choose the depth of the parse. The readers throw DerError or Refusal.
 */
import { isUtf8 } from 'node:buffer';
import type { Random } from '../../base/random.ts';
import {
  type DerElement,
  DerError,
  encode,
  encodeInteger,
  encodeSequence,
  expectTag,
  readElement,
  Tag,
} from '../tls/der.ts';
import { encrypt, type Key, supportedType } from './encryption.ts';
import type { Principal } from './principal.ts';

export type Field = DerElement | undefined;

export interface EncryptedData {
  readonly typeId: number;
  readonly keyVersion: number | null;
  readonly cipher: Buffer;
}

export const PROTOCOL_VERSION = 5;
export const APPLICATION = 0x60;
const GENERAL_STRING = 0x1b;
const ITEMS_MAX = 32;
const STRING_BYTES_MAX = 1024;

/** Reads the element at the start of the bytes. Kerberos has no indefinite lengths, which would take recursion to read. */
export function firstElement(bytes: Buffer): DerElement {
  if (bytes[1] === 0x80) throw new DerError('an element has no length');
  return readElement(bytes);
}

export function itemsOf(sequence: Field): DerElement[] {
  const items: DerElement[] = [];
  for (let rest = expectTag(sequence, Tag.SEQUENCE).content; rest.length > 0;) {
    if (items.length === ITEMS_MAX) throw new DerError(`an element has more than ${ITEMS_MAX} members`);
    const item = firstElement(rest);
    items.push(item);
    rest = rest.subarray(item.bytes.length);
  }
  return items;
}

/** Reads an element that must fill the bytes. */
export function wholeElement(bytes: Buffer): DerElement {
  const element = firstElement(bytes);
  if (element.bytes.length < bytes.length) throw new DerError('an element has trailing bytes');
  return element;
}

export function fieldsOf(sequence: Field): Field[] {
  const fields: Field[] = [];
  for (const { tag, content } of itemsOf(sequence)) {
    const number = tag - Tag.CONTEXT_CONSTRUCTED;
    if (number < fields.length || number >= ITEMS_MAX) throw new DerError('a field is out of order');
    fields[number] = wholeElement(content);
  }
  return fields;
}

/** Returns the fields of a structure with the tag [APPLICATION type]. */
export function messageOf(element: Field, type: number): Field[] {
  return fieldsOf(wholeElement(expectTag(element, APPLICATION + type).content));
}

export function numberOf(field: Field): number {
  const { content } = expectTag(field, Tag.INTEGER);
  if (content.length === 0 || content.length > 5) throw new DerError('an integer is out of range');
  return content.readIntBE(0, content.length);
}

export function expectNumber(field: Field, expected: number): void {
  if (numberOf(field) !== expected) throw new DerError('the version or the message type is wrong');
}

export function bytesOf(field: Field): Buffer {
  return expectTag(field, Tag.OCTET_STRING).content;
}

function stringOf(field: Field): string {
  const { content } = expectTag(field, GENERAL_STRING);
  if (content.length > STRING_BYTES_MAX) throw new DerError(`a name is longer than ${STRING_BYTES_MAX} bytes`);
  // Replacement characters would give two principals one name.
  if (!isUtf8(content)) throw new DerError('a name is not UTF-8');
  return content.toString();
}

export function timeOf(field: Field): number {
  const text = expectTag(field, Tag.GENERALIZED_TIME).content.toString('latin1', 0, 16);
  const timeMs = /^\d{14}Z$/.test(text)
    ? Date.parse(text.replace(/(....)(..)(..)(..)(..)/, '$1-$2-$3T$4:$5:'))
    : Number.NaN;
  if (Number.isNaN(timeMs)) throw new DerError('a time is invalid');
  return timeMs;
}

/** Returns the first 32 flags. Flag 0 is the most significant bit. */
export function flagsOf(field: Field): number {
  return Buffer.concat([expectTag(field, Tag.BIT_STRING).content], 5).readInt32BE(1);
}

export function principalOf({ realm, name }: { realm: Field; name: Field }): Principal {
  const [type, parts] = fieldsOf(name);
  const components = itemsOf(parts).map(stringOf);
  expectTag(type, Tag.INTEGER);
  if (components.length === 0) throw new DerError('a name is invalid');
  return { components, realm: stringOf(realm) };
}

export function keyOf(field: Field): Key {
  const [id, value] = fieldsOf(field);
  const key = { type: supportedType(numberOf(id), 'the session key'), bytes: bytesOf(value) };
  if (key.bytes.length !== key.type.keyBytes) throw new DerError('a key has the wrong length');
  return key;
}

export function encryptedOf(field: Field): EncryptedData {
  const [type, version, cipher] = fieldsOf(field);
  return {
    typeId: numberOf(type),
    keyVersion: version === undefined ? null : numberOf(version) >>> 0,
    cipher: bytesOf(cipher),
  };
}

/** A number becomes an INTEGER, a string becomes a KerberosString, and a buffer is already encoded. */
export type FieldValues = Readonly<Record<number, Buffer | number | string | undefined>>;

function encodeValue(value: Buffer | number | string): Buffer {
  if (typeof value === 'number') return encodeInteger(value);
  return typeof value === 'string' ? encode(GENERAL_STRING, Buffer.from(value)) : value;
}

export function encodeFields(fields: FieldValues): Buffer {
  return encodeSequence(
    ...Object.entries(fields).flatMap(([number, value]) =>
      value === undefined ? [] : [encode(Tag.CONTEXT_CONSTRUCTED + Number(number), encodeValue(value))],
    ),
  );
}

export function encodeMessage(type: number, fields: FieldValues): Buffer {
  return encode(APPLICATION + type, encodeFields(fields));
}

export function encodeBytes(bytes: Buffer): Buffer {
  return encode(Tag.OCTET_STRING, bytes);
}

export { encodeGeneralizedTime as encodeKerberosTime } from '../tls/der.ts';

export function encodeFlags(flags: number): Buffer {
  const bytes = Buffer.alloc(5);
  bytes.writeInt32BE(flags, 1);
  return encode(Tag.BIT_STRING, bytes);
}

export function encodeName({ components }: Principal): Buffer {
  // The types are NT-SRV-INST and NT-PRINCIPAL.
  return encodeFields([components[0] === 'krbtgt' ? 2 : 1, encodeSequence(...components.map(encodeValue))]);
}

export function encodeKey({ type, bytes }: Key): Buffer {
  return encodeFields([type.id, encodeBytes(bytes)]);
}

export function encodeEncrypted(
  key: Key & { readonly version?: number },
  usage: number,
  plain: Buffer,
  random: Random,
): Buffer {
  return encodeFields([key.type.id, key.version, encodeBytes(encrypt(key, usage, plain, random))]);
}
