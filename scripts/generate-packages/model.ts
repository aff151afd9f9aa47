/** A language-neutral model of the control API, read from its OpenAPI description. Names are those of the JSON. */
import { pascalCase } from './text.ts';

export type Type = { readonly nullable?: boolean } & (
  | { readonly kind: 'integer' | 'number' | 'boolean' | 'any' }
  | { readonly kind: 'string'; readonly values?: readonly string[] }
  | { readonly kind: 'list' | 'map'; readonly of: Type }
  | { readonly kind: 'union'; readonly options: readonly Type[] }
  | { readonly kind: 'object'; readonly name: string }
);

export interface Field {
  readonly name: string;
  readonly type: Type;
  readonly required: boolean;
  readonly description: string;
}

export interface ObjectType {
  /** The component's name. An inline object is named after its place, such as `TopicDetailsPartitions` or `WaitResult`. */
  readonly name: string;
  readonly description: string;
  readonly fields: readonly Field[];
}

export interface Operation {
  readonly name: string;
  readonly method: string;
  /** The path below /api/v1, such as `/topics/{topic}`. */
  readonly path: string;
  /** An imperative sentence without a full stop. */
  readonly summary: string;
  readonly description: string;
  readonly command: string | undefined;
  /** The fields of the path come first. A body that is not an object is the one input `body`. */
  readonly inputs: readonly (Field & { readonly in: 'path' | 'query' | 'body' })[];
  readonly output: Type | undefined;
}

export interface Api {
  readonly operations: readonly Operation[];
  readonly types: ReadonlyMap<string, ObjectType>;
}

/** The text of each generated file, by its path from the root of the repository. */
export type Files = Record<string, string>;

interface Schema {
  $ref?: string;
  type?: 'integer' | 'number' | 'boolean' | 'string' | 'array' | 'object' | 'null';
  description?: string;
  enum?: string[];
  const?: unknown;
  anyOf?: Schema[];
  oneOf?: Schema[];
  items?: Schema;
  properties?: Record<string, Schema>;
  required?: string[];
  additionalProperties?: Schema;
}

type Body = { content?: { 'application/json': { schema: Schema } } };

interface Endpoint {
  operationId: string;
  summary: string;
  description?: string;
  'x-command'?: string;
  parameters?: { name: string; in: 'path' | 'query'; description?: string; required: boolean; schema: Schema }[];
  requestBody?: Body;
  responses: Record<string, Body>;
}

type Document = { paths: Record<string, Record<string, Endpoint>>; components: { schemas: Record<string, Schema> } };

export function readApi(document: object): Api {
  const { paths, components } = document as Document;
  const types = new Map<string, ObjectType>();
  const nameOf = (reference: string): string => reference.replace(/.*\//, '');
  const resolve = (schema: Schema): Schema => (schema.$ref && components.schemas[nameOf(schema.$ref)]) || schema;

  const fieldsOf = ({ properties = {}, required = [] }: Schema, owner: string): Field[] =>
    Object.entries(properties).map(([name, schema]) => ({
      name,
      type: typeOf(schema, owner + pascalCase(name)),
      required: required.includes(name),
      description: schema.description ?? '',
    }));

  function typeOf(schema: Schema, name: string): Type {
    if (schema.$ref !== undefined)
      return resolve(schema).properties ? { kind: 'object', name: nameOf(schema.$ref) } : typeOf(resolve(schema), name);
    const choices = schema.anyOf ?? schema.oneOf;
    if (choices !== undefined) {
      const present = choices.filter(({ type }) => type !== 'null');
      const options = present.map((option, index) => typeOf(option, index === 0 ? name : `${name}${index + 1}`));
      const type: Type = (options.length === 1 && options[0]) || { kind: 'union', options };
      return present.length < choices.length ? { ...type, nullable: true } : type;
    }
    if (schema.properties !== undefined) {
      types.set(name, { name, description: schema.description ?? '', fields: fieldsOf(schema, name) });
      return { kind: 'object', name };
    }
    if (schema.enum !== undefined) return { kind: 'string', values: schema.enum };
    if (typeof schema.const === 'string') return { kind: 'string', values: [schema.const] };
    if (schema.type === 'array') return { kind: 'list', of: typeOf(schema.items || {}, name) };
    if (schema.type === 'object') return { kind: 'map', of: typeOf(schema.additionalProperties || {}, name) };
    return { kind: schema.type === undefined || schema.type === 'null' ? 'any' : schema.type };
  }

  function operationOf(path: string, method: string, endpoint: Endpoint): Operation {
    const { operationId: name, summary, description = '', parameters = [] } = endpoint;
    const owner = pascalCase(name);
    const body = resolve(endpoint.requestBody?.content?.['application/json'].schema ?? {});
    const bodyFields = fieldsOf(body.type === 'array' ? { properties: { body }, required: ['body'] } : body, owner);
    const output = Object.values(endpoint.responses)[0]?.content?.['application/json'].schema;
    return {
      name,
      method: method.toUpperCase(),
      path: path.replace('/api/v1', ''),
      summary,
      description,
      command: endpoint['x-command'],
      inputs: [
        ...parameters.map(({ schema, ...parameter }) => ({
          ...parameter,
          description: parameter.description ?? '',
          type: typeOf(schema, owner + pascalCase(parameter.name)),
        })),
        ...bodyFields.map((field) => ({ ...field, in: 'body' as const })),
      ],
      output: output && typeOf(output, `${owner}Result`),
    };
  }

  for (const [name, schema] of Object.entries(components.schemas)) typeOf(schema, name);
  const operations = Object.entries(paths).flatMap(([path, endpoints]) =>
    Object.entries(endpoints).map(([method, endpoint]) => operationOf(path, method, endpoint)),
  );
  return { operations, types };
}

/** Returns the object types that `roots` contain, each after those that it contains. It does not enter `skipped`. */
export function typesIn(api: Api, roots: readonly (Type | undefined)[], skipped: Iterable<string> = []): ObjectType[] {
  const seen = new Set(skipped);
  const visit = (type: Type | undefined): ObjectType[] => {
    if (type?.kind === 'list' || type?.kind === 'map') return visit(type.of);
    if (type?.kind === 'union') return type.options.flatMap(visit);
    const found = type?.kind === 'object' && !seen.has(type.name) && api.types.get(type.name);
    if (!found) return [];
    seen.add(found.name);
    return [...found.fields.flatMap((field) => visit(field.type)), found];
  };
  return roots.flatMap(visit);
}
