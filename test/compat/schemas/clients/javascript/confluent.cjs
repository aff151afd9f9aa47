// Confluent's serializers for JavaScript. programs.ts describes the arguments and the commands.
const { readFileSync } = require('node:fs');
const { join } = require('node:path');
const protobuf = require('@bufbuild/protobuf');
const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt');
const confluent = require('@confluentinc/schemaregistry');
const { agent, descriptors, login, orderSchema, serve, url } = require('./commands.cjs');

const client = new confluent.SchemaRegistryClient({
  baseURLs: [url],
  ...(login && {
    basicAuthCredentials: { credentialsSource: 'USER_INFO', userInfo: login },
    createAxiosDefaults: { httpsAgent: agent },
  }),
});
const { VALUE } = confluent.SerdeType;
const PREFIXES = { AVRO: 'Avro', PROTOBUF: 'Protobuf', JSON: 'Json' };

async function write({ action, type, topic, version, value, headers }) {
  const conf = headers === undefined ? {} : { schemaIdSerializer: confluent.HeaderSchemaIdSerializer };
  const autoRegisterSchemas = action === 'write' || action === 'write-header';
  conf.useLatestVersion = action === 'write-latest';
  const Serializer = confluent[`${PREFIXES[type]}Serializer`];
  if (type === 'PROTOBUF') {
    const files = protobuf.fromBinary(FileDescriptorSetSchema, readFileSync(join(descriptors, `order-${version}.pb`)));
    const order = protobuf.createFileRegistry(files).getMessage('shop.Order');
    const serializer = new Serializer(client, VALUE, { ...conf, autoRegisterSchemas });
    serializer.registry.add(order);
    return serializer.serialize(topic, protobuf.fromJson(order, value), headers);
  }
  if (!autoRegisterSchemas) {
    // These serializers take no schema, and would otherwise derive one from the value.
    return new Serializer(client, VALUE, { autoRegisterSchemas: false, useLatestVersion: true }).serialize(
      topic,
      value,
    );
  }
  const schema = await orderSchema(type, version, (subject, text) =>
    client.register(subject, { schemaType: type, schema: text }),
  );
  const useSchemaId = await client.register(`${topic}-value`, { schemaType: type, ...schema });
  return new Serializer(client, VALUE, { ...conf, useSchemaId }).serialize(topic, value, headers);
}

function read({ type, topic, bytes, headers }) {
  return new confluent[`${PREFIXES[type]}Deserializer`](client, VALUE, {}).deserialize(topic, bytes, headers);
}

serve({ write, read, statusOf: (error) => error.status });
