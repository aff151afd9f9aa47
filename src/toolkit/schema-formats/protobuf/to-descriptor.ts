/** Converts a file to a FileDescriptorProto. It equals protoc's, except for the order that the canonical text implies. */
import type { DescMessage, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import type {
  DescriptorProtoSchema,
  EnumDescriptorProtoSchema,
  FieldDescriptorProtoSchema,
} from '@bufbuild/protobuf/wkt';
import { constantOfValue, valueOfConstant } from './constants.ts';
import { descriptors } from './library.ts';
import { type Field, isMessage, type LinkedFile, type MessageType, messageNamed, type Scope } from './linked-file.ts';
import type { OptionCodec, OptionTarget } from './option-codec.ts';
import {
  type Declarations,
  type EnumNode,
  isPseudoOption,
  type Option,
  optionValue,
  type Reserved,
  SCALARS,
} from './proto-file.ts';
import { escapedBytes } from './string-literals.ts';

type FieldInit = MessageInitShape<typeof FieldDescriptorProtoSchema>;

const LABELS = { optional: 1, required: 2, repeated: 3 } as const;
const TYPES = { group: 10, message: 11, enum: 14 } as const;
/** A schema has no file name. Confluent's registry uses this one, and clients replace it. */
const FILE_NAME = 'default';

/** Leaves out the options that have no definition. */
export function toDescriptor(file: LinkedFile, codec: OptionCodec): Buffer {
  return Buffer.from(new Converter(file, codec).file());
}

class Converter {
  readonly #file: LinkedFile;
  readonly #codec: OptionCodec;
  readonly #library = descriptors();

  constructor(file: LinkedFile, codec: OptionCodec) {
    this.#file = file;
    this.#codec = codec;
  }

  file(): Uint8Array {
    const { create, toBinary, wkt } = this.#library;
    const { node, scope, messages } = this.#file;
    const indexesOf = (wanted: string) =>
      node.imports.flatMap(({ modifier }, index) => (modifier === wanted ? [index] : []));
    const descriptor = create(wkt.FileDescriptorProtoSchema, {
      name: FILE_NAME,
      ...(node.package !== '' && { package: node.package }),
      ...(node.syntax === 'proto3' && { syntax: node.syntax }),
      dependency: node.imports.map(({ path }) => path),
      publicDependency: indexesOf('public'),
      weakDependency: indexesOf('weak'),
      messageType: messages.map((message) => this.#message(message)),
      ...this.#declarations(scope, node),
      ...this.#options('File', wkt.FileOptionsSchema, scope, node.options),
      service: node.services.map((service) => ({
        name: service.name,
        ...this.#options('Service', wkt.ServiceOptionsSchema, scope, service.options),
        method: service.methods.map(({ name, input, output, options }) => ({
          name,
          inputType: `.${messageNamed(scope, input.type)!.fullName}`,
          outputType: `.${messageNamed(scope, output.type)!.fullName}`,
          ...(input.isStream && { clientStreaming: true }),
          ...(output.isStream && { serverStreaming: true }),
          ...this.#options('Method', wkt.MethodOptionsSchema, scope, options),
        })),
      })),
    });
    return toBinary(wkt.FileDescriptorProtoSchema, descriptor);
  }

  /** The library keeps custom options as unknown fields, and writes them again. */
  #options<Schema extends DescMessage>(
    target: OptionTarget,
    schema: Schema,
    scope: Scope,
    options: readonly Option[],
  ): { options?: MessageShape<Schema> } {
    const { bytes } = this.#codec.encode(target, scope, options);
    return bytes.length === 0 ? {} : { options: this.#library.fromBinary(schema, bytes) };
  }

  #declarations(scope: Scope, node: Declarations) {
    return {
      enumType: node.enums.map((child) => this.#enum(scope, child)),
      extension: node.extends.flatMap(({ fields }) =>
        fields.map((field) => this.#field(this.#file.fields.get(field)!, undefined)),
      ),
    };
  }

  #message(message: MessageType): MessageInitShape<typeof DescriptorProtoSchema> {
    const { wkt } = this.#library;
    const { node, parent } = message;
    const oneofDecl = node.oneofs.map(({ name, options }) => ({
      name,
      ...this.#options('Oneof', wkt.OneofOptionsSchema, message, options),
    }));
    const oneofIndexes = new Map(node.oneofs.map(({ name }, index) => [name, index]));
    const oneofIndexOf = (field: Field) => {
      if (!this.#isProto3Optional(field)) return oneofIndexes.get(field.oneof ?? '');
      let name = field.key.startsWith('_') ? field.key : `_${field.key}`;
      while (message.members.has(name) || oneofIndexes.has(name)) name = `X${name}`;
      oneofIndexes.set(name, oneofDecl.length);
      return oneofDecl.push({ name }) - 1;
    };
    return {
      name: node.name,
      field: Array.from(message.fields.values(), (field) => this.#field(field, oneofIndexOf(field))),
      oneofDecl,
      nestedType: message.nested.map((nested) => this.#message(nested)),
      ...this.#declarations(message, node),
      extensionRange: node.extensions.flatMap(({ ranges, options }) => {
        const shared = this.#options('ExtensionRange', wkt.ExtensionRangeOptionsSchema, parent, options);
        return ranges.map(({ from, to }) => ({ start: from, end: to + 1, ...shared }));
      }),
      ...reservedOf(node.reserved, 1),
      ...this.#options('Message', wkt.MessageOptionsSchema, parent, node.options),
    };
  }

  #isProto3Optional({ node }: Field): boolean {
    return node.label === 'optional' && this.#file.node.syntax === 'proto3';
  }

  #field(field: Field, oneofIndex: number | undefined): FieldInit {
    const { node, type, extendee } = field;
    const defaultValue = defaultText(field);
    return {
      name: node.name,
      number: node.number,
      jsonName: field.jsonName,
      label: LABELS[field.isRepeated ? 'repeated' : (node.label ?? 'optional')],
      type: typeof type === 'string' ? SCALARS[type] : TYPES[node.group === null ? type.kind : 'group'],
      ...(typeof type !== 'string' && { typeName: `.${type.fullName}` }),
      ...(extendee !== null && { extendee: `.${extendee.fullName}` }),
      ...(defaultValue !== null && { defaultValue }),
      ...(oneofIndex !== undefined && { oneofIndex }),
      ...(this.#isProto3Optional(field) && { proto3Optional: true }),
      ...this.#options(
        'Field',
        this.#library.wkt.FieldOptionsSchema,
        field.scope,
        node.options.filter((option) => !isPseudoOption(option)),
      ),
    };
  }

  #enum(scope: Scope, node: EnumNode): MessageInitShape<typeof EnumDescriptorProtoSchema> {
    const { wkt } = this.#library;
    return {
      name: node.name,
      value: node.values.map(({ name, number, options }) => ({
        name,
        number,
        ...this.#options('EnumValue', wkt.EnumValueOptionsSchema, scope, options),
      })),
      ...reservedOf(node.reserved, 0),
      ...this.#options('Enum', wkt.EnumOptionsSchema, scope, node.options),
    };
  }
}

/** The end of a range is exclusive in a message, and inclusive in an enum. */
function reservedOf(statements: readonly Reserved[], endOffset: number) {
  const items = statements.flat();
  return {
    reservedRange: items
      .filter((item) => typeof item !== 'string')
      .map(({ from, to }) => ({ start: from, end: to + endOffset })),
    reservedName: items.filter((item) => typeof item === 'string'),
  };
}

function defaultText({ node, type }: Field): string | null {
  const written = optionValue(node.options, 'default');
  if (written === undefined || isMessage(type)) return null;
  const value = valueOfConstant(type, written);
  if (value === null) return null;
  // An enum's default keeps the alias that was written.
  const constant = typeof type === 'string' ? constantOfValue(type, value) : written;
  if (constant.kind === 'string') return type === 'bytes' ? escapedBytes(constant.bytes) : constant.bytes.toString();
  return constant.kind === 'word' ? constant.text : null;
}
