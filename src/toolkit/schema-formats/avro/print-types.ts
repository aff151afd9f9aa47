/** Prints types as Java's `Schema.toString()` does. A named type is written out where it is first used. */
import { type Json, JsonNumber } from '../../json/exact-json.ts';
import { DEPTH_MAX, SchemaError } from '../parsed-schema.ts';
import { type AvroType, type Field, isNamed, type Name, type NamedType, primitiveKindOf } from './avro-types.ts';
import { javaDouble, printJson, printMembers, printString } from './java-json.ts';

const COMPLEX_KINDS = ['record', 'enum', 'array', 'map', 'union', 'fixed'];

export interface PrintOptions {
  /** The full names of the types that are only named, because a reference defines them. */
  readonly referenced: Iterable<string>;
  /** Sorts properties and aliases. */
  readonly sorts: boolean;
  /** Prints the default 0 of a float or a double as 0.0. */
  readonly widensDefaults?: boolean;
}

export function printTypes(root: AvroType, { referenced, sorts, widensDefaults }: PrintOptions): string {
  const known = new Set(referenced);

  const printAliases = (aliases: readonly string[]): string =>
    aliases.length === 0 ? '' : `,"aliases":[${aliases.map(printString).join(',')}]`;

  const printField = (field: Field, namespace: string, depth: number): string => {
    let text = `{"name":${printString(field.name)},"type":${print(field.type, namespace, depth)}`;
    if (field.doc !== null) text += `,"doc":${printString(field.doc)}`;
    if (field.default !== undefined)
      text += `,"default":${printJson(widensDefaults ? widened(field.type, field.default) : field.default)}`;
    if (field.order !== 'ascending') text += `,"order":"${field.order}"`;
    text += printAliases(sorts ? field.aliases.toSorted() : field.aliases);
    return `${text}${printMembers(field.properties, sorts)}}`;
  };

  const printContents = (type: NamedType, depth: number): string => {
    if (type.kind === 'fixed') return `"size":${type.size}`;
    if (type.kind === 'record') {
      return `"fields":[${type.fields.map((field) => printField(field, type.name.namespace, depth)).join(',')}]`;
    }
    const fallback = type.default === null ? '' : `,"default":${printString(type.default)}`;
    return `"symbols":[${type.symbols.map(printString).join(',')}]${fallback}`;
  };

  const printNamed = (type: NamedType, namespace: string, depth: number): string => {
    const { name } = type;
    if (known.has(name.full)) return printString(relativeName(name, namespace));
    known.add(name.full);
    let text = `{"type":"${type.kind === 'record' && type.isError ? 'error' : type.kind}"`;
    text += `,"name":${printString(name.simple)}`;
    if (name.namespace !== namespace) text += `,"namespace":${printString(name.namespace)}`;
    if (type.doc !== null) text += `,"doc":${printString(type.doc)}`;
    text += `,${printContents(type, depth)}${printMembers(type.properties, sorts)}`;
    const aliases = sorts ? type.aliases.toSorted((a, b) => (a.full < b.full ? -1 : 1)) : type.aliases;
    return `${text}${printAliases(aliases.map((alias) => relativeName(alias, name.namespace)))}}`;
  };

  const print = (type: AvroType, namespace: string, depth: number): string => {
    if (depth > DEPTH_MAX) {
      throw new SchemaError(`The schema and the types that it names have more than ${DEPTH_MAX} levels of nesting.`);
    }
    if (isNamed(type)) return printNamed(type, namespace, depth + 1);
    if (type.kind === 'union')
      return `[${type.branches.map((branch) => print(branch, namespace, depth + 1)).join(',')}]`;
    const properties = printMembers(type.properties, sorts);
    if (type.kind === 'array' || type.kind === 'map') {
      const key = type.kind === 'array' ? 'items' : 'values';
      return `{"type":"${type.kind}","${key}":${print(type.element, namespace, depth + 1)}${properties}}`;
    }
    return properties === '' ? `"${type.kind}"` : `{"type":"${type.kind}"${properties}}`;
  };

  return print(root, '', 0);
}

function widened(type: AvroType, value: Json): Json {
  const kind = type.kind === 'union' ? type.branches[0]?.kind : type.kind;
  return value instanceof JsonNumber && (kind === 'float' || kind === 'double')
    ? javaDouble(Number(value.text))
    : value;
}

function relativeName({ simple, namespace, full }: Name, current: string): string {
  const isKeyword = primitiveKindOf(simple) !== undefined || COMPLEX_KINDS.includes(simple);
  return namespace === current && !isKeyword ? simple : full;
}
