/** The parsed form of an Avro schema. It is a graph, because a record may contain itself. */
import { shortened } from '../../../base/phrases.ts';
import type { Json } from '../../json/exact-json.ts';

const PRIMITIVE_KINDS = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'] as const;
export type PrimitiveKind = (typeof PRIMITIVE_KINDS)[number];

/** The attributes that the specification does not reserve, such as `logicalType`, in the order in which they were written. */
export type Properties = ReadonlyMap<string, Json>;

export interface Name {
  readonly simple: string;
  /** Empty for the null namespace. */
  readonly namespace: string;
  readonly full: string;
}

export interface Decimal {
  readonly precision: number;
  readonly scale: number;
}

export interface PrimitiveType {
  readonly kind: PrimitiveKind;
  readonly properties: Properties;
  /** Set only on bytes that have a valid decimal logical type. */
  readonly decimal: Decimal | null;
}

export interface Definition {
  readonly name: Name;
  readonly doc: string | null;
  readonly aliases: readonly Name[];
  readonly properties: Properties;
}

export interface Field {
  readonly name: string;
  type: AvroType;
  readonly doc: string | null;
  readonly default: Json | undefined;
  readonly order: string;
  readonly aliases: readonly string[];
  readonly properties: Properties;
}

export interface RecordType extends Definition {
  readonly kind: 'record';
  /** Protocols declare their exceptions with the type `error`, which is otherwise a record. */
  readonly isError: boolean;
  readonly fields: readonly Field[];
  readonly fieldsByName: ReadonlyMap<string, Field>;
}

export interface EnumType extends Definition {
  readonly kind: 'enum';
  readonly symbols: readonly string[];
  readonly indexes: ReadonlyMap<string, number>;
  readonly default: string | null;
}

export interface FixedType extends Definition {
  readonly kind: 'fixed';
  readonly size: number;
  readonly decimal: Decimal | null;
}

export interface CollectionType {
  readonly kind: 'array' | 'map';
  element: AvroType;
  readonly properties: Properties;
}

export interface UnionType {
  readonly kind: 'union';
  branches: readonly AvroType[];
}

export type NamedType = RecordType | EnumType | FixedType;
export type AvroType = PrimitiveType | NamedType | CollectionType | UnionType;

export function primitiveKindOf(name: string): PrimitiveKind | undefined {
  return PRIMITIVE_KINDS.find((kind) => kind === name);
}

export function isNamed(type: AvroType): type is NamedType {
  return type.kind === 'record' || type.kind === 'enum' || type.kind === 'fixed';
}

/** Returns the name that identifies a type within a union. */
export function branchName(type: AvroType): string {
  return isNamed(type) ? type.name.full : type.kind;
}

/** Describes a type for a message, such as `long`, `record Order` or `[null, string]`. */
export function typePhrase(type: AvroType): string {
  if (isNamed(type)) return `${type.kind} ${type.name.simple}`;
  if (type.kind === 'array' || type.kind === 'map') return `${type.kind} of ${typePhrase(type.element)}`;
  if (type.kind !== 'union') return type.kind;
  const shown = type.branches.slice(0, 6).map((branch) => (isNamed(branch) ? branch.name.simple : branch.kind));
  return `[${shortened(shown.join(', '))}${type.branches.length > shown.length ? ', …' : ''}]`;
}
