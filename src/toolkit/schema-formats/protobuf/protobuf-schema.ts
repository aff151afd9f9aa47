/** A Protobuf schema, from the text of a .proto file or from a FileDescriptorProto in base64. */
import type { Json } from '../../json/exact-json.ts';
import {
  type ComparisonOptions,
  type DecodedValue,
  type DecodeOptions,
  type Direction,
  type EncodedValue,
  type Incompatibility,
  type MessageFinder,
  type ParsedSchema,
  SchemaError,
  type SchemaSource,
  type TextForm,
  ValueError,
} from '../parsed-schema.ts';
import { allBuiltInFiles, builtInImport, wellKnownTypes } from './built-in-imports.ts';
import { Catalog, ExpandingCatalog } from './catalog.ts';
import { incompatibilities } from './compatibility.ts';
import { DeclarationCount } from './declaration-count.ts';
import { decodeRecord } from './decode-record.ts';
import { encodeRecord } from './encode-record.ts';
import { protobufExample } from './example.ts';
import { descriptorIn, fromDescriptor } from './from-descriptor.ts';
import { type ImportResolver, link } from './link.ts';
import type { LinkedFile, MessageType } from './linked-file.ts';
import { decodePath, encodePath, firstMessage, messageToEncode } from './message-path.ts';
import { normalize } from './normalize.ts';
import { OptionCodec } from './option-codec.ts';
import { parseProto } from './parse-proto.ts';
import { printProto } from './print-proto.ts';
import type { Option, ProtoFile } from './proto-file.ts';
import { toDescriptor } from './to-descriptor.ts';
import { validate } from './validate.ts';

let builtInTypes: Catalog | undefined;

/** Throws a SchemaError. */
export function parseProtobuf(source: SchemaSource): ParsedSchema {
  return new ProtobufSchema(source);
}

class ProtobufSchema implements ParsedSchema {
  readonly type = 'PROTOBUF';
  readonly isString = false;
  readonly #references: SchemaSource['references'];
  readonly #file: LinkedFile;
  readonly #texts: Partial<Record<TextForm, string>> = {};
  /** The source, if it is a descriptor. */
  readonly #descriptor: string | undefined;
  readonly warning: string | undefined;
  #catalog: Catalog | undefined;
  #importsAny: boolean | undefined;

  constructor({ text, references, isStored, limitsParts = isStored !== true }: SchemaSource) {
    this.#references = references;
    const newCount = () => (limitsParts ? new DeclarationCount() : undefined);
    const node = this.#fromDescriptor(text, isKeptOption, newCount());
    this.#descriptor = node === null ? undefined : text;
    // A descriptor is printed, so that both forms pass the same checks.
    const source = node === null ? text : printProto({ ...node, syntax: node.syntax === 'proto3' ? 'proto3' : null });
    this.#file = this.#link(parseProto(source, newCount()));
    if (isStored === true) return;
    this.warning = validate(this.#file);
    if (this.text('canonical') === '') throw new SchemaError('The Protobuf schema is empty.');
  }

  static #of(schema: ParsedSchema): ProtobufSchema {
    if (schema instanceof ProtobufSchema) return schema;
    throw new SchemaError(`A ${schema.type} schema cannot be used with a Protobuf schema.`);
  }

  #link(node: ProtoFile): LinkedFile {
    return link(node, this.#importResolver(), () => [...this.#allReferences().values(), ...allBuiltInFiles()]);
  }

