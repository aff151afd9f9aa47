/**
 * Encodes and decodes messages. On first use, a decoder and an encoder are generated as straight-line JavaScript for
 * each schema and version (codec-source.ts), so the hot path neither checks versions nor traverses a schema. See
 * docs/internals/performance.md.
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
  /** The time-sliced decoder. It is compiled only when the first very large message arrives. */
  decodeInSteps?: ReturnType<typeof compileStepDecoder>;
  encodeInSteps?: ReturnType<typeof compileStepEncoder>;
}

/** The codecs of each schema, indexed by version and created on first use. */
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

/** Compiles the encoder and the decoder separately on first use, because most message types need only one of them. */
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

/** Decodes one message at the reader's position and leaves any following bytes unread. Throws WireError. */
export function decodeFrom<S extends MessageSchema>(schema: S, version: number, reader: Reader): ValueOf<S> {
  // The generated decoder builds exactly the shape that ValueOf derives from the same schema.
  return codecOf(schema, version).decode(reader) as ValueOf<S>;
}

/** A time-sliced version of `decodeFrom`, for a message with very many elements. */
export function decodeInSteps<S extends MessageSchema>(schema: S, version: number, reader: Reader): Steps<ValueOf<S>> {
  const codec = codecOf(schema, version);
  codec.decodeInSteps ??= compileStepDecoder(schema, version);
  return codec.decodeInSteps(reader, { count: 0 }) as Steps<ValueOf<S>>; // as in decodeFrom
}

/**
 * Decodes the message that fills `buffer` from `position` to the end. Throws WireError if the message is malformed or
 * if bytes remain after it.
 */
export function decode<S extends MessageSchema>(schema: S, version: number, buffer: Buffer, position = 0): ValueOf<S> {
  const reader = new Reader(buffer, position);
  const value = decodeFrom(schema, version, reader);
  if (reader.remaining !== 0) throw new WireError(`${reader.remaining} trailing bytes after ${schema.name}`);
  return value;
}

/**
 * Appends a message to `writer`. Throws WireError for a value that the version cannot represent: null in a non-nullable
 * field, or a non-default value in a field that the version lacks and that is not ignorable.
 */
export function encodeInto<S extends MessageSchema>(
  schema: S,
  version: number,
  value: InputOf<S>,
  writer: Writer,
): void {
  codecOf(schema, version).encode(writer, value);
}

/**
 * A time-sliced version of `encodeInto`, for a message with very many elements. `value` must not change until the last
 * step has run.
 */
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

/** Encodes into a new buffer. Throws WireError as `encodeInto` does. */
export function encode<S extends MessageSchema>(schema: S, version: number, value: InputOf<S>): Buffer {
  const writer = new Writer();
  encodeInto(schema, version, value, writer);
  return writer.toBuffer();
}

export type { InputOf, ValueOf } from './schema.ts';
