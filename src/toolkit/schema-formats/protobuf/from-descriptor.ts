/** Converts a FileDescriptorProto to a syntax tree, with absolute type names and explicit map entry messages. */
import type { DescMessage, Message } from '@bufbuild/protobuf';
import type {
  DescriptorProto,
  EnumDescriptorProto,
  FieldDescriptorProto,
  FileDescriptorProto,
} from '@bufbuild/protobuf/wkt';
import { quoted } from '../../../base/phrases.ts';
import { SchemaError } from '../parsed-schema.ts';
import type { DeclarationCount } from './declaration-count.ts';
import { descriptors, wire } from './library.ts';
import type { OptionTarget } from './option-codec.ts';
import {
  type Declarations,
  defaultJsonName,
  type EnumNode,
  type FieldNode,
  type Label,
  type MessageNode,
  type Option,
  type OptionValue,
  type ProtoFile,
  SCALARS,
  word,
} from './proto-file.ts';
import { unescaped } from './string-literals.ts';
import { NAME_LENGTH_MAX } from './tokens.ts';
import { MESSAGE_DEPTH_MAX } from './wire-fields.ts';

/** Converts an encoded options message. */
export type OptionReader = (target: OptionTarget, bytes: Uint8Array) => Option[];

const TYPE_GROUP = 10;
const WIRE_TYPE_DELIMITED = 2;
const LABELS: readonly Label[] = ['optional', 'optional', 'required', 'repeated'];

/** Returns null if the text is not base64. No .proto file with a statement is, because base64 has no semicolon or brace. */
export function descriptorIn(text: string, declarations?: DeclarationCount): FileDescriptorProto | null {
  if (!/^[A-Za-z0-9][\w+/\r\n-]*={0,2}$/.test(text.trim())) return null;
  const { fromBinary, wkt } = descriptors();
  try {
    const bytes = Buffer.from(text, 'base64');
    if (declarations !== undefined) countDeclarations(wkt.FileDescriptorProtoSchema, bytes, declarations);
    return fromBinary(wkt.FileDescriptorProtoSchema, bytes);
  } catch (error) {
    if (error instanceof SchemaError) throw error;
    throw new SchemaError('The schema is neither the text of a .proto file nor a FileDescriptorProto in base64.');
  }
}

/** Counts the embedded descriptors before the library builds them. Options are counted when the printed file is parsed. */
function countDeclarations(type: DescMessage, bytes: Uint8Array, declarations: DeclarationCount): void {
  const reader = new (wire().BinaryReader)(bytes);
  while (reader.pos < reader.len) {
    const [number, wireType] = reader.tag();
    const inner = type.fields.find((field) => field.number === number)?.message;
    if (wireType === WIRE_TYPE_DELIMITED && inner !== undefined && /(DescriptorProto|Range)$/.test(inner.name)) {
      declarations.add();
      countDeclarations(inner, reader.bytes(), declarations);
    } else reader.skip(wireType, number, MESSAGE_DEPTH_MAX);
  }
}

/** Leaves out all options if `readOptions` is null. Throws a SchemaError. */
export function fromDescriptor(file: FileDescriptorProto, readOptions: OptionReader | null): ProtoFile {
  const syntax = file.syntax === 'editions' ? 'proto2' : file.syntax || 'proto2';
  if (syntax !== 'proto2' && syntax !== 'proto3') {
    throw new SchemaError(
      `The descriptor has the syntax ${quoted(syntax)}. Only proto2, proto3 and editions are supported.`,
    );
  }
  return new Converter(syntax, readOptions).file(file);
}

class Converter {
  readonly #syntax: 'proto2' | 'proto3';
  readonly #readOptions: OptionReader | null;
  readonly #scalarNames = new Map<number, string>(Object.entries(SCALARS).map(([name, number]) => [number, name]));

  constructor(syntax: 'proto2' | 'proto3', readOptions: OptionReader | null) {
    this.#syntax = syntax;
    this.#readOptions = readOptions;
  }

  file(file: FileDescriptorProto): ProtoFile {
    const [publics, weaks] = [new Set(file.publicDependency), new Set(file.weakDependency)];
    const messages = this.#messages(file.messageType);
    return {
      syntax: this.#syntax,
      package: file.package === '' ? '' : checked(file.package, /^[\w.-]+$/),
      imports: file.dependency.map((path, index) => ({
        path,
        modifier: publics.has(index) ? 'public' : weaks.has(index) ? 'weak' : null,
      })),
      options: this.#options('File', file),
      ...this.#declarations(file, messages),
      services: file.service.map((service) => ({
        name: checked(service.name),
        options: this.#options('Service', service),
        methods: service.method.map((method) => ({
          name: checked(method.name),
          input: { type: checked(method.inputType, /^[\w.-]+$/), isStream: method.clientStreaming },
          output: { type: checked(method.outputType, /^[\w.-]+$/), isStream: method.serverStreaming },
          options: this.#options('Method', method),
        })),
      })),
    };
  }

  #options(target: OptionTarget, { options }: { readonly options?: Message | undefined }): Option[] {
    if (options === undefined || this.#readOptions === null) return [];
    const { toBinary, wkt } = descriptors();
    const schema: DescMessage = wkt[`${target}OptionsSchema`];
    return this.#readOptions(target, toBinary(schema, options));
  }

