/** The syntax tree of a .proto file. Type names are kept as they were written. */

export const FIELD_NUMBER_MAX = 2 ** 29 - 1;
export const ENUM_NUMBER_MAX = 2 ** 31 - 1;
/** protoc has the same limit. */
export const MESSAGE_NESTING_MAX = 31;

/** The scalar types, with their numbers in `FieldDescriptorProto.Type`. */
export const SCALARS = {
  double: 1,
  float: 2,
  int64: 3,
  uint64: 4,
  int32: 5,
  fixed64: 6,
  fixed32: 7,
  bool: 8,
  string: 9,
  bytes: 12,
  uint32: 13,
  sfixed32: 15,
  sfixed64: 16,
  sint32: 17,
  sint64: 18,
} as const;

export type Scalar = keyof typeof SCALARS;
export type Label = 'optional' | 'required' | 'repeated';

/** A `word` is an identifier or a number, with its sign. A string literal may hold any bytes. */
export type OptionValue =
  | { readonly kind: 'word'; readonly text: string }
  | { readonly kind: 'string'; readonly bytes: Buffer }
  | { readonly kind: 'list'; readonly items: readonly OptionValue[] }
  | { readonly kind: 'message'; readonly entries: readonly OptionEntry[] };

export interface OptionEntry {
  /** The name of an extension is in square brackets. */
  readonly name: string;
  readonly value: OptionValue;
}

export interface Option {
  /** The parts of the name, such as `(confluent.field_meta)` and `doc`. */
  readonly path: readonly string[];
  readonly value: OptionValue;
}

/** Both ends are included. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

/** One `reserved` statement. */
export type Reserved = readonly (Range | string)[];

export interface FieldNode {
  readonly label: Label | null;
  /** For a map, this is the type of its values. */
  readonly type: string;
  readonly mapKey: string | null;
  readonly name: string;
  readonly number: number;
  /** Includes `default` and `json_name`. */
  readonly options: readonly Option[];
  readonly group: MessageNode | null;
}

export interface OneofNode {
  readonly name: string;
  readonly options: Option[];
  readonly fields: FieldNode[];
}

export interface ExtendNode {
  readonly extendee: string;
  readonly fields: FieldNode[];
}

/** What both a file and a message can contain. */
export interface Declarations {
  readonly options: Option[];
  readonly messages: MessageNode[];
  readonly enums: EnumNode[];
  readonly extends: ExtendNode[];
}

export interface MessageNode extends Declarations {
  readonly name: string;
  /** The fields that are in no oneof. */
  readonly fields: FieldNode[];
  readonly oneofs: OneofNode[];
  readonly reserved: Reserved[];
  readonly extensions: { readonly ranges: readonly Range[]; readonly options: readonly Option[] }[];
}

export interface EnumNode {
  readonly name: string;
  readonly options: Option[];
  readonly reserved: Reserved[];
  readonly values: { readonly name: string; readonly number: number; readonly options: readonly Option[] }[];
}

export interface MethodNode {
  readonly name: string;
  readonly input: { readonly type: string; readonly isStream: boolean };
  readonly output: MethodNode['input'];
  readonly options: Option[];
}

export interface ServiceNode {
  readonly name: string;
  readonly options: Option[];
  readonly methods: MethodNode[];
}

export interface Import {
  readonly path: string;
  readonly modifier: 'public' | 'weak' | null;
}

export interface ProtoFile extends Declarations {
  /** A file without a syntax statement is proto2. */
  readonly syntax: 'proto2' | 'proto3' | null;
  readonly package: string;
  readonly imports: Import[];
  readonly services: ServiceNode[];
}

export function isScalar(type: string): type is Scalar {
  return Object.hasOwn(SCALARS, type);
}

export function emptyMessage(name: string): MessageNode {
  return {
    name,
    options: [],
    messages: [],
    enums: [],
    extends: [],
    fields: [],
    oneofs: [],
    reserved: [],
    extensions: [],
  };
}

export function word(text: string): OptionValue {
  return { kind: 'word', text };
}

export function optionValue(options: readonly Option[], name: string): OptionValue | undefined {
  return options.find(({ path }) => path.length === 1 && path[0] === name)?.value;
}

export function booleanOption(options: readonly Option[], name: string): boolean | undefined {
  const value = optionValue(options, name);
  return value?.kind === 'word' ? value.text === 'true' : undefined;
}

/** `default` and `json_name` are written like options, but a descriptor has fields for them. */
export function isPseudoOption({ path }: Option): boolean {
  return path.length === 1 && (path[0] === 'default' || path[0] === 'json_name');
}

export function defaultJsonName(fieldName: string): string {
  if (!fieldName.includes('_')) return fieldName;
  return fieldName.replace(/_+(.?)/g, (_, letter: string) => letter.toUpperCase());
}
