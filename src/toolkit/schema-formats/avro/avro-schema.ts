/** Avro, with the verdicts and the text of Avro's Java library, which is what Confluent's registry uses. */
import { quoted } from '../../../base/phrases.ts';
import type { Json } from '../../json/exact-json.ts';
import {
  type ComparisonOptions,
  DEPTH_MAX,
  type DecodedValue,
  type DecodeOptions,
  type Direction,
  type EncodedValue,
  type Incompatibility,
  type ParsedSchema,
  SCHEMA_LENGTH_MAX,
  SchemaError,
  type SchemaSource,
  type TextForm,
  ValueError,
} from '../parsed-schema.ts';
import { type AvroType, isNamed, type NamedType } from './avro-types.ts';
import { findIncompatibilities } from './compatibility.ts';
import { decodeValue } from './decode-value.ts';
import { encodeValue } from './encode-value.ts';
import { avroExample } from './example.ts';
import { requireFiniteValue } from './finite-values.ts';
import { parseSchemaJson } from './java-json.ts';
import { parseTypes } from './parse-types.ts';
import { printTypes } from './print-types.ts';
import { TypeTable } from './type-table.ts';

/** The limit on the text of all schemas that one schema refers to, directly or not. */
const REFERENCED_LENGTH_MAX = 4 * SCHEMA_LENGTH_MAX;
/** Canonical text defines a type where it is first used, so it may nest deeper than the text that was registered. */
const STORED_DEPTH_MAX = 4 * DEPTH_MAX;

export function parseAvro(source: SchemaSource): ParsedSchema {
  return new AvroSchema(source);
}

class AvroSchema implements ParsedSchema {
  readonly type = 'AVRO';
  readonly #root: AvroType;
  readonly #defined: readonly NamedType[];
  readonly #references: readonly AvroSchema[];
  readonly #length: number;
  readonly #texts: Partial<Record<TextForm | 'sorted', string>> = {};

  constructor({ text, references, isStored = false }: SchemaSource) {
    this.#length = text.length;
    this.#references = references.map(({ schema }) => asAvro(schema));
    const json = parseSchemaJson(text, isStored ? STORED_DEPTH_MAX : DEPTH_MAX);
    const table = new TypeTable();
    for (const schema of this.#allReferences()) for (const type of schema.#defined) table.add(type);
    const { root, defined, hasForwardReferences } = parseTypes(json, table, isStored);
    if (!isStored) requireFiniteValue(root);
    this.#root = root;
    this.#defined = defined;
    // Names can nest types deeper than the JSON does. Printing finds that out now, so that `text` never throws later.
    if (hasForwardReferences || references.length > 0) this.text('canonical');
    if (references.length > 0) printTypes(root, { referenced: [], sorts: false });
  }

  get isString(): boolean {
    const types = this.#root.kind === 'union' ? this.#root.branches : [this.#root];
    return types.every(({ kind }) => kind === 'string' || kind === 'enum' || kind === 'null');
  }

  get recordName(): string | undefined {
    return this.#root.kind === 'record' ? this.#root.name.full : undefined;
  }

  /** As in Avro's schema resolution, aliases count, and namespaces do not. */
  asRecord(value: Json, name: string): Json {
    const root = this.#root;
    const records = (root.kind === 'union' ? root.branches : [root]).filter((type) => type.kind === 'record');
    const simple = name.slice(name.lastIndexOf('.') + 1);
    const found =
      records.find((type) => type.name.full === name) ??
      records.find((type) => [type.name, ...type.aliases].some((each) => each.simple === simple));
    if (found !== undefined) return found === root ? value : new Map([[found.name.full, value]]);
    const remedy =
      "To convert it, enter the schema's ID in the console, or remove the schema field from a command's input";
    throw new ValueError('', `is a ${quoted(name)}, but the schema has no such record. ${remedy}`);
  }

  sortedText(): string {
    return this.text('sorted');
  }

  formerText(normalizes: boolean): string {
    return this.text(normalizes ? 'sorted' : 'canonical');
  }

  text(form: TextForm | 'sorted'): string {
    if (form === 'serialized') return this.text('canonical');
    // Java only names the top-level type of a reference. A type that is nested in one is written out again.
    const roots = (): AvroType[] =>
      form === 'resolved' ? [] : [...this.#allReferences()].map((schema) => schema.#root);
    this.#texts[form] ??= printTypes(this.#root, {
      referenced: roots().flatMap((root) => (isNamed(root) ? [root.name.full] : [])),
      sorts: form === 'normalized' || form === 'sorted',
      widensDefaults: form === 'normalized',
    });
    return this.#texts[form];
  }

  incompatibilities(older: ParsedSchema, direction: Direction, options?: ComparisonOptions): Incompatibility[] {
    const [own, other] = [this.#root, asAvro(older).#root];
    const pair = direction === 'backward' ? { reader: own, writer: other } : { reader: other, writer: own };
    return findIncompatibilities(pair, direction, options);
  }

  example(): string | undefined {
    return avroExample(this.#root);
  }

  encode(value: Json): EncodedValue {
    return { messagePath: Buffer.alloc(0), payload: encodeValue(this.#root, value) };
  }

  decode(bytes: Buffer, _messagePath?: Buffer | string, options?: DecodeOptions): DecodedValue {
    return decodeValue(this.#root, bytes, options);
  }

  #allReferences(): Set<AvroSchema> {
    const all = new Set(this.#references);
    let length = 0;
    for (const schema of all) {
      length += schema.#length + schema.#references.length;
      if (length > REFERENCED_LENGTH_MAX) {
        throw new SchemaError(`The referenced schemas are longer than ${REFERENCED_LENGTH_MAX} characters together.`);
      }
      for (const next of schema.#references) all.add(next);
    }
    return all;
  }
}

function asAvro(schema: ParsedSchema): AvroSchema {
  if (schema instanceof AvroSchema) return schema;
  throw new SchemaError(`A schema of the type ${schema.type} cannot be combined with an Avro schema.`);
}
