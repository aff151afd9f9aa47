/**
 * Encoding and decoding of messages. For each schema and version a decoder and an encoder are written out as straight-line
 * JavaScript the first time they are needed (codec-source.ts), so that no version test and no schema walk is left on
 * the hot path. See docs/decisions/generated-codecs.md.
 */
import type { Steps } from '../base/steps.ts';
import { compileDecoder, compileEncoder, compileStepDecoder, compileStepEncoder } from './codec-source.ts';
import { Reader } from './reader.ts';
import type { InputOf, MessageSchema, ValueOf } from './schema.ts';
import { parseVersions } from './versions.ts';
import { WireError } from './wire-error.ts';
import { Writer } from './writer.ts';

interface Codec {
  decode(reader: Reader): unknown;
  encode(writer: Writer, value: unknown): void;
  /** Compiled for the first very large message. */
  decodeInSteps?: ReturnType<typeof compileStepDecoder>;
  encodeInSteps?: ReturnType<typeof compileStepEncoder>;
}

/** Per schema, its codecs by version; made when first used. */
const codecs = new WeakMap<MessageSchema, (Codec | undefined)[]>();

function codecOf(schema: MessageSchema, version: number): Codec {
  let byVersion = codecs.get(schema);
  if (byVersion === undefined) {
    byVersion = [];
    codecs.set(schema, byVersion);
  }
  let codec = byVersion[version];
  if (codec === undefined) {
    const range = parseVersions(schema.versions);
    if (!Number.isInteger(version) || version < range.min || version > range.max) {
      throw new WireError(`${schema.name} has no version ${version}, only ${schema.versions}`);
    }
    codec = new LazyCodec(schema, version);
    byVersion[version] = codec;
  }
  return codec;
}

/** Compiles each direction by itself: most messages travel in one direction only. */
class LazyCodec implements Codec {
  decode: (reader: Reader) => unknown;
  encode: (writer: Writer, value: unknown) => void;

  constructor(schema: MessageSchema, version: number) {
    this.decode = (reader) => {
      this.decode = compileDecoder(schema, version);
      return this.decode(reader);
    };
    this.encode = (writer, value) => {
      this.encode = compileEncoder(schema, version);
      this.encode(writer, value);
    };
  }
}

/** Decodes from where `reader` stands; bytes behind the message stay unread. Throws WireError. */
export function decodeFrom<S extends MessageSchema>(schema: S, version: number, reader: Reader): ValueOf<S> {
  // The generated decoder builds exactly the shape that ValueOf derives from the same schema.
  return codecOf(schema, version).decode(reader) as ValueOf<S>;
}

/** `decodeFrom` for a message with very many elements. */
export function decodeInSteps<S extends MessageSchema>(schema: S, version: number, reader: Reader): Steps<ValueOf<S>> {
  const codec = codecOf(schema, version);
  codec.decodeInSteps ??= compileStepDecoder(schema, version);
  return codec.decodeInSteps(reader, { count: 0 }) as Steps<ValueOf<S>>; // as in decodeFrom
}

/** Decodes a buffer that holds one message from `position` on, and nothing behind it. Throws WireError. */
export function decode<S extends MessageSchema>(schema: S, version: number, buffer: Buffer, position = 0): ValueOf<S> {
  const reader = new Reader(buffer, position);
  const value = decodeFrom(schema, version, reader);
  if (reader.remaining !== 0) throw new WireError(`${reader.remaining} trailing bytes after ${schema.name}`);
  return value;
}

/**
 * Encodes at the end of what `writer` holds. Throws WireError for a value that the version cannot carry: a null where none
 * may be, or a field other than its default that the version lacks and that is not ignorable.
 */
export function encodeInto<S extends MessageSchema>(
  schema: S,
  version: number,
  value: InputOf<S>,
  writer: Writer,
): void {
  codecOf(schema, version).encode(writer, value);
}

/** `encodeInto` for a message with very many elements. `value` must not change until the last step. */
export function encodeInSteps<S extends MessageSchema>(
  schema: S,
  version: number,
  value: InputOf<S>,
  writer: Writer,
): Steps<void> {
  const codec = codecOf(schema, version);
  codec.encodeInSteps ??= compileStepEncoder(schema, version);
  return codec.encodeInSteps(writer, value, { count: 0 });
}

/** Encodes into a buffer of its own. Throws WireError as `encodeInto` does. */
export function encode<S extends MessageSchema>(schema: S, version: number, value: InputOf<S>): Buffer {
  const writer = new Writer();
  encodeInto(schema, version, value, writer);
  return writer.toBuffer();
}

export type { InputOf, ValueOf } from './schema.ts';
export { WireError } from './wire-error.ts';
