/**
 * Generates the JavaScript source of a decoder or encoder for one message version, with one function per struct and one
 * statement per field.
 *
 * The source is built only from Ottla's own schemas, never from received data. If a field does not exist in the message
 * version, decoding returns the field's default. Encoding a non-default value for such a field fails, unless the field
 * is ignorable.
 *
 * For very large messages the same code is emitted as generators, which yield every few array elements (base/steps.ts).
 */
import { CHEAP_ITEMS_PER_STEP, type Steps } from '../base/steps.ts';
import { defaultOf, isDefault } from './defaults.ts';
import { type CodecFactory, precompiledCodec } from './precompiled-codecs.ts';
import { MAX_TAGGED_FIELDS, type Reader } from './reader.ts';
import type { Field, Fields, MessageSchema, PrimitiveName, Type, UnknownTaggedField } from './schema.ts';
import { includesVersion } from './versions.ts';
import { WireError } from './wire-error.ts';
import { Writer } from './writer.ts';

/** How many values of an int8 array count as one element towards the limit of a request. */
const INT8S_PER_ELEMENT = 8;
const MESSAGE_LENGTH_MAX = 4000;

type Direction = 'decode' | 'encode';
type StructType = Type & { kind: 'struct' };

/** Collects the functions of one codec and the objects that they refer to. */
class SourceFile {
  readonly declarations: string[] = [];
  readonly #fields: readonly Field[];
  readonly #byStruct = new Map<Fields, string>();

  readonly inSteps: boolean;

  constructor(schema: MessageSchema, inSteps: boolean) {
    this.#fields = allFields(schema.fields);
    this.inSteps = inSteps;
  }

  /**
   * Returns a function's parameter list. Generator functions get an extra parameter `s`, which counts the array
   * elements of the whole message.
   */
  parameters(names: string): string {
    return this.inSteps ? `(${names}, s)` : `(${names})`;
  }

  call(name: string, args: string): string {
    return this.inSteps ? `(yield* ${name}(${args}, s))` : `${name}(${args})`;
  }

  /** Returns the source of a loop body that processes one array element. */
  loopBody(statement: string): string {
    return this.inSteps ? `{ ${statement} if (++s.count % ${CHEAP_ITEMS_PER_STEP} === 0) yield; }` : statement;
  }

  /** Returns an expression that refers to the definition of a field. */
  field(field: Field): string {
    return `fields[${this.#fields.indexOf(field)}]`;
  }

  /** Returns the name of a constant with a default that cannot be written as a literal. */
  defaultOf(field: Field): string {
    const name = `default${this.declarations.length}`;
    this.declarations.push(`const ${name} = runtime.defaultOf(${this.field(field)});`);
    return name;
  }

  /**
   * Returns the name of the function that decodes or encodes a struct. The function is generated only once, even if
   * several fields share the struct.
   */
  functionOf(fields: Fields, write: () => string): string {
    let name = this.#byStruct.get(fields);
    if (name === undefined) {
      name = `f${this.#byStruct.size}`;
      this.#byStruct.set(fields, name);
      const body = write();
      this.declarations.push(`function${this.inSteps ? '*' : ''} ${name}${body}`);
    }
    return name;
  }
}

/** Lists the fields of a message and of its structs. */
function allFields(fields: Fields, list: Field[] = []): Field[] {
  for (const field of Object.values(fields)) {
    list.push(field);
    const type = field.type.kind === 'array' ? field.type.element : field.type;
    if (type.kind === 'struct') allFields(type.fields, list);
  }
  return list;
}

/** Returns the body of a CodecFactory. */
export function codecSource(direction: Direction, schema: MessageSchema, version: number, inSteps = false): string {
  const file = new SourceFile(schema, inSteps);
  const write = direction === 'decode' ? structDecoder : structEncoder;
  const main = write(file, schema.name, schema.fields, version, includesVersion(schema.flexibleVersions, version));
  return `'use strict';\n${file.declarations.join('\n')}\nreturn ${main};`;
}

export function codecLabel(direction: Direction, schema: MessageSchema, version: number, inSteps = false): string {
  return `${direction}${inSteps ? '-in-steps' : ''}/${schema.name}-v${version}`;
}

