/** The schema registry that the properties of Confluent's line readers and formatters name. */
import type { RegistrySession } from '../../../toolkit/client/schemas/registry-api.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { SchemaType } from '../../../toolkit/public/schemas.ts';
import { loadClientProperties } from '../../client/connection/client-properties.ts';
import { httpRegistry } from '../../client/connection/http-registry.ts';
import { choiceOf, type Properties, refuseProperties } from '../console/properties.ts';
import type { Connection } from '../tool-connection.ts';

/** `classes` begins the names of the format's line reader and formatter. */
export const FORMATS = {
  AVRO: { title: 'Avro', script: 'avro', classes: 'io.confluent.kafka.formatter.AvroMessage' },
  PROTOBUF: { title: 'Protobuf', script: 'protobuf', classes: 'io.confluent.kafka.formatter.protobuf.ProtobufMessage' },
  JSON: { title: 'JSON Schema', script: 'json-schema', classes: 'io.confluent.kafka.formatter.json.JsonSchemaMessage' },
} as const satisfies Record<SchemaType, object>;

const URL_PROPERTY = 'schema.registry.url';
const DEFAULT_URL = 'http://localhost:8081';

export const REGISTRY_PROPERTIES = [URL_PROPERTY, 'schema.registry.ssl', 'schema.registry.basic.auth', 'basic.auth'];

/** These settings of Confluent's serializers change the login, the schema or the bytes, so a warning would not do. */
const UNIMPLEMENTED =
  /^((schema\.registry\.)?(bearer\.auth|proxy)\.|rule\.|context\.name\.|use\.(schema\.|latest\.with)|(key|value)\.(metadata|rule\.set|schema\.id\.)|avro\.|specific\.|schema\.(format|reflection))/;

export function typeOfClass(className: string | undefined, role: 'Reader' | 'Formatter'): SchemaType | undefined {
  return (Object.keys(FORMATS) as SchemaType[]).find((type) => className === FORMATS[type].classes + role);
}

export function refuseSerializerProperties(properties: Properties): void {
  refuseProperties(
    properties,
    [...properties.keys()].filter((name) => UNIMPLEMENTED.test(name)),
    "Remove it, or use Confluent's tool.",
  );
}

export async function registrySession(connection: Connection, properties: Properties): Promise<RegistrySession> {
  const { bootstrap, session, settings: inFile } = connection;
  const url = properties.get(URL_PROPERTY) || inFile.get(URL_PROPERTY) || null;
  // The login of a file that names a registry is meant for that registry alone.
  const usesFile = (inFile.get(URL_PROPERTY) || url) === url;
  const given = [...(usesFile ? inFile : []), ...properties];
  const settings = new Map(given.filter(([name]) => /^(schema\.registry|(basic|bearer)\.auth)\./.test(name)));
  settings.set(URL_PROPERTY, url ?? DEFAULT_URL);
  refuseSerializerProperties(settings);
  choiceOf(settings, 'basic.auth.credentials.source', ['URL', 'USER_INFO']);
  const path = '--property';
  const { registry } = await loadClientProperties({ bootstrap, propertiesFile: path, security: {}, settings }, {});
  const send = httpRegistry({
    bootstrap,
    session,
    url: null,
    properties: { ...connection.properties, path, registry },
  });
  return {
    ...session,
    registry: (request) =>
      send(request).catch((error: unknown) => {
        if (url !== null || !(error instanceof TestkitError && error.code === 'OTTLA_UNREACHABLE')) throw error;
        const advice = `Set it with --property ${URL_PROPERTY}=URL, or start Ottla with --registry-port 8081.`;
        throw new TestkitError(error.code, `${error.message} ${advice}`);
      }),
  };
}
