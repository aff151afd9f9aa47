/**
 * Reads and writes the ASN.1 encoding of certificates, keys, key stores and Kerberos messages (X.690).
 *
 * The reader decodes one level at a time and returns views of the input, so its work is bounded by the input's size.
 * It also accepts BER's indefinite lengths and split octet strings, which some tools write into PKCS12 files. The
 * accessor functions accept `undefined` and throw DerError for it. A field that is missing from a destructured sequence
 * is therefore reported like any other malformed input.
 */

export const Tag = {
  BOOLEAN: 0x01,
  INTEGER: 0x02,
  BIT_STRING: 0x03,
  OCTET_STRING: 0x04,
  NULL: 0x05,
  OID: 0x06,
  UTF8_STRING: 0x0c,
  PRINTABLE_STRING: 0x13,
  T61_STRING: 0x14,
  IA5_STRING: 0x16,
  UTC_TIME: 0x17,
  GENERALIZED_TIME: 0x18,
  UNIVERSAL_STRING: 0x1c,
  BMP_STRING: 0x1e,
  SEQUENCE: 0x30,
  SET: 0x31,
  /** The base of the primitive context-specific tags. Add a field's number to get the field's tag. */
  CONTEXT: 0x80,
  /**
   * The base of the constructed context-specific tags, which include all EXPLICIT tags. Add a field's number to get the
   * field's tag.
   */
  CONTEXT_CONSTRUCTED: 0xa0,
} as const;

const CONSTRUCTED = 0x20;
const INDEFINITE_LENGTH = 0x80;
const MAX_DEPTH = 24;
const MAX_CHILDREN = 10_000;
const MAX_OID_BYTES = 64;

/** The input is malformed. The message never quotes the input. */
export class DerError extends Error {
  override name = 'DerError';
}

export interface DerElement {
  readonly tag: number;
  readonly content: Buffer;
  /** The whole encoding, including the tag and the length. */
  readonly bytes: Buffer;
}

/** Reads the element at the start of `bytes` and ignores whatever follows it. */
export function readElement(bytes: Buffer): DerElement {
  return elementAt(bytes, 0, 0);
}

function elementAt(bytes: Buffer, start: number, depth: number): DerElement {
  const tag = bytes[start];
  const first = bytes[start + 1];
  if (tag === undefined || first === undefined) throw new DerError('an element is truncated');
  if (tag === 0 || (tag & 0x1f) === 0x1f) throw new DerError('an element has an unsupported tag');
  let offset = start + 2;
  if (first === INDEFINITE_LENGTH) {
    if ((tag & CONSTRUCTED) === 0) throw new DerError('a primitive element has no length');
    if (depth >= MAX_DEPTH) throw new DerError('elements are nested too deeply');
    while (bytes[offset] !== 0 || bytes[offset + 1] !== 0) offset += elementAt(bytes, offset, depth + 1).bytes.length;
    return { tag, content: bytes.subarray(start + 2, offset), bytes: bytes.subarray(start, offset + 2) };
  }
  let length = first;
  if (first > INDEFINITE_LENGTH) {
    const size = first & 0x7f;
    if (size > 4 || offset + size > bytes.length) throw new DerError('an element has an invalid length');
    length = bytes.readUIntBE(offset, size);
    offset += size;
  }
  const end = offset + length;
  if (end > bytes.length) throw new DerError('an element is truncated');
  return { tag, content: bytes.subarray(offset, end), bytes: bytes.subarray(start, end) };
}

export function expectTag(element: DerElement | undefined, tag: number): DerElement {
  if (element === undefined) throw new DerError('an element is missing');
  if (element.tag !== tag) throw new DerError('an element has an unexpected type');
  return element;
}

/** Returns the elements of a sequence. Pass `tag` to read a set or an explicitly tagged field instead. */
export function childrenOf(element: DerElement | undefined, tag: number = Tag.SEQUENCE): DerElement[] {
  const { content } = expectTag(element, tag);
  const children: DerElement[] = [];
  for (let offset = 0; offset < content.length;) {
    if (children.length === MAX_CHILDREN) throw new DerError('an element has too many members');
    const child = elementAt(content, offset, 0);
    children.push(child);
    offset += child.bytes.length;
  }
  return children;
}

