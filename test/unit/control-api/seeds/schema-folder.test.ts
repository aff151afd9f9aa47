import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { temporaryFolder } from '../../../support/processes.ts';

async function start(options = {}) {
  const kafka = await Broker.start({ port: 0, ephemeral: !('dataDir' in options), ...options });
  onTestFinished(() => kafka.stop());
  return kafka;
}

function folderOf(files: Record<string, string | object>): string {
  const { path, remove } = temporaryFolder('schema-folder');
  onTestFinished(remove);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), typeof content === 'string' ? content : JSON.stringify(content));
  }
  return path;
}

const proto = (body: string, ...imports: string[]) =>
  `syntax = "proto3"; ${imports.map((name) => `import "${name}";`).join('')} ${body}`;
const avro = (name: string, ...types: unknown[]) => ({
  type: 'record',
  name,
  fields: types.map((type, index) => ({ name: `f${index}`, type })),
});
const FILES = {
  'a/orders-value.proto': proto('message Order { Money sum = 1; }', 'z/money.proto', 'google/protobuf/empty.proto'),
  'z/money.proto': proto('message Money { int32 cents = 1; }'),
  'google/protobuf/empty.proto': proto('package google.protobuf; message Empty {}'),
  'bills-value.avsc': avro('Bill', 'Line', 'Money'),
  'line.avsc': avro('Line', 'Money'),
  'money.avsc': avro('Money', 'int'),
  'other.avsc': avro('Other', avro('Money', 'long')),
  'a/users-value.json': { properties: { name: { $ref: '../z/name.json' } } },
  'z/name.json': { minLength: 1 },
  'package.json': { type: 'module' },
  '.git/broken.proto': '{',
};
const subjectsOf = async (kafka) => (await kafka.schemas()).map(({ subject }) => subject).join(' ');

it.each([{}, { brokers: 3 }])('loads a folder, which a reset restores: %o', async (size) => {
  const schemaDir = folderOf(FILES);
  symlinkSync(schemaDir, join(schemaDir, 'loop'), 'junction');
  const kafka = await start({ ...size, schemaDir });
  expect(await subjectsOf(kafka)).toBe(
    'bills-value line.avsc money.avsc orders-value other.avsc users-value z/money.proto z/name.json',
  );
  const loaded = await kafka.schemas();
  await kafka.deleteSubject('orders-value', { permanent: true });
  await kafka.reset({ schemas: true });
  expect(await kafka.schemas()).toEqual(loaded);
});

it('adds versions at a restart only for a changed file and its users', async () => {
  const dataDir = folderOf({});
  await (await start({ dataDir, schemaDir: folderOf(FILES) })).stop();
  const schemaDir = folderOf({ ...FILES, 'z/money.proto': proto('message Money { int32 cents = 1; bool b = 2; }') });
  const changed = (await (await start({ dataDir, schemaDir })).schemas()).filter(({ version }) => version > 1);
  expect(changed.map(({ subject }) => subject)).toEqual(['orders-value', 'z/money.proto']);
});

it.each(['schemaDir: .', 'schemaDir: a', 'schemas: { orders-value: a/orders-value.proto, money: z/money.proto }'])(
  'encodes the seeds of a project file with %s',
  async (line) => {
    const yaml = `${line}\ntopics: [{ name: orders, records: [{ value: { sum: { cents: 5 } } }] }]`;
    const kafka = await start({ project: join(folderOf({ ...FILES, 'ottla.yaml': yaml }), 'ottla.yaml') });
    expect(await kafka.records('orders', { decode: true })).toMatchObject([{ decodedValue: { sum: { cents: 5 } } }]);
  },
);

it.each([
  [{}, /has no \.avsc/],
  [{ 'a.avsc': avro('A', 'B') }, /a\.avsc.*"B"/],
  [{ 'a.avsc': avro('A', 'B'), 'b.avsc': avro('B', 'A') }, /b\.avsc.*a\.avsc depend on each other/],
  [{ 'a.json': { $ref: 'b.json' }, 'b.json': { items: { $ref: 'a.json' } } }, /depend on each other/],
  [{ 'a.avsc': avro('A', 'B'), 'b.avsc': avro('B'), 'c.avsc': avro('B', 'int') }, /both .*b\.avsc and .*c\.avsc/],
  [{ 'a/t-key.avsc': '"int"', 'b/t-key.avsc': '"long"' }, /both have the subject "t-key"/],
])('refuses a folder with the cause (%#)', (files, message) =>
  expect(start({ schemaDir: folderOf(files) })).rejects.toMatchObject({
    code: 'OTTLA_INVALID_OPTION',
    message: expect.stringMatching(message),
  }),
);

it.each([
  ['a/orders-value.proto', { 'z/money.proto': proto('message Money { string cents = 1; }') }],
  ['bills-value.avsc', { 'money.avsc': avro('Money', 'string') }],
  ['a/users-value.json', { 'z/name.json': { minLength: 2 } }],
])('schemas register and check follow the imports of %s', async (name, change) => {
  const kafka = await start();
  const cli = clientCli('--bootstrap', kafka.bootstrapServers);
  const run = (command: string, files = {}) =>
    cli(['schemas', command, 's', join(folderOf({ ...FILES, ...files }), name)]);
  expect(await run('check')).toMatchObject({ exitCode: 0, stderr: expect.stringContaining('local copy') });
  expect(await kafka.schemas()).toEqual([]);
  expect(await run('register')).toMatchObject({ exitCode: 0, stderr: '' });
  const registered = await kafka.schemas();
  expect(await run('check')).toMatchObject({ exitCode: 0, stderr: expect.not.stringContaining('local copy') });
  expect(await run('check', change)).toMatchObject({ exitCode: 7 });
  expect(await run('register', change)).toMatchObject({ exitCode: 7 });
  expect(await kafka.schemas()).toEqual(registered);
});
