// What the two JavaScript programs share: their arguments, the schema files and the loop over the commands.
const { readFileSync } = require('node:fs');
const { Agent } = require('node:https');
const { join } = require('node:path');

const [url, login, caFile, files, descriptors] = process.argv.slice(2);
const agent = login ? new Agent({ ca: readFileSync(caFile) }) : undefined;
const EXTENSIONS = { AVRO: 'avsc', PROTOBUF: 'proto', JSON: 'json' };

async function orderSchema(type, version, register) {
  const subject = `customer.${EXTENSIONS[type]}`;
  await register(subject, readFileSync(join(files, subject), 'utf8'));
  return {
    schema: readFileSync(join(files, `order-${version}.${EXTENSIONS[type]}`), 'utf8'),
    references: [{ name: type === 'AVRO' ? 'shop.Customer' : subject, subject, version: 1 }],
  };
}

async function serve({ write, read, statusOf }) {
  for (const line of readFileSync(0, 'utf8').split('\n').slice(0, -1)) {
    const [action, type, topic, first, second] = line.split('\t');
    if (action === 'read') {
      const headers = second ? { __value_schema_id: Buffer.from(second, 'hex') } : undefined;
      const value = await read({ type, topic, bytes: Buffer.from(first, 'hex'), headers });
      console.log(JSON.stringify(value, (name, item) => (name === '$typeName' ? undefined : item)));
      continue;
    }
    const headers = action === 'write-header' ? {} : undefined;
    try {
      const bytes = await write({ action, type, topic, version: first, value: JSON.parse(second), headers });
      console.log(...[bytes, ...Object.values(headers ?? {})].map((part) => part.toString('hex')));
    } catch (error) {
      if (statusOf(error) === undefined) throw error;
      console.log(`refused ${statusOf(error)}`);
    }
  }
}

module.exports = { agent, descriptors, login, orderSchema, serve, url };
