/** What the registry and the record codecs need from Avro, Protobuf and JSON Schema. */
import type { Json } from '../json/exact-json.ts';
import type { SchemaType } from '../public/schemas.ts';

/** The limit on the text of one schema. */
export const SCHEMA_LENGTH_MAX = 1024 * 1024;
/** The limit on the nesting of a schema, and of a record's value. */
export const DEPTH_MAX = 200;
/** The limit on the values that are tried for one example. */
export const EXAMPLE_VALUES_MAX = 10_000;
/** The limit on the length of a chain of references. */
export const REFERENCE_DEPTH_MAX = 100;
/** The limit on the JSON text of one decoded key or value. */
export const DECODED_LENGTH_MAX = 16 * 1024 * 1024;

export interface SchemaFlaw {
  /** The pieces of the schema's text that lead to the place, in their order. A syntax error has its line in the message. */
  readonly near?: readonly string[];
  /** A type, an import or a $ref is undefined, and another schema may define it. */
  readonly lacksReference?: boolean;
}

/** A schema is invalid or over a limit. The message is a sentence that names the place and the cause. */
export class SchemaError extends Error {
  override name = 'SchemaError';
  readonly flaw: SchemaFlaw;

  constructor(message: string, flaw: SchemaFlaw = {}) {
    super(message);
    this.flaw = flaw;
  }
}

/** A value does not fit its schema, or a payload cannot be decoded. */
export class ValueError extends Error {
  override name = 'ValueError';
  /** The field, such as `.items[2].price`. It is empty for the whole value. */
  readonly path: string;

  /** `problem` follows the path in a sentence, such as `must be a long, not a string`. */
  constructor(path: string, problem: string) {
    super(problem);
    this.path = path;
  }
}

export interface SchemaSource {
  readonly text: string;
  /** The direct references, which have the same type. */
  readonly references: readonly { readonly name: string; readonly schema: ParsedSchema }[];
  /** The text comes from a registry, which may have accepted what a new registration would refuse, such as a bad default. */
  readonly isStored?: boolean;
  /** Applies the limit on declarations or subschemas. By default a stored schema has none, so that its records stay readable. */
  readonly limitsParts?: boolean;
}

/**
 * `canonical` is the text that the registry stores, and `normalized` is what it stores under `normalize`. `resolved` has
 * Avro's references written out, and `serialized` is a Protobuf descriptor in base64. A format that lacks a form returns
 * its canonical text.
 */
export type TextForm = 'canonical' | 'normalized' | 'resolved' | 'serialized';

/** Which of the two compared schemas is the one to register. The remedy is a change to that one. */
export type Direction = 'backward' | 'forward';

/** One reason why a reader cannot read a writer's records. */
export interface Incompatibility {
  /** The field as its author would name it, such as `Order.items.price`. */
  readonly path: string;
  /** The name of the rule, such as READER_FIELD_MISSING_DEFAULT_VALUE. */
  readonly rule: string;
  /** A sentence about the difference between the old and the new schema. */
  readonly problem: string;
  /** A sentence that says which change to the new schema would make it compatible. */
  readonly remedy: string;
}

export interface ComparisonOptions {
  /** A JSON schema may add a property to an open object, and remove one from a closed object. */
  readonly isLenient?: boolean;
  /** Receives the fraction of its limit that the comparison has used, so that a caller can bound a series of them. */
  readonly onWork?: (fraction: number) => void;
}

export interface EncodedValue {
  /** Protobuf's index path, which follows the id or the GUID. It is empty in the other formats. */
  readonly messagePath: Buffer;
  readonly payload: Buffer;
}

export interface DecodedValue {
  /** JSON text, which `encode` accepts. */
  readonly json: string;
  /** With the option `logical`, the text in which Avro's logical types are written out. It is absent if it would be equal. */
  readonly logicalJson?: string;
  /** The full name of the Protobuf message. */
  readonly message?: string;
}

/** Returns the schema that declares a Protobuf message, for an Any whose type the record's schema does not import. */
export type MessageFinder = (fullName: string) => ParsedSchema | undefined;

export interface DecodeOptions {
  readonly findMessage?: MessageFinder | undefined;
  /** Writes Avro's dates and times as ISO 8601 text. This is for display, because a union may encode the text as a string. */
  readonly formatTimes?: boolean;
  readonly logical?: boolean | undefined;
  /** Leaves out the fields that a Protobuf schema does not declare, as Kafka's console consumers do. */
  readonly omitsUnknownFields?: boolean;
}

export interface ParsedSchema {
  readonly type: SchemaType;
  /** Whether every value other than null is text. */
  readonly isString: boolean;
  text(form: TextForm): string;
  /** The text that version 1 of `_schemas` holds for the same source. Throws a SchemaError. */
  formerText?(normalizes: boolean): string;
  /** Avro's canonical text with sorted properties and aliases. */
  sortedText?(): string;
  /** Says why other tools would refuse the schema, although the registry accepts it. */
  readonly warning?: string | undefined;
  /**
   * Compares this new schema with an older one of the same type. `backward` checks that this one reads the records of the
   * older one. Throws a SchemaError if the comparison is over its limit.
   */
  incompatibilities(older: ParsedSchema, direction: Direction, options?: ComparisonOptions): Incompatibility[];
  /** Proposes a value as JSON text, if it finds one. Throws a ValueError or a SchemaError. */
  example(message?: string): string | undefined;
  /** Returns the full name of a Protobuf message, by default the first. Throws a ValueError. */
  messageName?(message?: string): string;
  /** The full name of an Avro schema that is a record. */
  readonly recordName?: string | undefined;
  /** Returns the form in which Avro encodes a value as the record of this name. Throws a ValueError if it has none. */
  asRecord?(value: Json, name: string): Json;
  /** `message` names a Protobuf message. Throws a ValueError. */
  encode(value: Json, message?: string, findMessage?: MessageFinder): EncodedValue;
  /**
   * `messagePath` is what follows the GUID in a header. Without it, Protobuf's index path is at the start of `bytes`.
   * A string is the name of the Protobuf message, or empty for the first one.
   * Throws a ValueError unless the payload parses to its end.
   */
  decode(bytes: Buffer, messagePath?: Buffer | string, options?: DecodeOptions): DecodedValue;
}
