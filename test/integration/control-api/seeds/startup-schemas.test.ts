import { describe, expect, it, onTestFinished } from 'vitest';
import { parseJsonOptions } from '../../../../src/cli/managed/json-options.ts';
import { Broker } from '../../../../src/index.ts';
import { linkSchemas } from '../../../../src/toolkit/control-api/seeds/schema-links.ts';
import { applySchemas } from '../../../../src/toolkit/control-api/seeds/startup-schemas.ts';
import { temporaryFolder } from '../../../support/processes.ts';

async function start(options) {
  const kafka = await Broker.start({ port: 0, ...(options.dataDir === undefined && { ephemeral: true }), ...options });
  onTestFinished(() => kafka.stop());
  return kafka;
}

const record = (name: string, fields: object[]) => ({ type: 'record', name, namespace: 'shop', fields });
const order = (...fields: object[]) => ({ schema: record('Order', [{ name: 'total', type: 'Money' }, ...fields]) });
const schemas = { money: { schema: record('Money', [{ name: 'cents', type: 'long' }]) }, 'orders-value': order() };
const value = { total: { cents: 2n ** 53n + 1n } };
const topics = [{ name: 'orders', valueSchema: 'orders-value', records: [{ key: 'a', value }, { value: null }] }];

describe('the schemas option', () => {
  it.each([{}, { brokers: 3 }])('encodes the seeds, which a reset restores without the registry: %o', async (size) => {
    const kafka = await start({ ...size, schemas, topics });
    expect((await kafka.schema('orders-value')).references).toEqual([
      { name: 'shop.Money', subject: 'money', version: 1 },
    ]);
    const seeded = await kafka.records('orders', { decode: true });
    expect(seeded).toMatchObject([{ key: Buffer.from('a'), decodedValue: value }, { value: null }]);
    await kafka.deleteSubject('orders-value', { permanent: true });
    await kafka.produce('orders', [{ value: 'later' }]);
    await kafka.reset();
    expect((await kafka.records('orders')).map((each) => each.value)).toEqual(seeded.map((each) => each.value));
  });

  it('changes nothing at a restart, and stops the start if a schema has become incompatible', async () => {
    const { path: dataDir, remove } = temporaryFolder('startup-schemas');
    onTestFinished(remove);
    const first = await start({ dataDir, schemas });
    const { id } = await first.schema('orders-value');
    const { references } = await first.schema('orders-value');
    await first.registerSchema('orders-value', { ...order({ name: 'note', type: 'string', default: '' }), references });
    await first.stop();
    const second = await start({ dataDir, schemas, topics });
    expect((await second.schema('orders-value')).versions).toEqual([1, 2]);
    expect((await second.records('orders', { decode: true }))[0].valueSchema).toMatchObject({ id });
    await second.stop();
    await expect(
      start({ dataDir, schemas: { ...schemas, 'orders-value': order({ name: 'size', type: 'int' }) } }),
    ).rejects.toMatchObject({ code: 'OTTLA_INVALID_OPTION', message: expect.stringMatching(/orders-value.*size/) });
  });

  it('warns if a later version remains the latest, until that version is deleted', async () => {
    const { path: dataDir, remove } = temporaryFolder('startup-schemas');
    onTestFinished(remove);
    const warnings: string[] = [];
    const warn = (message: string) => void (message.includes('latest') && warnings.push(message));
    const logger = { debug() {}, info() {}, warn, error() {} };
    const startWith = (schema: string) => start({ dataDir, logger, schemas: { r: { schema } } });
    const first = await startWith('"int"');
    await first.registerSchema('r', { schema: '"long"' });
    await first.stop();
    const second = await startWith('"int"');
    expect(warnings).toEqual([expect.stringMatching(/version 1 .*version 2 remains the latest.*schemas delete/)]);
    await second.deleteSubject('r', { version: 2 });
    await second.stop();
    await startWith('"int"');
    expect(warnings).toHaveLength(1);
  });

  it('keeps the digits and the strings of --options, whatever the order of the fields', async () => {
    const fields = '[{"name":"id","type":"long","default":9007199254740993}]';
    const text = `{"topics":[{"name":"t","records":[{"key":"a","value":{}}],"valueSchema":"v","keySchema":"k"}],
      "schemas":{"k":{"schema":"\\"string\\"","type":null},"v":{"schema":{"type":"record","name":"V","fields":${fields}}}}}`;
    const kafka = await start(parseJsonOptions(Buffer.from(text)));
    expect(await kafka.records('t', { decode: true })).toMatchObject([
      { decodedKey: 'a', decodedValue: { id: 9007199254740993n } },
    ]);
  });

  it.each([
    [{ schemas: [] }, /plain object/],
    [{ schemas: { a: '"int"' } }, /schemas\["a"\] must be an object with the field 'schema'/],
    [{ schemas: { a: { schema: '"int"', type: 'avro' } } }, /Did you mean "AVRO"/],
    [{ schemas: { a: order() } }, /schemas\["a"\].*Money.*give it too/],
    [{ schemas, schemaRegistry: false }, /registry is off/],
    [{ topics }, /seed of topic "orders".*no subject "orders-value"/],
    [{ topics: [{ name: 'a', valueSchema: 'b' }] }, /no 'records'/],
    [{ schemas, topics: [{ ...topics[0], records: [{ value }, { value: {} }] }] }, /records\[1\].*total/],
  ])('is refused with the cause (%#)', (options, message) => expect(start(options)).rejects.toThrow(message));
});

