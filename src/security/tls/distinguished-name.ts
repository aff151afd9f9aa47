/**
 * Formats a certificate's subject as Java's `X500Principal.getName()` does (RFC 2253), because ACLs and `super.users`
 * compare that text. Node's own formatting has another order and other escapes.
 */
import { childrenOf, type DerElement, DerError, oidOf, readElement, Tag } from './der.ts';

const GENERAL_STRING = 0x1b;

/**
 * The attributes that have a keyword. Any other attribute is written as its object identifier, with its encoded value
 * in hexadecimal.
 */
const keywords: Readonly<Record<string, string>> = {
  '2.5.4.3': 'CN',
  '2.5.4.6': 'C',
  '2.5.4.7': 'L',
  '2.5.4.8': 'ST',
  '2.5.4.9': 'STREET',
  '2.5.4.10': 'O',
  '2.5.4.11': 'OU',
  '0.9.2342.19200300.100.1.1': 'UID',
  '0.9.2342.19200300.100.1.25': 'DC',
};

/** Takes a certificate in DER. Throws DerError. */
export function subjectOf(certificate: Buffer): string {
  return formatName(namesOf(certificate).subject);
}

/** Takes a certificate in DER. Throws DerError. */
export function issuerOf(certificate: Buffer): string {
  return formatName(namesOf(certificate).issuer);
}

function namesOf(certificate: Buffer): Record<'issuer' | 'subject', DerElement | undefined> {
  const fields = childrenOf(childrenOf(readElement(certificate))[0]);
  const hasVersion = fields[0]?.tag === Tag.CONTEXT_CONSTRUCTED;
  const [_serialNumber, _algorithm, issuer, _validity, subject] = fields.slice(hasVersion ? 1 : 0);
  return { issuer, subject };
}

/** Throws DerError. */
export function formatName(name: DerElement | undefined): string {
  return childrenOf(name)
    .map((relativeName) => childrenOf(relativeName, Tag.SET).map(formatAttribute).join('+'))
    .reverse()
    .join(',');
}

function formatAttribute(attribute: DerElement): string {
  const [type, value] = childrenOf(attribute);
  const oid = oidOf(type);
  if (value === undefined) throw new DerError('an attribute has no value');
  const keyword = keywords[oid];
  const text = keyword === undefined ? null : textOf(value);
  return `${keyword ?? oid}=${text === null ? `#${value.bytes.toString('hex')}` : escaped(text)}`;
}

/**
 * Returns the value as text, or null if it is not a string that can be decoded without loss. Lossy decoding could map
 * two different subjects to the same principal.
 */
function textOf({ tag, content }: DerElement): string | null {
  switch (tag) {
    case Tag.UTF8_STRING:
    case Tag.PRINTABLE_STRING:
    case Tag.IA5_STRING:
    case GENERAL_STRING: {
      const text = content.toString('utf8');
      return Buffer.from(text).equals(content) ? text : null;
    }
    case Tag.T61_STRING:
      return content.toString('latin1');
    case Tag.BMP_STRING:
      return content.length % 2 === 0 ? Buffer.from(content).swap16().toString('utf16le') : null;
    default:
      return null;
  }
}

function escaped(text: string): string {
  const characters = text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .split('');
  const isKept = (character: string): boolean => character !== ' ' && character !== '\r';
  const [first, last] = [characters.findIndex(isKept), characters.findLastIndex(isKept)];
  return characters.map((character, index) => (index < first || index > last ? `\\${character}` : character)).join('');
}