/** Returns the bytes of an octet string. Pass `tag` if the octet string is implicitly tagged. */
export function octetsOf(element: DerElement | undefined, tag: number = Tag.OCTET_STRING): Buffer {
  if (element?.tag !== (tag | CONSTRUCTED)) return expectTag(element, tag).content;
  return Buffer.concat(childrenOf(element, element.tag).map((part) => expectTag(part, Tag.OCTET_STRING).content));
}

/** Returns a non-negative integer of at most 48 bits. */
export function integerOf(element: DerElement | undefined): number {
  const { content } = expectTag(element, Tag.INTEGER);
  if (content.length === 0 || content.length > 6 || content[0]! >= 0x80) {
    throw new DerError('an integer is out of range');
  }
  return content.readUIntBE(0, content.length);
}

/** Returns an object identifier in dotted form. */
export function oidOf(element: DerElement | undefined): string {
  const { content } = expectTag(element, Tag.OID);
  if (content.length === 0 || content.length > MAX_OID_BYTES || content.at(-1)! >= 0x80) {
    throw new DerError('an object identifier is invalid');
  }
  const arcs: bigint[] = [];
  let arc = 0n;
  for (const byte of content) {
    arc = (arc << 7n) | BigInt(byte & 0x7f);
    if (byte >= 0x80) continue;
    if (arcs.length > 0) arcs.push(arc);
    else if (arc < 80n) arcs.push(arc / 40n, arc % 40n);
    else arcs.push(2n, arc - 80n);
    arc = 0n;
  }
  return arcs.join('.');
}

/** Encodes an element whose content is the concatenation of `parts`. */
export function encode(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  const digits = digitsOf(BigInt(length), 8n);
  const header = length < 0x80 ? [tag, length] : [tag, 0x80 | digits.length, ...digits];
  return Buffer.concat([Buffer.from(header), ...parts]);
}

export function encodeSequence(...elements: readonly Uint8Array[]): Buffer {
  return encode(Tag.SEQUENCE, ...elements);
}

/** Encodes a non-negative integer. */
export function encodeInteger(value: number | bigint): Buffer {
  const digits = digitsOf(BigInt(value), 8n);
  return encode(Tag.INTEGER, Buffer.from(digits[0]! >= 0x80 ? [0, ...digits] : digits));
}

export function encodeOid(oid: string): Buffer {
  const [first = 0n, second = 0n, ...rest] = oid.split('.').map(BigInt);
  const bytes = [first * 40n + second, ...rest].flatMap((arc) =>
    digitsOf(arc, 7n).map((digit, index, digits) => (index < digits.length - 1 ? digit | 0x80 : digit)),
  );
  return encode(Tag.OID, Buffer.from(bytes));
}

/** Encodes a certificate's time, for which RFC 5280 requires a two-digit year up to 2049. */
export function encodeTime(timeMs: number): Buffer {
  const year = new Date(timeMs).getUTCFullYear();
  return year >= 1950 && year < 2050
    ? encode(Tag.UTC_TIME, Buffer.from(timeText(timeMs).slice(2)))
    : encodeGeneralizedTime(timeMs);
}

/** Encodes a time in whole seconds, with a four-digit year. */
export function encodeGeneralizedTime(timeMs: number): Buffer {
  return encode(Tag.GENERALIZED_TIME, Buffer.from(timeText(timeMs)));
}

function timeText(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 19).replace(/\D/g, '')}Z`;
}

/** Splits a non-negative value into digits of `bits` bits, the most significant first. */
function digitsOf(value: bigint, bits: bigint): number[] {
  const digits: number[] = [];
  for (let rest = value; digits.length === 0 || rest > 0n; rest >>= bits) {
    digits.unshift(Number(rest & ((1n << bits) - 1n)));
  }
  return digits;
}
