import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { canCreateLinks } from '../../../support/disks/symbolic-links.ts';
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
  if (canCreateLinks('junction')) symlinkSync(schemaDir, join(schemaDir, 'loop'), 'junction');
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

it('skips and counts the files that are not schemas', async () => {
  const schemaDir = folderOf({
    'a.avsc': avro('A'),
    'example.json': { type: 'Feature', properties: { height: 3 } },
    'empty.json': '',
    'lines.json': '{"type":"object"}\n{"type":"object"}\n',
    'large.json': { text: 'x'.repeat(2 ** 21) },
    'data.avro': `Obj\x01${JSON.stringify(avro('A'))}\0`,
  });
  if (process.platform === 'win32') writeFileSync(join(schemaDir, 'pipe.json'), '');
  else execFileSync('mkfifo', [join(schemaDir, 'pipe.avsc')]);
  const logger = { info: vi.fn() };
  expect(await subjectsOf(await start({ schemaDir, logger }))).toBe('a.avsc');
  expect(logger.info.mock.calls.join()).toContain('skipped 6 files');
});

it('lists every broken file, and the exclusions with which the rest loads', async () => {
  const root = folderOf({
    'a/s/new.proto': '\nedition = "2023";',
    'a/s/user.proto': proto('message U { N n = 1; }', 'new.proto'),
    'a/s/hyphen.avsc': '{"type":"record","name":"A",\n\n"namespace":"a-b","fields":[]}',
    'a/s/$cut off.json': '{"type":"object",\n]',
    'a/s/typo.json': '{"properties":{\n"a":{"type":"strin"}}}',
    'a/s/t-key.avsc': '"int"',
    'b/s/t-key.avsc': '"long"',
    'b/s/sub/new.proto': proto('message Fine {}'),
  });
  const schemaDirs = [join(root, 'a/s'), join(root, 'b/s')];
  const { message } = await start({ schemaDirs }).catch((error) => error);
  for (const line of [
    /^6 schema files/,
    /new.proto.*line 2/,
    /hyphen.avsc.*line 3/,
    /off.json.*line 2/,
    /typo.json.*line 2/,
  ])
    expect(message).toMatch(line);
  const schemaExcludes = message
    .split(' --schema-exclude ')
    .slice(1)
    .map((glob) => glob.replaceAll('"', ''));
  expect(await subjectsOf(await start({ schemaDirs, schemaExcludes }))).toBe('sub/new.proto t-key');
});

it.each([
  ['a.avsc', 'x/y/b.avsc'],
  ['./a.avsc', 'x/a.avsc x/y/b.avsc'],
  ['y/', 'a.avsc x/a.avsc'],
  ['x/*.avsc', 'a.avsc x/y/b.avsc'],
  ['x/**/?.{json,avsc}', 'a.avsc'],
  ['top\\x\\**', 'a.avsc'],
  ['**/top/**', 'a.avsc x/a.avsc x/y/b.avsc'],
])('the exclusion %s leaves %s', async (glob, subjects) => {
  const root = folderOf({ 'top/a.avsc': '"int"', 'top/x/a.avsc': '"int"', 'top/x/y/b.avsc': '"int"' });
  expect(await subjectsOf(await start({ schemaDir: join(root, 'top'), schemaExcludes: [glob] }))).toBe(subjects);
});

it('refuses a JSON schema in UTF-16 without a byte order mark, instead of skipping it', async () => {
  const schemaDir = folderOf({ 'a.avsc': '"int"', 'b.json': Buffer.from('{"type":"object"}', 'utf16le').toString() });
  await expect(start({ schemaDir })).rejects.toThrow(/b\.json.*Save it as UTF-8/);
});

