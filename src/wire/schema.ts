/**
 * The building blocks of message schemas. `schema/` holds one file per API or record type.
 *
 * A schema is plain data, from which two types are derived:
 * - `ValueOf` is the type of a decoded message. Every field is present. A field that does not exist in the decoded
 *   version holds its default.
 * - `InputOf` is the type of a message to encode. Any field may be omitted, and then takes its default.
 *
 * Names, versions, tags and defaults match Kafka's, and a test compares them with test/golden/protocol/messages.json.
 *
 * Version ranges use Kafka's notation: '3+', '0-12', '5', 'none'.
 */
import type { Long } from '../base/long.ts';

export type PrimitiveName =
  | 'bool'
  | 'int8'
  | 'int16'
  | 'uint16'
  | 'int32'
  | 'uint32'
  | 'int64'
  | 'float64'
  | 'string'
  | 'uuid'
  | 'bytes'
  | 'records';

/** `Value` is the decoded type and `Input` is the type that encoding accepts. Both exist only at compile time. */
export type Type<Value = unknown, Input = unknown> = (
  | { readonly kind: PrimitiveName; readonly exact?: true }
  | { readonly kind: 'array'; readonly element: Type }
  | { readonly kind: 'struct'; readonly name: string; readonly fields: Fields; readonly versions?: string }
) & { readonly __value?: Value; readonly __input?: Input };

export interface FieldOptions {
  /** Versions in which the field may be null. */
  readonly nullable?: string;
  /** The field's tag number. The field is encoded as a tagged field in the versions that `tagged` lists. */
  readonly tag?: number;
  readonly tagged?: string;
  /**
   * The versions in which this field uses the compact encoding. Set only if they differ from the message's flexible
   * versions.
   */
  readonly flexible?: string;
  readonly default?: string | number | boolean | null;
  /**
   * Controls what happens when a message is encoded in a version that does not have this field. If `ignorable` is set,
   * the field's value is dropped. Otherwise a non-default value is an error.
   */
  readonly ignorable?: true;
  /** Whether the field is part of its struct's key in the enclosing collection. */
  readonly mapKey?: true;
  /** The kind of entity that the value identifies ('topicName', 'brokerId', …). */
  readonly entityType?: string;
  readonly zeroCopy?: true;
}

export interface Field<Value = unknown, Input = unknown> {
  readonly type: Type;
  readonly versions: string;
  readonly options: FieldOptions;
  readonly __value?: Value;
  readonly __input?: Input;
}

export interface Fields {
  readonly [name: string]: Field;
}

/** A tagged field that is not in the schema. It is preserved and written back on encoding. */
export interface UnknownTaggedField {
  readonly tag: number;
  readonly data: Buffer;
}

interface Tagged {
  readonly unknownTaggedFields?: readonly UnknownTaggedField[] | undefined;
}

export type ValueOfFields<F extends Fields> = {
  readonly [K in keyof F]: F[K] extends Field<infer Value, infer _Input> ? Value : never;
} & Tagged;

export type InputOfFields<F extends Fields> = {
  readonly [K in keyof F]?: (F[K] extends Field<infer _Value, infer Input> ? Input : never) | undefined;
} & Tagged;

export const bool: Type<boolean, boolean> = { kind: 'bool' };
export const int8: Type<number, number> = { kind: 'int8' };
export const int16: Type<number, number> = { kind: 'int16' };
export const uint16: Type<number, number> = { kind: 'uint16' };
export const int32: Type<number, number> = { kind: 'int32' };
export const uint32: Type<number, number> = { kind: 'uint32' };
/**
 * An int64 that is held in a `number`. Decoding clamps the value to ±(2^53-1), and encoding requires a safe integer.
 * See int64.ts.
 */
export const int64: Type<number, number> = { kind: 'int64' };
/** An int64 that is decoded exactly, without saturation. See base/long.ts. */
export const exactInt64: Type<Long, Long> = { kind: 'int64', exact: true };
export const float64: Type<number, number> = { kind: 'float64' };
export const string: Type<string, string> = { kind: 'string' };
/** A UUID, which is decoded to 22 characters of base64url. See base/uuid.ts. */
export const uuid: Type<string, string> = { kind: 'uuid' };
/** A byte array. The decoded value is a view into the received buffer, not a copy. */
export const bytes: Type<Buffer, Buffer> = { kind: 'bytes' };
/** Record batches in their wire and disk format, as an undecoded view. The field is nullable in every version. */
export const records: Type<Buffer | null, Buffer | null> = { kind: 'records' };

export function array<V, I>(element: Type<V, I>): Type<readonly V[], readonly I[]> {
  return { kind: 'array', element };
}

/**
 * Defines a struct. Pass `versions` only for what Kafka calls a common struct, which is declared separately from the
 * message's fields and is shared by several of them.
 */
export function struct<const F extends Fields>(
  name: string,
  fields: F,
  versions?: string,
): Type<ValueOfFields<F>, InputOfFields<F>> {
  return versions === undefined ? { kind: 'struct', name, fields } : { kind: 'struct', name, fields, versions };
}

type NullIf<O extends FieldOptions> = O extends { nullable: string } ? null : never;

export function field<V, I>(type: Type<V, I>, versions: string): Field<V, I>;
export function field<V, I, const O extends FieldOptions>(
  type: Type<V, I>,
  versions: string,
  options: O,
): Field<V | NullIf<O>, I | NullIf<O>>;
export function field(type: Type, versions: string, options: FieldOptions = noOptions): Field {
  return { type, versions, options };
}

const noOptions: FieldOptions = {};

export type MessageKind =
  'header' | 'request' | 'response' | 'data' | 'metadata' | 'coordinator-key' | 'coordinator-value';

export interface MessageSchema<F extends Fields = Fields> {
  readonly name: string;
  readonly kind: MessageKind;
  /** For a request or response, this is the API key. For a record, it is the record type. */
  readonly apiKey?: number;
  /** Listeners that offer the API. */
  readonly listeners?: readonly ('broker' | 'controller')[];
  readonly versions: string;
  readonly flexibleVersions: string;
  /**
   * Set if the newest version may still change. Kafka then offers that version only if `unstable.api.versions.enable`
   * is true.
   */
  readonly latestVersionUnstable?: true;
  readonly fields: F;
}

/**
 * Builds a message's fields on first access. It is a class rather than an object literal, because V8 puts an object
 * literal with a getter into slow dictionary mode.
 */
class LazyFields<F extends Fields> {
  readonly #make: () => F;
  #fields: F | undefined;

  constructor(make: () => F) {
    this.#make = make;
  }

  get fields(): F {
    this.#fields ??= this.#make();
    return this.#fields;
  }
}

/** Defines a message. Its fields are built on first access, because startup uses only a few of the messages. */
export function message<const F extends Fields>(
  schema: Omit<MessageSchema<F>, 'fields'> & { readonly fields: () => F },
): MessageSchema<F> {
  const { fields, ...rest } = schema;
  return Object.assign(new LazyFields(fields), rest);
}

export type ValueOf<S extends MessageSchema> = ValueOfFields<S['fields']>;
export type InputOf<S extends MessageSchema> = InputOfFields<S['fields']>;
