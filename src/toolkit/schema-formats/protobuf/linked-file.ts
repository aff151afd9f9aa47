/** A file whose type names are resolved, and Protobuf's rules for looking up a name. */
import type { EnumNode, FieldNode, MessageNode, ProtoFile, Scalar } from './proto-file.ts';

export type Definition = PackageScope | MessageType | EnumType | Field | { readonly kind: 'other' };
export type Scope = PackageScope | MessageType;
export type FieldType = Scalar | MessageType | EnumType;

/** Each file has its own tree of packages, which holds the definitions that it can see. */
export interface PackageScope {
  readonly kind: 'package';
  readonly fullName: string;
  readonly parent: PackageScope | null;
  readonly members: Map<string, Definition>;
}

export interface MessageType {
  readonly kind: 'message';
  readonly fullName: string;
  readonly parent: Scope;
  readonly members: Map<string, Definition>;
  readonly node: MessageNode;
  /** The fields in the order of the canonical text, by number. */
  readonly fields: Map<number, Field>;
  readonly requiredFields: Field[];
  /** The fields without presence, which have their default value if a record omits them. */
  readonly implicitFields: Field[];
  readonly fieldsByJsonName: Map<string, Field>;
  /** The nested messages in the order of their indexes: the declared ones, and then those of groups and maps. */
  readonly nested: MessageType[];
  readonly isMapEntry: boolean;
}

export interface EnumType {
  readonly kind: 'enum';
  readonly fullName: string;
  readonly node: EnumNode;
  /** A proto2 enum is closed: a field cannot hold a number that it does not declare. */
  readonly isClosed: boolean;
  readonly names: ReadonlyMap<number, string>;
  readonly numbers: ReadonlyMap<string, number>;
}

export interface Field {
  readonly kind: 'field';
  readonly fullName: string;
  readonly node: FieldNode;
  readonly scope: Scope;
  /** The name in a decoded record. An extension has its full name in square brackets. */
  readonly key: string;
  readonly jsonName: string;
  readonly number: number;
  /** For a map, this is the entry message. */
  readonly type: FieldType;
  readonly oneof: string | null;
  readonly extendee: MessageType | null;
  readonly isRepeated: boolean;
  readonly isPacked: boolean;
  /** Whether an absent value differs from the default value. */
  readonly hasPresence: boolean;
}

export interface LinkedFile {
  readonly node: ProtoFile;
  readonly scope: PackageScope;
  /** The top-level definitions. */
  readonly declared: ReadonlyMap<string, Definition>;
  /** The top-level messages in the order of their indexes. */
  readonly messages: readonly MessageType[];
  readonly types: ReadonlyMap<MessageNode, MessageType>;
  readonly enums: readonly EnumType[];
  /** All fields and extensions. */
  readonly fields: ReadonlyMap<FieldNode, Field>;
  /** The first rule of protoc that the names or numbers break. */
  readonly problem: string | undefined;
  /** The imports that were found, and the files whose types are used without an import. */
  readonly imports: readonly { readonly file: LinkedFile; readonly isPublic: boolean }[];
}

/**
 * Searches from the innermost scope outwards. As in protoc, the first scope that has the first part of a dotted name
 * decides, even if the rest of the name is missing there.
 */
export function lookUp(from: Scope, name: string, kinds: readonly Definition['kind'][]): Definition | undefined {
  const isAbsolute = name.startsWith('.');
  const [first, ...rest] = name.slice(isAbsolute ? 1 : 0).split('.');
  for (let scope: Scope | null = from; scope !== null; scope = scope.parent) {
    let found = isAbsolute && scope.parent !== null ? undefined : scope.members.get(first!);
    if (found === undefined || (rest.length === 0 ? !kinds.includes(found.kind) : !isScope(found))) continue;
    for (const part of rest) found = isScope(found) ? found.members.get(part) : undefined;
    return found !== undefined && kinds.includes(found.kind) ? found : undefined;
  }
  return undefined;
}

function isScope(definition: Definition | undefined): definition is Scope {
  return definition?.kind === 'package' || definition?.kind === 'message';
}

export function messageNamed(from: Scope, name: string): MessageType | undefined {
  const found = lookUp(from, name, ['message', 'enum']);
  return found?.kind === 'message' ? found : undefined;
}

export function isMessage(type: FieldType): type is MessageType {
  return typeof type !== 'string' && type.kind === 'message';
}

export function isPackable(type: FieldType): boolean {
  return type !== 'string' && type !== 'bytes' && !isMessage(type);
}

export function typeNameOf(type: FieldType): string {
  return typeof type === 'string' ? type : type.fullName;
}

/** Returns null unless the field is a map, whether its entry message is implied or written out. */
export function mapOf({ type, isRepeated }: Field): { entry: MessageType; key: Field; value: Field } | null {
  if (!isRepeated || !isMessage(type) || !type.isMapEntry) return null;
  return { entry: type, key: type.fields.get(1)!, value: type.fields.get(2)! };
}