it('registers only the used files of a folder for imports', async () => {
  const schemaDir = folderOf({
    'a.proto': proto('message A { Status s = 1; }', 'google/rpc/status.proto'),
    'a.json': { allOf: [{ $ref: 'file://sibling.json' }, { $ref: 'urn:shared' }] },
    'sibling.json': { minLength: 1 },
    'vendor/google/rpc/status.proto': proto('message Status {}'),
    'vendor/shared.json': { $id: 'urn:shared' },
    'vendor/money.avsc': avro('Money'),
    'vendor/broken.avsc': '{',
    'vendor/unused.proto': proto('message Unused {}'),
  });
  const schemas = { named: { schema: avro('Bill', 'Money') } };
  const kafka = await start({ schemaDir, schemas, schemaImportDirs: [join(schemaDir, 'vendor')] });
  expect(await subjectsOf(kafka)).toBe(
    'a.json a.proto google/rpc/status.proto money.avsc named shared.json sibling.json',
  );
});

const MODULE = { 'p/a.proto': proto('message A {}'), 'p/old/b.proto': '{' };
const BUF = 'version: v2\nmodules: [{ path: p, excludes: [p/old] }]';

it.each([
  [{ 'a.avro': avro('A') }, 'a.avro'],
  [{ 'a.avro': avro('A'), 'b.avsc': avro('B', 'A') }, 'a.avro b.avsc'],
  [{ 'a.avro': avro('A'), 'b.avsc': avro('B') }, 'a.avro b.avsc'],
  [{ ...MODULE, 'buf.yaml': BUF }, 'a.proto'],
  [{ ...MODULE, 'buf.work.yaml': 'directories: [p]', 'p/buf.yaml': 'build: { excludes: [old] }' }, 'a.proto'],
  [{ ...MODULE, 'buf.yaml': BUF, 'p/old/b.proto': proto('message B {}') }, 'a.proto'],
  [{ 'buf.yaml': BUF, 'p/a.proto': MODULE['p/a.proto'] }, 'a.proto'],
  [{ 'buf.yaml': BUF, 'p/a.proto': MODULE['p/a.proto'], 'scratch/draft.proto': '{' }, 'a.proto'],
  [{ ...MODULE, 'buf.yaml': BUF, 't/t-value.proto': proto('message T { A a = 1; }', 'a.proto') }, 'a.proto t-value'],
  [{ ...MODULE, 'buf.yaml': BUF, 'p/old/t-value.proto': proto('message T {}') }, 'a.proto'],
])('uses .avro files and buf.yaml, whether or not another file is broken (%#)', async (files, subjects) => {
  expect(await subjectsOf(await start({ schemaDir: folderOf(files) }))).toBe(subjects);
});

it.each([
  ['.', 'p/a.proto'],
  ['p', 'a.proto b.proto'],
])('ignores a buf.yaml that is excluded, for the folder %s', async (folder, subjects) => {
  const files = { 'p/a.proto': proto('message A {}'), ...(folder === 'p' && { 'p/b.proto': proto('message B {}') }) };
  const root = folderOf({ ...files, 'buf.yaml': 'modules: [{ path: p, excludes: [p/b.proto] }]' });
  expect(await subjectsOf(await start({ schemaDir: join(root, folder), schemaExcludes: ['buf.yaml'] }))).toBe(subjects);
});

it.each([
  [{ 'a.avsc': avro('A'), 'b.json': { type: 'Object', properties: { a: {} } } }, {}, /b\.json.*"type"/],
  [{ 'only.json': { properties: { a: 1 } } }, {}, /only\.json/],
  [{ 'a.avdl': 'protocol A {}' }, {}, /avro-tools idl2schemata ".*a\.avdl"/],
  [{ ...MODULE, 'buf.yaml': 'modules: 3' }, {}, /buf\.yaml: modules has the wrong type/],
  [MODULE, { schemaExcludes: ['p'] }, /that is not excluded/],
  [MODULE, { schemaExcludes: 'p' }, /array of strings/],
  [MODULE, { schemaExcludes: ['{a,b}'.repeat(40)] }, /limit of 100/],
])('explains a folder or an option that cannot be used (%#)', (files, options, message) =>
  expect(start({ schemaDir: folderOf(files), ...options })).rejects.toThrow(message),
);

