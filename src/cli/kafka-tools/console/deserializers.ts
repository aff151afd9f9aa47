/** Shows data as Java prints the result of one of Kafka's built-in deserializers. */

import { JsonNumber } from '../../../toolkit/json/exact-json.ts';
import { invalid } from '../../../toolkit/public/errors.ts';
import type { Properties } from './properties.ts';

type Deserializer = (data: Buffer) => string;

const PACKAGE = 'org.apache.kafka.common.serialization.';

const CHARSETS = new Map<string, Deserializer>([
  ['utf8', (data) => data.toString()],
  ['iso88591', (data) => data.toString('latin1')],
  ['usascii', (data) => data.toString('latin1').replace(/[\x80-\xff]/g, '\ufffd')],
  ['utf16le', (data) => new TextDecoder('utf-16le', { ignoreBOM: true }).decode(data)],
  ['utf16be', (data) => new TextDecoder('utf-16be', { ignoreBOM: true }).decode(data)],
  ['utf16', (data) => new TextDecoder(data[0] === 0xff && data[1] === 0xfe ? 'utf-16le' : 'utf-16be').decode(data)],
]);

const DESERIALIZERS: Readonly<Record<string, (data: Buffer, decode: Deserializer) => string>> = {
  String: (data, decode) => decode(data),
  Short: (data) => String(sized(data, 2).readInt16BE()),
  Integer: (data) => String(sized(data, 4).readInt32BE()),
  Long: (data) => String(sized(data, 8).readBigInt64BE()),
  Float: (data) => decimalText(sized(data, 4).readFloatBE(), Math.fround),
  Double: (data) => decimalText(sized(data, 8).readDoubleBE(), Number),
  Boolean: (data) => {
    if (sized(data, 1)[0]! > 1) throw invalid('A Boolean must be the byte 0 or 1.');
    return String(data[0] === 1);
  },
  UUID: (data, decode) => {
    const text = decode(data).toLowerCase();
    if (text.length > 36 || !/^[\da-f]+(-[\da-f]+){4}$/.test(text)) throw invalid('The data is not a UUID.');
    return [8, 4, 4, 4, 12].map((size, index) => text.split('-')[index]!.padStart(size, '0').slice(-size)).join('-');
  },
  Bytes: (data) =>
    data
      .toString('latin1')
      .replace(/[^ -~]|\\/g, (byte) => `\\x${Buffer.from(byte, 'latin1').toString('hex').toUpperCase()}`),
  ByteBuffer: ({ length }) => `java.nio.HeapByteBuffer[pos=0 lim=${length} cap=${length}]`,
  Void: () => {
    throw invalid('VoidDeserializer accepts only null.');
  },
};

/** Returns null if the bytes are printed as they are. */
export function deserializerOf(properties: Properties, field: 'key' | 'value' | 'headers'): Deserializer | null {
  const name = `${field}.deserializer`;
  const className = properties.get(name);
  // Java prints only the identity of a byte array, which nothing can depend on.
  if (!className || className === `${PACKAGE}ByteArrayDeserializer`) return null;
  const types = Object.keys(DESERIALIZERS);
  const type = types.find((each) => className === `${PACKAGE}${each}Deserializer`);
  if (type === undefined) {
    throw invalid(
      `The ${name} ${className} is not implemented. Use ${PACKAGE}<Type>Deserializer with one of ${types.join(', ')}. "ottla consume --decode" decodes records that have a schema.`,
    );
  }
  // The formatter removes its own prefix before it passes a property to the deserializer.
  const charset =
    properties.get(`${name}.${field === 'key' ? 'key' : 'value'}.deserializer.encoding`) ??
    properties.get(`${name}.deserializer.encoding`) ??
    'UTF-8';
  const decode = CHARSETS.get(charset.toLowerCase().replace(/[-_]/g, ''));
  if (decode === undefined)
    throw invalid(`The encoding ${charset} of ${name} is not implemented. Use UTF-8, UTF-16, US-ASCII or ISO-8859-1.`);
  return (data) => DESERIALIZERS[type]!(data, decode);
}

function sized(data: Buffer, size: number): Buffer {
  if (data.length !== size)
    throw invalid(`The deserializer needs data of size ${size}, but the size is ${data.length}.`);
  return data;
}

/** In JSON, infinity and NaN are strings. */
export function floatingJson(type: 'float' | 'double', value: number): JsonNumber | string {
  const text = decimalText(value, type === 'float' ? Math.fround : Number);
  return Number.isFinite(value) ? new JsonNumber(text) : text;
}

/** Java prints the fewest digits, but at least two, that `round` maps back to the value. */
function decimalText(value: number, round: (value: number) => number): string {
  if (!Number.isFinite(value)) return String(value);
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  let decimals = 1;
  while (round(Number(value.toExponential(decimals))) !== value) decimals++;
  const text = value.toExponential(decimals);
  if (Math.abs(value) < 1e-3 || Math.abs(value) >= 1e7) return text.replace(/e\+?/, 'E');
  return Number.isInteger(value) ? `${value}.0` : String(Number(text));
}