function compile<F>(direction: Direction, schema: MessageSchema, version: number, inSteps = false): F {
  const label = codecLabel(direction, schema, version, inSteps);
  const factory =
    precompiledCodec(label) ??
    (new Function(
      'runtime, fields',
      `${codecSource(direction, schema, version, inSteps)}\n//# sourceURL=ottla-codec/${label}.js`,
    ) as CodecFactory);
  return factory(runtime, allFields(schema.fields)) as F; // The generated source returns exactly this function.
}

/** Helpers that the generated code calls in addition to the methods of Reader and Writer. */
const runtime = {
  Writer,
  defaultOf,
  isDefault,
  fail(text: string): never {
    throw new WireError(text);
  },
  /** An error message may quote a client's text. Its beginning and its end are kept, so that it fits in a string. */
  fitted(message: string | null): string | null {
    if (message === null || message.length <= MESSAGE_LENGTH_MAX) return message;
    return `${message.slice(0, MESSAGE_LENGTH_MAX / 2)}…${message.slice(1 - MESSAGE_LENGTH_MAX / 2)}`;
  },
  endTag(reader: Reader, end: number, name: string): void {
    if (reader.position !== end) throw new WireError(`tagged field ${name} does not match its declared size`);
  },
  /** Writes the known tagged fields (already encoded) and the unknown ones, in ascending tag order. */
  writeTagged(writer: Writer, known: [number, Writer][], unknown: readonly UnknownTaggedField[] | undefined): void {
    const all: [number, Writer | Buffer][] = known;
    if (unknown !== undefined) for (const { tag, data } of unknown) all.push([tag, data]);
    if (all.length > MAX_TAGGED_FIELDS) throw new WireError(`too many tagged fields: ${all.length}`);
    all.sort((a, b) => a[0] - b[0]);
    writer.uvarint(all.length);
    for (const [tag, data] of all) {
      writer.uvarint(tag);
      if (data instanceof Writer) {
        writer.uvarint(data.size);
        writer.append(data);
      } else {
        writer.uvarint(data.length);
        writer.raw(data);
      }
    }
  },
};

/** The properties of a field in one message version. */
interface FieldShape {
  readonly name: string;
  readonly field: Field;
  readonly present: boolean;
  readonly nullable: boolean;
  readonly tag: number | undefined;
  readonly flexible: boolean;
}

function shapesOf(fields: Fields, version: number, flexible: boolean): FieldShape[] {
  return Object.entries(fields).map(([name, field]) => ({
    name,
    field,
    present: includesVersion(field.versions, version),
    nullable: field.type.kind === 'records' || includesVersion(field.options.nullable, version),
    tag: includesVersion(field.options.tagged, version) ? field.options.tag : undefined,
    flexible: field.options.flexible === undefined ? flexible : includesVersion(field.options.flexible, version),
  }));
}

/**
 * Returns the name of the Reader or Writer method for a length-prefixed value. The name depends on whether the value is
 * nullable and whether it uses the compact encoding.
 */
function sizedMethod(kind: 'string' | 'bytes' | 'records', nullable: boolean, flexible: boolean): string {
  const base = kind === 'string' ? 'String' : 'Bytes';
  const name = `${flexible ? 'Compact' : ''}${nullable ? 'Nullable' : ''}${base}`;
  return name.charAt(0).toLowerCase() + name.slice(1);
}

function methodOf(kind: PrimitiveName, nullable: boolean, flexible: boolean): string {
  return kind === 'string' || kind === 'bytes' || kind === 'records' ? sizedMethod(kind, nullable, flexible) : kind;
}

// ---------------------------------------------------------------------------------------------------------------------

export function compileDecoder(schema: MessageSchema, version: number): (reader: Reader) => unknown {
  return compile('decode', schema, version);
}

export function compileStepDecoder(
  schema: MessageSchema,
  version: number,
): (reader: Reader, counter: { count: number }) => Steps<unknown> {
  return compile('decode', schema, version, true);
}