it('--schema says to give a shared file too', async () => {
  const message = 'The type "Money" is not defined. Define it in this schema, or add a reference.';
  const registry = async () => ({
    status: 422,
    body: JSON.stringify({ error_code: 42201, message }),
    flaw: { lacksReference: true },
  });
  const session = { registry, clock: { monotonicMs: () => 0 }, signal: new AbortController().signal };
  const given = { subject: 'a', path: 'a.avsc', type: 'AVRO', schema: '"Money"' } as const;
  await expect(applySchemas(session as never, { schemas: [given] }, { dataDir: null } as never)).rejects.toThrow(
    /--schema a=a\.avsc.*shared schema, give it too/,
  );
});

describe('automatic references', () => {
  /** Returns `name=subject` for each reference of the last schema. A schema is a subject, a text and a path. */
  function referencesOf(type, ...files: [string, string | object, string?][]): string[] {
    const given = files.map(([subject, text, path]) => {
      return { subject, type, path, schema: typeof text === 'string' ? text : JSON.stringify(text) };
    });
    return Array.from(linkSchemas(given).at(-1)!.links, ([name, { subject }]) => `${name}=${subject}`);
  }

  it('follow the namespaces of Avro, and skip what a schema defines itself', () => {
    const [a, b] = [{ type: 'fixed', name: 'A', size: 1 }, record('B', [{ name: 'c', type: record('C', []) }])];
    const types = [
      ['null', { type: 'map', values: 'B' }],
      'shop.C',
      { type: 'array', items: 'A' },
      record('D', []),
      'D',
    ];
    const user = record(
      'User',
      types.map((type) => ({ name: 'E', type })),
    );
    expect(
      referencesOf('AVRO', ['a', a], ['b', b], ['d', record('D', [])], ['e', record('E', [])], ['user', user]),
    ).toEqual(['shop.B=b', 'shop.A=a']);
  });

  it('match an import with a path or a subject, but not in a comment or a string', () => {
    const text = `// import "c.proto";\n option o = "import 'c.proto'"; import public /**/ 'shop/a.proto';
      import "b.proto"; import "d.proto"; import "google/protobuf/any.proto"; /* import "c.proto"; */`;
    expect(
      referencesOf(
        'PROTOBUF',
        ['a', '', 'protos/shop/a.proto'],
        ['near', '', 'protos/b.proto'],
        ['far', '', 'other/b.proto'],
        ['c', '', 'c.proto'],
        ['d.proto', ''],
        ['any', '', 'any.proto'],
        ['user', text, 'protos/user.proto'],
      ),
    ).toEqual(['shop/a.proto=a', 'b.proto=near', 'd.proto=d.proto']);
  });

  it('match a $ref with a path or an $id, but not with an older version of the same subject', () => {
    const $id = 'https://example.com/s/user';
    const refs = ['../a.json#/$defs/x', 'b', 'old.json', 'user', '#/$defs/y'];
    expect(
      referencesOf(
        'JSON',
        ['a', {}, 'a.json'],
        ['b-value', { $id: 'https://example.com/s/b#' }],
        ['user', { $id }, 's/old.json'],
        ['user', { $id, anyOf: refs.map(($ref) => ({ $ref })) }, 's/user.json'],
      ),
    ).toEqual(['../a.json=a', 'b=b-value']);
  });
});
