/** The types of the control API's operations on the schema registry. */

export type SchemaType = 'AVRO' | 'PROTOBUF' | 'JSON';

export type CompatibilityLevel =
  'NONE' | 'BACKWARD' | 'BACKWARD_TRANSITIVE' | 'FORWARD' | 'FORWARD_TRANSITIVE' | 'FULL' | 'FULL_TRANSITIVE';

/** A schema's reference to a version of another subject. */
export interface SchemaReference {
  /** The full name of an Avro type, the path of a Protobuf import, or the `$ref` of a JSON schema. */
  readonly name: string;
  readonly subject: string;
  /** -1 stands for the version that is the latest at registration. */
  readonly version: number;
}

export interface NewSchema {
  /** Defaults to AVRO. */
  readonly type?: SchemaType;
  /** The text of the schema. An Avro or JSON schema may also be an object. */
  readonly schema: string | object;
  readonly references?: readonly SchemaReference[];
  /** Registers the normalized text, in which the order of properties, imports and options does not matter. */
  readonly normalize?: boolean;
}

/** One version of a subject. */
export interface RegisteredSchema {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /** Null if the registry is too old to have GUIDs. */
  readonly guid: string | null;
  readonly type: SchemaType;
  /** The canonical text. */
  readonly schema: string;
  readonly references: readonly SchemaReference[];
}

/** A value that a schema encodes. */
export interface SchemaExample {
  /** JSON text, or null if no example was found. */
  readonly text: string | null;
  /** The reason why there is no example. */
  readonly problem: string | null;
}

/** The schema with which a write encodes a key or a value, unless it names another. */
export interface TopicEncoding extends RecordSchema {
  /** The subject, or the digits of the id if the topic is mapped to one. */
  readonly schema: string;
  /** JSON text, or null if no example was found. */
  readonly example: string | null;
}

/** A field is null if the topic has neither a mapping nor a subject for it. */
export interface TopicSchemas {
  readonly key: TopicEncoding | null;
  readonly value: TopicEncoding | null;
}

/** A subject with its latest version. */
export interface SubjectSummary {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly type: SchemaType;
}

/** A version of a subject, with the subject's other versions and its compatibility level. */
export interface SchemaDetails extends RegisteredSchema {
  /** All versions of the subject that are not deleted, in ascending order. */
  readonly versions: readonly number[];
  /** The subject's own level, or else the global one. */
  readonly compatibility: CompatibilityLevel;
  /** The versions that refer to this one. */
  readonly referencedBy: readonly SubjectVersion[];
}

/** Says whether a registration would be accepted. */
export interface SchemaCheck {
  readonly compatible: boolean;
  /** Each message names a field, the rule that it breaks, and what would make the change compatible. */
  readonly messages: readonly string[];
}

export interface DeleteSubjectOptions {
  /** Deletes only this version. */
  readonly version?: number;
  /** Also removes the schemas, so that their ids no longer resolve. By default the versions are only hidden. */
  readonly permanent?: boolean;
}

/**
 * How a key chooses its partition: as by default in the Java client (murmur2), librdkafka (CRC-32) or sarama (FNV-1a), or
 * as with a value of librdkafka's `partitioner` setting.
 */
export type Partitioner =
  | 'java'
  | 'librdkafka'
  | 'sarama'
  | 'consistent'
  | 'consistent_random'
  | 'murmur2'
  | 'murmur2_random'
  | 'fnv1a'
  | 'fnv1a_random'
  | 'random';

/** A registered schema can encode the keys or the values. A `null` key or value then stays `null`. */
export interface ProduceOptions {
  /** Defaults to `none`. */
  readonly compression?: 'none' | 'gzip' | 'snappy' | 'lz4' | 'zstd';
  /** Distributes the records that have neither a key nor a partition round-robin. By default they go to partition 0. */
  readonly spread?: boolean;
  /** Defaults to the partitioner that the topic's newest keys agree with, or else to `java`. */
  readonly partitioner?: Partitioner;
  /** A subject, whose latest version is used, or the id of a schema. */
  readonly keySchema?: string | number;
  readonly valueSchema?: string | number;
  /** The name of a Protobuf message. Defaults to the first message of the schema. */
  readonly keyMessage?: string;
  readonly valueMessage?: string;
  /**
   * Defaults to `prefix`, which puts the id before the payload. `header` puts the schema's GUID in a header.
   * `none` writes only the payload, and is the default where the topic's settings name a schema.
   */
  readonly schemaIdIn?: 'prefix' | 'header' | 'none';
}

/** The schemas of keys and values that carry no schema id. */
export interface PlainSchemas
  extends Pick<ProduceOptions, 'keySchema' | 'valueSchema' | 'keyMessage' | 'valueMessage'> {
  /** Decodes with `keySchema` and `valueSchema`, whatever the record or the topic's settings name. */
  readonly schemaIdIn?: 'none';
}

/** The schema with which a key or a value was decoded. */
export interface RecordSchema {
  readonly id: number;
  readonly type: SchemaType;
  /** The full name of the Protobuf message. */
  readonly message?: string;
  /** Absent if a prefix names the schema. */
  readonly idIn?: 'header' | 'none';
}

/** What decoding adds to a record. A key or value that names no schema has none of its three fields. */
export interface DecodedFields {
  readonly keySchema?: RecordSchema;
  readonly valueSchema?: RecordSchema;
  /** The decoded key as JSON text, in which every number has its exact digits. */
  readonly decodedKeyJson?: string;
  readonly decodedValueJson?: string;
  /** With `logical`, the same text with Avro's logical types written out, if that differs. */
  readonly logicalKeyJson?: string;
  readonly logicalValueJson?: string;
  /** The reason why a key that seems to name a schema could not be decoded. */
  readonly keyError?: string;
  readonly valueError?: string;
}

/** Identifies a version of a subject. */
export interface SubjectVersion {
  readonly subject: string;
  readonly version: number;
}