function structDecoder(file: SourceFile, name: string, fields: Fields, version: number, flexible: boolean): string {
  return file.functionOf(fields, () => {
    const shapes = shapesOf(fields, version, flexible);
    const lines: string[] = [];
    const tagged: string[] = [];
    const hasArray = shapes.some(({ field, present }) => present && field.type.kind === 'array');

    shapes.forEach((shape, index) => {
      const local = `v${index}`;
      if (!shape.present || shape.tag !== undefined) {
        lines.push(`let ${local} = ${defaultSource(file, shape.field)};`);
        if (shape.present && shape.tag !== undefined) {
          const value = readSource(file, shape, version);
          tagged.push(
            `case ${shape.tag}: ${local} = ${value}; runtime.endTag(r, end, ${JSON.stringify(shape.name)}); break;`,
          );
        }
      } else if (shape.field.type.kind === 'array') {
        lines.push(...arrayDecoder(file, shape, local, version));
      } else {
        lines.push(`const ${local} = ${readSource(file, shape, version)};`);
        if (hasArray && isId(shape)) lines.push(`r.weighId(${local});`);
      }
    });

    if (hasArray && shapes.some(isId)) {
      lines.unshift('const weight = r.weight;');
      lines.push('r.weight = weight;');
    }

    const object = shapes.map((shape, index) => `${shape.name}: v${index}`).join(', ');
    if (!flexible) return `${file.parameters('r')} {\n${lines.join('\n')}\nreturn { ${object} };\n}`;
    return `${file.parameters('r')} {
${lines.join('\n')}
let unknown;
for (let n = r.taggedFieldCount(); n > 0; n--) {
  const tag = r.uvarint();
  const size = r.uvarint();
  if (size > r.remaining) runtime.fail('tagged field ' + tag + ' of ${name} extends past the end of the message');
  const end = r.position + size;
  switch (tag) {
    ${tagged.join('\n    ')}
    default: (unknown ??= []).push({ tag, data: r.view(size) });
  }
}
return unknown === undefined ? { ${object} } : { ${object === '' ? '' : `${object}, `}unknownTaggedFields: unknown };
}`;
  });
}

function isId({ name, field, present }: FieldShape): boolean {
  const namesEntity = field.options.entityType !== undefined || ['groupId', 'resourceName', 'path'].includes(name);
  return present && field.type.kind === 'string' && namesEntity;
}

/** Returns the source of an expression that reads one value. */
function readSource(file: SourceFile, shape: FieldShape, version: number): string {
  const { field, nullable, flexible } = shape;
  const type = field.type;
  if (type.kind === 'struct') {
    const call = file.call(structDecoder(file, type.name, type.fields, version, flexible), 'r');
    if (!nullable) return call;
    // A nullable struct starts with a marker that says whether it is null. The marker is a varint in a tagged field,
    // and a signed byte otherwise.
    return shape.tag === undefined ? `(r.int8() < 0 ? null : ${call})` : `(r.uvarint() === 0 ? null : ${call})`;
  }
  if (type.kind === 'array') {
    const body = arrayDecoder(file, shape, 'a', version).join('\n');
    return file.inSteps ? `(yield* (function* () { ${body} return a; })())` : `(() => { ${body} return a; })()`;
  }
  if (type.exact) return 'r.exactInt64()';
  return `r.${methodOf(type.kind, nullable, flexible)}()`;
}

/** Returns the source of statements that decode an array, or null, into the variable named by `local`. */
function arrayDecoder(file: SourceFile, shape: FieldShape, local: string, version: number): string[] {
  const { field, nullable, flexible, name } = shape;
  const type = field.type as Type & { kind: 'array' }; // The callers have checked the kind.
  const element = type.element;
  const item =
    element.kind === 'struct'
      ? file.call(structDecoder(file, element.name, element.fields, version, flexible), 'r')
      : // The cast is safe because no schema has an array of arrays.
        `r.${methodOf(element.kind as PrimitiveName, false, flexible)}()`;
  // A share consumer may send an int8 for every record that it acknowledges.
  const perElement = element.kind === 'int8' ? INT8S_PER_ELEMENT : '';
  const count = flexible ? `r.compactArrayCount(${perElement})` : `r.arrayCount(${perElement})`;
  const whenNull = nullable ? `${local} = null;` : `runtime.fail('non-nullable array ${name} is null');`;
  return [
    `let ${local};`,
    `{ const n = ${count};`,
    `if (n < 0) { ${whenNull} } else { ${local} = []; for (let i = 0; i < n; i++) ${file.loopBody(`${local}.push(${item});`)} } }`,
  ];
}

function defaultSource(file: SourceFile, field: Field): string {
  const value = defaultOf(field);
  if (Array.isArray(value)) return '[]';
  if (value === null || typeof value !== 'object') return JSON.stringify(value);
  // All decoded messages share one default struct or empty buffer, which is safe because decoded values are read-only.
  return file.defaultOf(field);
}

// ---------------------------------------------------------------------------------------------------------------------

