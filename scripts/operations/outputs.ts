// Translates the output types to JSON Schema.
import { declarations, definitions, type Node } from './declarations.ts';

interface Schema {
  readonly enum?: readonly string[];
  readonly [keyword: string]: unknown;
}

/** The components whose names differ from those of their types. */
const RENAMED: Readonly<Record<string, string>> = {
  KafkaEvent: 'Event',
  ApiIndex: 'Index',
  ErrorBody: 'Error',
  RecordBody: 'Record',
  NewRecordBody: 'NewRecord',
};
const KEYWORDS: Readonly<Record<string, string>> = {
  string: 'string',
  number: 'integer',
  boolean: 'boolean',
  true: 'boolean',
  null: 'null',
};

/** The types whose schemas do not follow from their text. */
const EXCEPTIONS: Readonly<Record<string, () => Schema>> = {
  // Later releases add kinds, which older clients must accept.
  EventKind: () => ({ type: 'string' }),
  // Topics, brokers and groups share one ConfigEntry component.
  Source: () => ({ type: 'string', enum: [...named('ConfigSource').enum!, 'group'] }),
  // Quotas are the only numbers with fractions.
  'Record<string, number>': () => ({ type: 'object', additionalProperties: { type: 'number' } }),
  'RecordData[]': () => ({
    anyOf: ['RecordBody', 'Base64Record'].map((name) => ({ type: 'array', items: named(name) })),
  }),
};

/** The fields of a FaultRule come from its validator, which also has their ranges. */
const components: Record<string, Schema> = {
  FaultRule: { description: descriptionOf(declarations.get('FaultRule')!) },
};

function descriptionOf({ doc }: Node): string | undefined {
  return doc?.replace(/(^|\n) *\*/g, '').trim();
}

function schemaOf(node: Node): Schema {
  const { type, text, typeName, typeArguments } = node;
  if (text in EXCEPTIONS) return EXCEPTIONS[text]!();
  if (text in KEYWORDS) return { type: KEYWORDS[text] };
  if (text === 'unknown') return {};
  if (typeof node.literal?.value === 'string') return { type: 'string', enum: [node.literal.value] };
  if (type === 'TSParenthesizedType' || node.operator === 'readonly') return schemaOf(node.typeAnnotation);
  if (type === 'TSArrayType') return { type: 'array', items: schemaOf(node.elementType) };
  if (type === 'TSUnionType') {
    const all = node.types.map(schemaOf);
    const values = all.flatMap((choice) => choice.enum ?? []);
    const anyOf = all.filter((choice) => !choice.enum);
    if (values.length > 0) anyOf.unshift({ type: 'string', enum: values });
    return anyOf.length === 1 ? anyOf[0]! : { anyOf };
  }
  if (typeName?.name === 'Readonly') return schemaOf(typeArguments.params[0]);
  if (typeName?.name === 'Record') return { type: 'object', additionalProperties: schemaOf(typeArguments.params[1]) };
  if (typeName !== undefined && declarations.has(typeName.name)) return named(typeName.name);
  throw new Error(`${node.file}: ${text} cannot be part of an output. Use a named interface of JSON values.`);
}

function named(typeName: string): Schema {
  const node = declarations.get(typeName)!;
  if (node.typeAnnotation && !node.typeAnnotation.members) return schemaOf(node.typeAnnotation);
  const name = RENAMED[typeName] ?? typeName;
  const fields = [...new Map(fieldsOf(typeName).map((field) => [field.key.name, field]))];
  components[name] ??= {
    type: 'object',
    description: descriptionOf(node),
    properties: Object.fromEntries(
      fields.map(([key, field]) => [
        key,
        { ...schemaOf(field.typeAnnotation.typeAnnotation), description: descriptionOf(field) },
      ]),
    ),
    required: fields.filter(([, field]) => !field.optional).map(([key]) => key),
  };
  return { $ref: `#/components/schemas/${name}` };
}

function fieldsOf(typeName: string): Node[] {
  const node = declarations.get(typeName)!;
  const inherited = (node.extends ?? []).flatMap(({ expression, typeArguments }) => {
    if (expression.name !== 'Omit') return fieldsOf(expression.name);
    const [base, omitted] = typeArguments.params;
    return fieldsOf(base.text).filter(({ key }) => !schemaOf(omitted).enum!.includes(key.name));
  });
  return [...inherited, ...(node.body?.body ?? node.typeAnnotation.members!)];
}

export function outputsSource(): string {
  for (const name of Object.keys(RENAMED)) named(name);
  const outputs = definitions.map(({ name, output }) => [name, output.text === 'null' ? null : schemaOf(output)]);
  return `/** The JSON Schema of each operation's response, or null if it has no body. */
    export const OUTPUTS = ${JSON.stringify(Object.fromEntries(outputs))} as const;

    export const TYPES = ${JSON.stringify(components)} as const;`;
}
