/** Generates the OpenAPI 3.1 description from the operations' definitions and validators. */
import { type ConversionConfig, type JsonSchema, toJsonSchema, toJsonSchemaDefs } from '@valibot/to-json-schema';
import * as v from 'valibot';
import { version } from '../../../base/version.ts';
import { inputValidator } from '../../client/checked-input.ts';
import type { OperationName } from '../../public/operations.ts';
import { OPERATIONS } from '../operations.ts';
import { OUTPUTS, TYPES } from './outputs.generated.ts';
import { accessDescription } from './route-access.ts';
import { API_ROOT, allRoutes, isInQuery, pathFields, type Route } from './routes.ts';
import type { TrueOutputs } from './true-outputs.ts';

const COMPONENTS = '#/components/schemas/';

const DESCRIPTION =
  'The control API of an Ottla broker, served on its Kafka port. Every POST needs the header "Content-Type: ' +
  'application/json", even without a body. A SASL listener requires HTTP Basic or Bearer, and a TLS listener ' +
  'uses HTTPS and the principal of the client certificate.';

const WARNING = 'Says why the result may be incomplete, as when a filter failed on some records.';

export function openApiDocument(): object {
  const named = { FaultRule: inputValidator(OPERATIONS.addFault) };
  const outputs: Record<OperationName, object | null> = OUTPUTS satisfies TrueOutputs;

  // JSON Schema cannot express checks that are functions. Leaving them out only makes a schema more permissive.
  const config = {
    target: 'draft-2020-12',
    typeMode: 'input',
    errorMode: 'ignore',
    overrideRef: ({ referenceId }) => `${COMPONENTS}${referenceId}`,
    // An input uses a lazy schema for a field that takes one value or a list, or that also takes a function.
    overrideSchema({ valibotSchema }): JsonSchema | undefined {
      if (!v.isOfType('lazy', valibotSchema)) return undefined;
      const { getter } = valibotSchema as v.LazySchema<v.GenericSchema>;
      const [single, list] = [getter(undefined), getter([])];
      return single === list ? convert(single) : { anyOf: [convert(single), convert(list)] };
    },
  } satisfies ConversionConfig;
  const convert = (schema: v.GenericSchema): JsonSchema => {
    const { $schema, $defs, ...converted } = toJsonSchema(schema, { ...config, definitions: named });
    return converted;
  };

  const paths: Record<string, Record<string, object>> = {
    [API_ROOT]: {
      get: {
        operationId: 'index',
        summary: 'Identify the broker and the caller',
        responses: responsesOf(200, json({ $ref: `${COMPONENTS}Index` })),
      },
    },
  };

  for (const [name, route] of allRoutes()) {
    const input = convert(inputValidator(OPERATIONS[name]));
    const body =
      name === 'produce'
        ? { type: 'array', items: { $ref: `${COMPONENTS}NewRecord` } }
        : without(input, pathFields(route));
    const output = outputs[name];
    const content = output && { ...json(output), ...(name === 'events' ? eventStream() : {}) };
    const path = `${API_ROOT}${route.path}`;
    paths[path] = {
      ...paths[path],
      [route.method.toLowerCase()]: {
        operationId: name,
        summary: route.summary,
        description: accessDescription(name),
        'x-permissions': route.permissions.map(([operation, resourceType]) => ({ operation, resourceType })),
        'x-command': route.command && `ottla ${route.command}`,
        parameters: parametersOf(route, input),
        ...(route.method === 'POST' ? { requestBody: { required: true, content: json(body) } } : {}),
        responses: responsesOf(route.status ?? 200, content),
      },
    };
  }

  return {
    openapi: '3.1.0',
    info: { title: 'Ottla', version, description: DESCRIPTION },
    security: [{}, { basic: [] }, { bearer: [] }, { clientCertificate: [] }],
    paths,
    components: {
      schemas: { ...TYPES, FaultRule: { ...TYPES.FaultRule, ...toJsonSchemaDefs(named, config).FaultRule } },
      headers: { Warning: { description: WARNING, schema: { type: 'string' } } },
      securitySchemes: {
        basic: { type: 'http', scheme: 'basic' },
        bearer: { type: 'http', scheme: 'bearer' },
        clientCertificate: { type: 'mutualTLS' },
      },
    },
  };
}

function json(schema: object): object {
  return { 'application/json': { schema } };
}

function eventStream(): object {
  const description = 'Server-sent events. The data of each message is an Event. Last-Event-ID resumes a stream.';
  return { 'text/event-stream': { schema: { type: 'string', description } } };
}

function responsesOf(status: number, content: object | null): object {
  return {
    [status]: {
      description: 'The call succeeded.',
      headers: { 'Ottla-Warning': { $ref: '#/components/headers/Warning' } },
      ...(content && { content }),
    },
    default: { description: 'The call failed.', content: json({ $ref: `${COMPONENTS}Error` }) },
  };
}

function parametersOf(route: Route, { properties = {}, required = [] }: JsonSchema): object[] {
  const inPath = pathFields(route);
  const inQuery = Object.keys(properties).filter((name) => !inPath.includes(name) && isInQuery(route, name));
  return [...inPath, ...inQuery].map((name) => {
    const { description, ...schema } = (properties[name] ?? { type: 'string' }) as JsonSchema;
    const isInPath = inPath.includes(name);
    return {
      name,
      in: isInPath ? 'path' : 'query',
      description,
      required: isInPath || required.includes(name),
      schema,
    };
  });
}

function without(schema: JsonSchema, fields: readonly string[]): JsonSchema {
  if (fields.length === 0) return schema;
  const { properties = {}, required = [] } = schema;
  return {
    ...schema,
    properties: Object.fromEntries(Object.entries(properties).filter(([name]) => !fields.includes(name))),
    required: required.filter((name) => !fields.includes(name)),
  };
}
