/** JSON Schema, drafts 4 to 2020-12. A payload is the value's JSON text. */
import { isUtf8 } from 'node:buffer';
import { isJson, type Json, parseExactJson, printExactJson } from '../../json/exact-json.ts';
import { JsonLimitError, JsonSyntaxError } from '../../json/json-reader.ts';
import {
  type ComparisonOptions,
  DECODED_LENGTH_MAX,
  DEPTH_MAX,
  type DecodedValue,
  type Direction,
  type EncodedValue,
  type Incompatibility,
  type ParsedSchema,
  SchemaError,
  type SchemaSource,
  type TextForm,
  ValueError,
} from '../parsed-schema.ts';
import { compareSchemas } from './compare-schemas.ts';
import { jsonExample } from './example.ts';
import { withSortedNames } from './json-values.ts';
import { readDocument } from './read-document.ts';
import type { SchemaDocument, SchemaNode } from './schema-node.ts';
import { isQuicklyAccepted, validateValue } from './validate-value.ts';

/** Throws a SchemaError. */
export function parseJsonSchema(source: SchemaSource): ParsedSchema {
  return new JsonSchema(source);
}

class JsonSchema implements ParsedSchema {
  readonly type = 'JSON';
  readonly #json: Json;
  readonly #document: SchemaDocument;
  readonly #root: SchemaNode;

  constructor({ text, references, isStored = false, limitsParts = !isStored }: SchemaSource) {
    // Editors on Windows save files with a byte order mark.
    this.#json = parseJson(text.replace(/^\uFEFF/, ''), (problem) => new SchemaError(`The schema ${problem}.`));
    // parseSchema has checked that the references have this type.
    const documents = new Map(references.map(({ name, schema }) => [name, (schema as JsonSchema).#document]));
    const { document, root } = readDocument(this.#json, { references: documents, isLenient: isStored, limitsParts });
    this.#document = document;
    this.#root = root;
  }

  get isString(): boolean {
    return isStringOrNull(this.#root);
  }

  text(form: TextForm): string {
    return printExactJson(form === 'normalized' ? withSortedNames(this.#json) : this.#json);
  }

  incompatibilities(older: ParsedSchema, direction: Direction, options?: ComparisonOptions): Incompatibility[] {
    return compareSchemas({ newer: this.#root, older: (older as JsonSchema).#root }, direction, options);
  }

  example(): string | undefined {
    return jsonExample(this.#root);
  }

  encode(value: Json): EncodedValue {
    if (!isQuicklyAccepted(value, this.#root)) validateValue(value, this.#root);
    return { messagePath: Buffer.alloc(0), payload: Buffer.from(printExactJson(value)) };
  }

  /** Serializers do not validate by default, so a payload that does not fit the schema is still shown. */
  decode(bytes: Buffer): DecodedValue {
    if (bytes.length > DECODED_LENGTH_MAX) throw new ValueError('', `is longer than ${DECODED_LENGTH_MAX} bytes`);
    if (!isUtf8(bytes)) throw new ValueError('', 'is not valid JSON: it is not UTF-8 text');
    const json = bytes.toString();
    // The parser builds a tree, so it runs only to say at which line and column the text is wrong.
    if (!isJson(bytes, DEPTH_MAX)) parseJson(json, (problem) => new ValueError('', problem));
    return { json };
  }
}

/** A nullable string is often written as a choice of two types. */
function isStringOrNull(root: SchemaNode): boolean {
  const node = root.aliasOf ?? root;
  return (node.anyOf ?? node.oneOf ?? [node]).every((choice) =>
    (choice.aliasOf ?? choice).constraints?.types?.every((type) => type === 'string' || type === 'null'),
  );
}

function parseJson(text: string, errorOf: (problem: string) => Error): Json {
  try {
    return parseExactJson(text, { depthMax: DEPTH_MAX });
  } catch (error) {
    if (error instanceof JsonLimitError) throw errorOf(`has ${error.message}`);
    throw error instanceof JsonSyntaxError ? errorOf(`is not valid JSON: ${error.message}`) : error;
  }
}