it.each(['schemaDir: missing', 'schemaDirs: [missing]'])(
  'given folders replace %s, and exclusions add up',
  async (line) => {
    const folder = folderOf({ ...MODULE, 'c.avsc': '{', 'ottla.yaml': `${line}\nschemaExcludes: [old]` });
    for (const given of [{ schemaDir: folder }, { schemaDirs: [folder] }]) {
      const kafka = await start({ ...given, project: join(folder, 'ottla.yaml'), schemaExcludes: ['c.avsc'] });
      expect(await subjectsOf(kafka)).toBe('p/a.proto');
    }
  },
);

it('follows file URLs, also to the same file, at a start and in a command', async () => {
  const schemaDir = folderOf({
    'a.json': { type: 'array', items: { $ref: 'file://b.json' } },
    'b.json': { allOf: [{ $ref: 'file://b.json#/definitions/n' }], definitions: { n: { type: 'integer' } } },
  });
  const kafka = await start({ schemaDir });
  await kafka.produce('t', [{ value: [1] }], { valueSchema: 'a.json' });
  await expect(kafka.produce('t', [{ value: ['x'] }], { valueSchema: 'a.json' })).rejects.toThrow(/integer/);
  const loaded = await kafka.schemas();
  const cli = clientCli('--bootstrap', kafka.bootstrapServers);
  for (const name of ['a.json', 'b.json'])
    expect(await cli(['schemas', 'register', name, join(schemaDir, name)])).toMatchObject({ exitCode: 0 });
  expect(await kafka.schemas()).toEqual(loaded);
});

it.each([[[]], [['sample.json']]])('loads .avro files beside a sample record, excluding %j', async (schemaExcludes) => {
  const schemaDir = folderOf({ 'a.avro': avro('A', 'int'), 'sample.json': { properties: { colour: 'red' } } });
  expect(await subjectsOf(await start({ schemaDir, schemaExcludes }))).toBe('a.avro');
});

const indented = (schema: object) => JSON.stringify(schema, null, 2);

it.each([
  ['a.avsc', indented(avro('A', 'int', 'Money')), ', near line 10: The schema is invalid at A.f1', true],
  ['a.avsc', indented(['null', 'Money']), ', near line 3: ', true],
  ['a.avsc', indented({ type: 'enum', name: 'A', symbols: ['B', 'c-d'] }), ', near line 6: ', false],
  ['a.avsc', '{\n"type": "int",\n}', ' is not valid JSON', false],
  ['a.proto', proto('\nmessage A {\nMoney sum = 1; }'), ', near line 3: The field A.sum', true],
  ['a-value.json', indented({ properties: { a: {}, b: { $ref: 'gone.json' } } }), ', near line 4: ', true],
  ['a-value.json', indented({ properties: { a: { $ref: '#/gone' } } }), ', near line 3: ', false],
  ['a-value.json', indented({ type: 'string', minLength: 'x' }), ', near line 3: ', false],
  ['a-value.json', indented({ type: 'string', minLength: 'add a reference in line 1' }), ', near line 3: ', false],
])(
  'names the line of a mistake, and whether an import could correct it (%#)',
  async (name, text, place, lacksImport) => {
    const { message } = await start({ schemaDir: folderOf({ [name]: text }) }).catch((error) => error);
    expect(message).toContain(name + place);
    expect(message.includes('--schema-import-dir')).toBe(lacksImport);
  },
);

it('names the line of a mistake in a cluster', async () => {
  const schemaDir = folderOf({ 'a.avsc': avro('A'), 'b.avsc': indented(avro('B', 'Money')) });
  await expect(start({ brokers: 3, schemaDir })).rejects.toThrow(/b\.avsc, near line 6.*--schema-import-dir/s);
});