export function compileEncoder(schema: MessageSchema, version: number): (writer: Writer, value: unknown) => void {
  return compile('encode', schema, version);
}

export function compileStepEncoder(
  schema: MessageSchema,
  version: number,
): (writer: Writer, value: unknown, counter: { count: number }) => Steps<void> {
  return compile('encode', schema, version, true);
}

function structEncoder(file: SourceFile, name: string, fields: Fields, version: number, flexible: boolean): string {
  return file.functionOf(fields, () => {
    const lines: string[] = [];
    const tagged: string[] = [];
    for (const shape of shapesOf(fields, version, flexible)) {
      const { field } = shape;
      if (!shape.present) {
        if (field.options.ignorable) continue;
        const text = `${name}.${shape.name} cannot be encoded in version ${version}`;
        lines.push(
          `if (o.${shape.name} !== undefined && !runtime.isDefault(${file.field(field)}, o.${shape.name})) runtime.fail(${JSON.stringify(text)});`,
        );
        continue;
      }

      if (shape.tag !== undefined) {
        tagged.push(
          `if (o.${shape.name} !== undefined && !runtime.isDefault(${file.field(field)}, o.${shape.name})) {
  const v = o.${shape.name}; const w = new runtime.Writer(64);
  ${writeSource(file, name, shape, version)}
  known.push([${shape.tag}, w]);
}`,
        );
        continue;
      }

      const missing = defaultSource(file, field);
      lines.push(
        `{ let v = o.${shape.name}; if (v === undefined) v = ${missing};\n${writeSource(file, name, shape, version)} }`,
      );
    }

    if (flexible) {
      if (tagged.length === 0) {
        lines.push('if (o.unknownTaggedFields === undefined) w.int8(0);');
        lines.push('else runtime.writeTagged(w, [], o.unknownTaggedFields);');
      } else {
        lines.push(`const known = [];\n${tagged.join('\n')}`);
        lines.push('if (known.length === 0 && o.unknownTaggedFields === undefined) w.int8(0);');
        lines.push('else runtime.writeTagged(w, known, o.unknownTaggedFields);');
      }
    }

    return `${file.parameters('w, o')} {\n${lines.join('\n')}\n}`;
  });
}

/** Returns the source of statements that encode the value in the variable `v`. */
function writeSource(file: SourceFile, owner: string, shape: FieldShape, version: number): string {
  const { field, nullable, flexible } = shape;
  const type = field.type;
  const nullText = JSON.stringify(`${owner}.${shape.name} may not be null in version ${version}`);
  const refuseNull = nullable ? '' : `if (v === null) runtime.fail(${nullText});`;
  switch (type.kind) {
    case 'struct':
      return structWriteSource(file, type, shape, version, refuseNull);
    case 'array': {
      const element = type.element;
      const item =
        element.kind === 'struct'
          ? file.call(structEncoder(file, element.name, element.fields, version, flexible), 'w, v[i]')
          : // The cast is safe because no schema has an array of arrays.
            `w.${methodOf(element.kind as PrimitiveName, false, flexible)}(v[i])`;
      const [writeNull, writeCount] = flexible
        ? ['w.int8(0);', 'w.uvarint(v.length + 1);']
        : ['w.int32(-1);', 'w.int32(v.length);'];
      const loop = `${writeCount} for (let i = 0; i < v.length; i++) ${file.loopBody(`${item};`)}`;
      return nullable ? `if (v === null) { ${writeNull} } else { ${loop} }` : `${refuseNull} ${loop}`;
    }
    case 'string':
    case 'bytes':
    case 'records': {
      const value = type.kind === 'string' && /rrorMessage$/.test(shape.name) ? 'runtime.fitted(v)' : 'v';
      return `${refuseNull} w.${sizedMethod(type.kind, nullable, flexible)}(${value});`;
    }
    default:
      return `w.${type.kind}(v);`;
  }
}

function structWriteSource(
  file: SourceFile,
  type: StructType,
  shape: FieldShape,
  version: number,
  refuseNull: string,
): string {
  const call = `${file.call(structEncoder(file, type.name, type.fields, version, shape.flexible), 'w, v')};`;
  if (!shape.nullable) return `${refuseNull} ${call}`;
  return shape.tag === undefined
    ? `if (v === null) w.int8(-1); else { w.int8(1); ${call} }`
    : `if (v === null) w.uvarint(0); else { w.uvarint(1); ${call} }`;
}