  /** Returns null unless the text is a descriptor. */
  #fromDescriptor(text: string, keeps: (option: Option) => boolean, count?: DeclarationCount): ProtoFile | null {
    const descriptor = descriptorIn(text, count);
    if (descriptor === null) return null;
    // The file may define the options that it uses, so it is first linked without them.
    return withOptionCodec(this.#link(fromDescriptor(descriptor, null)), (codec) =>
      fromDescriptor(descriptor, (target, bytes) => codec.decode(target, bytes).filter(keeps)),
    );
  }

  /** Version 1 of `_schemas` has a descriptor's custom options, and the syntax line of proto2. */
  formerText(normalizes: boolean): string {
    const node = this.#descriptor === undefined ? null : this.#fromDescriptor(this.#descriptor, () => true);
    const file = node === null ? this.#file : this.#link(parseProto(printProto(node)));
    if (!normalizes) return printProto(file.node);
    return printProto({
      ...withOptionCodec(file, (codec) => normalize(file, codec)),
      syntax: file.node.syntax ?? 'proto2',
    });
  }

  /** An import is a direct reference, or else a built-in file, or else a reference of a reference. */
  #importResolver(): ImportResolver {
    const direct = new Map(this.#references.map(({ name, schema }) => [name, ProtobufSchema.#of(schema).#file]));
    let indirect: Map<string, LinkedFile> | undefined;
    return (path) => {
      const file = direct.get(path) ?? builtInImport(path);
      if (file !== undefined) return file;
      indirect ??= this.#allReferences();
      return indirect.get(path);
    };
  }

  #allReferences(): Map<string, LinkedFile> {
    const files = new Map<string, LinkedFile>();
    const schemas = new Set<ProtobufSchema>([this]);
    for (const referrer of schemas) {
      for (const { name, schema } of referrer.#references) {
        const referenced = ProtobufSchema.#of(schema);
        schemas.add(referenced);
        files.getOrInsert(name, referenced.#file);
      }
    }
    return files;
  }

  text(form: TextForm): string {
    const file = this.#file;
    if (form === 'serialized')
      this.#texts[form] ??= withOptionCodec(file, (codec) => toDescriptor(file, codec)).toString('base64');
    else if (form === 'normalized')
      this.#texts[form] ??= printProto(withOptionCodec(file, (codec) => normalize(file, codec)));
    else this.#texts.canonical ??= printProto(file.node);
    return this.#texts[form] ?? this.#texts.canonical!;
  }

  incompatibilities(older: ParsedSchema, direction: Direction, options?: ComparisonOptions): Incompatibility[] {
    return incompatibilities(this.#file, ProtobufSchema.#of(older).#file, direction, options);
  }

  example(message?: string): string | undefined {
    return protobufExample(this.#recordTypes(), messageToEncode(this.#file, message));
  }

  messageName(message?: string): string {
    return messageToEncode(this.#file, message).fullName;
  }

  encode(value: Json, message?: string, findMessage?: MessageFinder): EncodedValue {
    const type = messageToEncode(this.#file, message);
    return {
      messagePath: encodePath(this.#file, type),
      payload: encodeRecord(this.#recordTypes(findMessage), type, value),
    };
  }

  decode(bytes: Buffer, messagePath?: Buffer | string, options?: DecodeOptions): DecodedValue {
    const decodeAs = (type: MessageType, payload: Buffer): DecodedValue => ({
      json: decodeRecord(this.#recordTypes(options?.findMessage), type, payload, options),
      message: type.fullName,
    });
    if (messagePath?.length === 0) return decodeAs(firstMessage(this.#file), bytes);
    if (typeof messagePath === 'string') return decodeAs(messageToEncode(this.#file, messagePath), bytes);
    const path = decodePath(this.#file, messagePath ?? bytes);
    const noSuchMessage = () => new ValueError('', 'has an index path that names no message of the schema');
    if (messagePath !== undefined) {
      if (path?.length !== messagePath.length) throw noSuchMessage();
      return decodeAs(path.type, bytes);
    }
    // Some JavaScript clients omit the path. A message never starts with a byte below 8, which would be field 0.
    const mayLackPath = (bytes[0] ?? 8) >= 8;
    if (path === null) {
      if (!mayLackPath) throw noSuchMessage();
      return decodeAs(firstMessage(this.#file), bytes);
    }
    try {
      return decodeAs(path.type, bytes.subarray(path.length));
    } catch (error) {
      if (!mayLackPath || !(error instanceof ValueError)) throw error;
      return decodeAs(firstMessage(this.#file), bytes);
    }
  }

  /** An Any may hold a well-known type that the schema does not import. */
  #recordTypes(findMessage?: MessageFinder): Catalog {
    this.#catalog ??= new Catalog([this.#file, ...wellKnownTypes()]);
    this.#importsAny ??= new Catalog([this.#file]).has('google.protobuf.Any');
    if (findMessage === undefined || !this.#importsAny) return this.#catalog;
    return new ExpandingCatalog(this.#catalog, (fullName) => {
      const schema = findMessage(fullName);
      if (schema !== undefined) return ProtobufSchema.#of(schema).#recordTypes();
      if (!/^(google|confluent)\./.test(fullName)) return undefined;
      builtInTypes ??= new Catalog(allBuiltInFiles());
      return builtInTypes;
    });
  }
}

/** A descriptor loses its custom options except for Confluent's, and the features of an edition. */
function isKeptOption({ path: [name = ''] }: Option): boolean {
  return name.startsWith('(') ? name.startsWith('(confluent.') : name !== 'features';
}

function withOptionCodec<Result>(file: LinkedFile, convert: (codec: OptionCodec) => Result): Result {
  // Confluent's options are known even without their import.
  const files = [builtInImport('google/protobuf/descriptor.proto')!, file, builtInImport('confluent/meta.proto')!];
  try {
    return convert(new OptionCodec(new Catalog(files)));
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    throw new SchemaError(`The option ${error.path.slice(1) || 'value'} ${error.message}.`);
  }
}