  #messages(protos: readonly DescriptorProto[]): Map<string, MessageNode> {
    const messages = new Map<string, MessageNode>();
    for (const proto of protos) {
      if (messages.has(proto.name)) throw new SchemaError(`The message ${quoted(proto.name)} is defined twice.`);
      messages.set(proto.name, this.#message(proto));
    }
    return messages;
  }

  /** Call this after the other fields of the scope were converted, because a group takes its message out of `messages`. */
  #declarations(
    proto: FileDescriptorProto | DescriptorProto,
    messages: Map<string, MessageNode>,
  ): Omit<Declarations, 'options'> {
    return {
      extends: Array.from(
        Map.groupBy(proto.extension, ({ extendee }) => extendee),
        ([extendee, fields]) => ({
          extendee: checked(extendee, /^[\w.-]+$/),
          fields: fields.map((field) => this.#field(field, messages)),
        }),
      ),
      messages: [...messages.values()],
      enums: proto.enumType.map((node) => this.#enum(node)),
    };
  }

  #message(proto: DescriptorProto): MessageNode {
    const messages = this.#messages(proto.nestedType);
    const byOneof = Map.groupBy(proto.field, (field) => (isInOneof(field) ? proto.oneofDecl[field.oneofIndex] : null));
    if (byOneof.has(undefined))
      throw new SchemaError(`A field of ${quoted(proto.name)} is in a oneof that does not exist.`);
    return {
      name: checked(proto.name),
      options: this.#options('Message', proto),
      fields: (byOneof.get(null) ?? []).map((field) => this.#field(field, messages)),
      oneofs: proto.oneofDecl
        .filter((oneof) => byOneof.has(oneof))
        .map((oneof) => ({
          name: checked(oneof.name),
          options: this.#options('Oneof', oneof),
          fields: byOneof.get(oneof)!.map((field) => this.#field(field, messages)),
        })),
      reserved: [
        ...proto.reservedRange.map(({ start, end }) => [{ from: start, to: end - 1 }]),
        ...proto.reservedName.map((name) => [name]),
      ],
      extensions: proto.extensionRange.map((range) => ({
        ranges: [{ from: range.start, to: range.end - 1 }],
        options: this.#options('ExtensionRange', range),
      })),
      ...this.#declarations(proto, messages),
    };
  }

  #field(proto: FieldDescriptorProto, messages: Map<string, MessageNode>): FieldNode {
    const name = checked(proto.name);
    const scalar = this.#scalarNames.get(proto.type);
    const type = checked(proto.typeName || (Object.hasOwn(proto, 'type') && scalar) || '', /^[\w.-]+$/);
    const options = this.#options('Field', proto);
    if (Object.hasOwn(proto, 'defaultValue'))
      options.push({ path: ['default'], value: defaultOf(type, proto.defaultValue) });
    // Some libraries fill in every JSON name, although the file had no such option.
    if (proto.jsonName !== '' && proto.jsonName !== defaultJsonName(name)) {
      options.push({ path: ['json_name'], value: { kind: 'string', bytes: Buffer.from(proto.jsonName) } });
    }
    const label = LABELS[proto.label] ?? 'optional';
    const isImplicit = isInOneof(proto) || (label === 'optional' && this.#syntax === 'proto3' && !proto.proto3Optional);
    const field = {
      label: isImplicit ? null : label,
      type,
      mapKey: null,
      name,
      number: proto.number,
      options,
      group: null,
    };
    if (proto.type !== TYPE_GROUP) return field;
    const group = messages.get(type.slice(type.lastIndexOf('.') + 1));
    if (group === undefined) throw new SchemaError(`The message of the group ${quoted(name)} is missing.`);
    messages.delete(group.name);
    return { ...field, group };
  }

  #enum(proto: EnumDescriptorProto): EnumNode {
    return {
      name: checked(proto.name),
      options: this.#options('Enum', proto),
      reserved: [
        ...proto.reservedRange.map(({ start, end }) => [{ from: start, to: end }]),
        ...proto.reservedName.map((name) => [name]),
      ],
      values: proto.value.map((value) => ({
        name: checked(value.name),
        number: value.number,
        options: this.#options('EnumValue', value),
      })),
    };
  }
}

/** A proto3 `optional` field is alone in a synthetic oneof. */
function isInOneof(field: FieldDescriptorProto): boolean {
  return Object.hasOwn(field, 'oneofIndex') && !field.proto3Optional && field.extendee === '';
}

function defaultOf(type: string, text: string): OptionValue {
  if (type !== 'string' && type !== 'bytes') return word(checked(text, /^[\w.+-]+$/));
  const bytes = type === 'string' ? Buffer.from(text) : unescaped(text);
  if (bytes === null) throw new SchemaError(`The default ${quoted(text)} has an invalid escape sequence.`);
  return { kind: 'string', bytes };
}

/** The text is printed without quotes, so it must not contain any syntax of its own. */
function checked(text: string, pattern = /^[A-Za-z_]\w*$/): string {
  if (text.length <= NAME_LENGTH_MAX && pattern.test(text)) return text;
  throw new SchemaError(`The descriptor has an invalid name or value, ${quoted(text)}.`);
}
