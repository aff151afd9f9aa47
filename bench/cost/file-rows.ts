/**
 * The rows of the cost table for the files that the CLI reads. A row's entry is the flag, setting or variable that names
 * the file, or the file's name in the data directory. Ten times the usual size is close to the file's limit.
 */
import { mkdirSync, readFileSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { MAX_ENTRIES } from '../../src/security/tls/stores/store.ts';
import { RECORDS_MAX } from '../../src/toolkit/client/records/encoded-record.ts';
import { HEADERS_MAX } from '../../src/toolkit/client/records/record-json.ts';
import { DEPTH_MAX } from '../../src/toolkit/client/records/record-to-json.ts';
import { IDS_MAX } from '../../src/toolkit/control-api/delivery/operations.ts';
import { ACLS_MAX } from '../../src/toolkit/control-api/security/acl-rules.ts';
import { repositoryPath } from '../../test/support/processes.ts';
import { gssapiSettings, keytabOf } from './kerberos-rows.ts';
import { type BrokerSetup, type CliRun, type CostContext, type CostRow, SERVED } from './row.ts';

const MIB = 1024 * 1024;
const START = ['--ephemeral', '--port', '0'];
const FILE = 'input';
const BROKER: BrokerSetup = { args: ['--topic', 't'] };

/** Where a file goes, and the command that reads it. */
interface Reader extends Pick<CostRow, 'entry' | 'broker'> {
  readonly path?: string;
  run(context: CostContext): CliRun;
}

interface Shape extends Pick<CostRow, 'shape' | 'usual' | 'pastLimit' | 'limit' | 'quick'> {
  /** The file's content. A number stands for that many zero bytes, which take no space on disk. */
  content(size: number): string | Buffer | number;
  /** Matches the ordinary error that this content causes at any size, such as a syntax error. */
  readonly diagnosis?: RegExp;
}

function rowsOf({ path = FILE, run, ...reader }: Reader, ...shapes: Shape[]): CostRow[] {
  return shapes.map(({ content, diagnosis, ...shape }) => ({
    quick: [],
    ...reader,
    ...shape,
    prepare({ folder }, size) {
      const [file, made] = [join(folder, path), content(size)];
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, typeof made === 'number' ? '' : made);
      if (typeof made === 'number') truncateSync(file, made);
    },
    async run(context) {
      const outcome = await context.runCli(run(context));
      return outcome.kind === 'refused' && diagnosis?.test(outcome.message) === true ? SERVED : outcome;
    },
  }));
}

const times = (count: number, item: (index: number) => string, separator = ''): string =>
  Array.from({ length: count }, (_, index) => item(index)).join(separator);
const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);
const fixture = (name: string): string => join(repositoryPath, 'test/unit/security/stores/fixtures', name);
const bootstrap = ({ broker }: CostContext): string[] => ['--bootstrap', `${broker.host}:${broker.port}`];
const startWith = (settings: Record<string, string>): CliRun => ({
  args: ['--ephemeral', ...Object.entries(settings).flatMap((setting) => ['--override', setting.join('=')])],
});

function tooLarge(mebibytes: number): Shape {
  const limit = new RegExp(`limit.* ${mebibytes} MiB`);
  return { shape: 'too large', pastLimit: mebibytes * MIB + 1, limit, quick: ['pastLimit'], content: (size) => size };
}

const PROPERTIES: readonly Shape[] = [
  tooLarge(1),
  {
    shape: 'many unknown settings',
    usual: 100,
    pastLimit: 1001,
    limit: /1000 unknown settings/,
    content: (size) => times(size, (i) => `ssl.keystore.certificate.x${i}=1\n`),
  },
  { shape: 'one repeated setting', usual: 6000, content: (size) => 'num.partitions=1\n'.repeat(size) },
  { shape: 'many continuation lines', usual: 30_000, content: (size) => `metrics.context.a=${'a\\\n'.repeat(size)}a` },
  { shape: 'a long name', usual: 100_000, content: (size) => `${'ssl.'.repeat(size / 4)}=1` },
  { shape: 'a long run of spaces', usual: 100_000, content: (size) => `ssl.provider=a${' '.repeat(size)}b` },
];

const properties = [
  ...rowsOf(
    { entry: 'server.properties', run: () => ({ args: [FILE, ...START] }) },
    ...PROPERTIES,
    {
      shape: 'settings of many listeners',
      usual: 2000,
      content: (size) => times(size, (i) => `listener.name.l${i}.max.connections=1\n`),
    },
    {
      shape: 'a long rack',
      pastLimit: 32_768,
      limit: /32767 bytes/,
      content: (size) => `broker.rack=${'a'.repeat(size)}`,
    },
  ),
  ...rowsOf(
    { entry: '--config', run: () => ({ args: ['format', '--cluster-id', 'x', '--config', FILE] }) },
    tooLarge(1),
  ),
  ...rowsOf(
    {
      entry: '--command-config',
      broker: BROKER,
      run: (context) => ({ args: ['topics', ...bootstrap(context), '--command-config', FILE] }),
    },
    tooLarge(1),
    { shape: 'many unknown settings', usual: 5000, content: (size) => times(size, (i) => `ssl.protocol.${i}=1\n`) },
  ),
  ...rowsOf(
    {
      entry: 'config.providers',
      run: () =>
        startWith({
          listeners: 'PLAINTEXT://127.0.0.1:0',
          'config.providers': 'file',
          'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
          'broker.rack': times(200, (i) => `\${file:${FILE}:k${i}}`),
        }),
    },
    tooLarge(1),
    { shape: 'many keys', usual: 10_000, content: (size) => times(size, (i) => `k${i}=v\n`) },
  ),
];

const withHeaders = (count: number): string => `{"value":1,"headers":[${times(count, () => '["",0]', ',')}]}\n`;

const JSON_RECORDS: readonly Shape[] = [
  {
    shape: 'a deep value',
    usual: DEPTH_MAX / 10 - 1,
    pastLimit: DEPTH_MAX + 1,
    limit: new RegExp(`${DEPTH_MAX}.*limit`),
    content: (size) => `{"value":${nested(size)}}\n`,
  },
  {
    shape: 'many headers in a record',
    usual: HEADERS_MAX.record / 10,
    pastLimit: HEADERS_MAX.record + 1,
    limit: new RegExp(`${HEADERS_MAX.record} headers`),
    content: withHeaders,
  },
  {
    shape: 'UTF-16',
    usual: 5000,
    content: (size) => Buffer.from(`\ufeff${'{"value":"Müller"}\r\n'.repeat(size)}`, 'utf16le'),
  },
];

const blankLines = (usual: number): Shape[] => [
  { shape: 'many blank lines', usual, content: (size) => `${'\n'.repeat(size)}{"value":1}` },
  { shape: 'many carriage returns', usual, content: (size) => `{"value":1}${'\r'.repeat(size)}{"value":1}` },
];

const seeds = rowsOf(
  { entry: '--seed', run: () => ({ args: [...START, '--seed', `t=${FILE}`] }) },
  ...JSON_RECORDS,
  ...blankLines(6_000_000),
  tooLarge(64),
  {
    shape: 'many small records',
    usual: RECORDS_MAX / 10,
    pastLimit: RECORDS_MAX + 1,
    limit: new RegExp(`${RECORDS_MAX} records`),
    quick: ['usual'],
    content: (size) => '{"value":"v"}\n'.repeat(size),
  },
  {
    shape: 'the largest file of small records',
    pastLimit: 5_000_000,
    limit: new RegExp(`${RECORDS_MAX} records`),
    quick: ['pastLimit'],
    content: (size) => '{"value":1}\n'.repeat(size),
  },
  {
    shape: 'a long array',
    usual: RECORDS_MAX / 10,
    pastLimit: RECORDS_MAX + 1,
    limit: new RegExp(`${RECORDS_MAX} records`),
    content: (size) => `[${times(size, () => '{"value":1}', ',')}]`,
  },
  {
    shape: 'many headers in all',
    usual: 50,
    pastLimit: 9000,
    limit: new RegExp(`${HEADERS_MAX.array} headers`),
    content: (size) => withHeaders(1000).repeat(size),
  },
  {
    shape: 'a late byte that is not UTF-8',
    usual: 6_000_000,
    diagnosis: /not valid UTF-8/,
    content: (size) => Buffer.from(`${'\n'.repeat(size)}\xff`, 'latin1'),
  },
);

const schemaFile = (path: string): Reader => ({
  entry: '--schema',
  path,
  run: () => ({ args: [...START, '--schema', `s=${path}`] }),
});

const schemas = [
  ...['--schema-dir', '--schema-import-dir'].flatMap((entry) =>
    rowsOf(
      { entry, path: 'schemas/data.json', run: () => ({ args: [...START, entry, 'schemas'] }) },
      {
        shape: 'JSON Lines',
        usual: 30_000,
        diagnosis: /has no \.avsc/,
        content: (size) => '{"type": 1}\n'.repeat(size),
      },
    ),
  ),
  ...rowsOf(
    schemaFile('input.avsc'),
    { ...tooLarge(4), limit: /1048576 characters.*limit/ },
    { shape: 'a deep schema', pastLimit: 1001, limit: /1000 levels.*limit/, content: nested },
    { shape: 'many carriage returns', usual: 100_000, content: (size) => `${'\r'.repeat(size)}"int"` },
    {
      shape: 'many unknown names',
      usual: 10_000,
      diagnosis: /--schema s=/,
      content: (size) => `[${times(size, (i) => `"T${i}"`, ',')}]`,
    },
  ),
  ...rowsOf(schemaFile('input.proto'), {
    shape: 'many comments without an end',
    usual: 30_000,
    diagnosis: /--schema s=/,
    content: (size) => '/* '.repeat(size),
  }),
];

const snapshotWith = (topics: string): string =>
  `{"format":"ottla-snapshot","version":1,"content":{"topics":[${topics}],"groups":[],"configs":[]}}`;

const snapshots = rowsOf(
  { entry: '--from', run: () => ({ args: [...START, '--from', FILE] }) },
  { ...tooLarge(256), limit: /256 MiB.*limit/, quick: [] },
  { shape: 'a deep value', pastLimit: 33, limit: /32 levels.*limit/, quick: ['pastLimit'], content: nested },
  {
    shape: 'many invalid topics',
    usual: 190_000,
    pastLimit: 2_000_000,
    limit: /2000000 values.*limit/,
    diagnosis: /name is required/,
    content: (size) => snapshotWith(times(size, () => '{}', ',')),
  },
);

const projects = rowsOf(
  { entry: '--project', run: () => ({ args: [...START, '--project', FILE] }) },
  { ...tooLarge(1), limit: /1 MiB/ },
  { shape: 'many variables', usual: 5000, content: (size) => `env:\n${times(size, (i) => `  V${i}: a\n`)}` },
  {
    shape: 'many aliases',
    pastLimit: 1001,
    limit: /limited to 1000 uses/,
    content: (size) => `x-a: &a b\nenv:\n${times(size, (i) => `  V${i}: *a\n`)}`,
  },
);

const schemaExports = rowsOf(
  { entry: '--schema-export', run: () => ({ args: [...START, '--schema-export', FILE] }) },
  tooLarge(64),
  {
    shape: 'many invalid versions',
    usual: 190_000,
    pastLimit: 2_000_001,
    limit: /2000000 values.*limit/,
    diagnosis: /versions\[0\]/,
    content: (size) => `{"ottlaSchemaExport":1,"versions":[${times(size, () => '{}', ',')}]}`,
  },
);

const samples = rowsOf(
  { entry: '--input', run: () => ({ args: ['check', 'a', 'b', '--input', FILE, '--', 'false'] }) },
  { shape: 'many samples', pastLimit: 1001, limit: /1000 records/, content: (size) => '{"value":1}\n'.repeat(size) },
);

const managedOptions = rowsOf(
  { entry: '--options', run: () => ({ args: ['--managed', '--options', FILE] }) },
  { ...tooLarge(256), limit: /limited to 256 MiB/, quick: [] },
  {
    shape: 'a deep value',
    pastLimit: 1011,
    limit: /1010 levels.*limit/,
    quick: ['pastLimit'],
    content: (size) => `{"users":${nested(size)}}`,
  },
  {
    shape: 'many invalid topics',
    usual: 190_000,
    pastLimit: 2_000_001,
    limit: /2000000 values.*limit/,
    diagnosis: /a topic takes an object/,
    content: (size) => `{"port":0,"ephemeral":true,"topics":[${times(size, () => '1', ',')}]}`,
  },
);

function produce(...flags: string[]): Reader {
  return {
    entry: ['standard input of produce', ...flags].join(' '),
    broker: BROKER,
    run: (context) => ({
      args: ['produce', 't', ...flags, ...bootstrap(context)],
      stdin: readFileSync(join(context.folder, FILE)),
    }),
  };
}

const standardInput = [
  ...rowsOf(
    produce(),
    { shape: 'many empty lines', usual: 50_000, quick: ['usual'], content: (size) => '\n'.repeat(size) },
    {
      shape: 'a long line',
      usual: 100_000,
      pastLimit: 129 * MIB,
      limit: /134217728 bytes/,
      content: (size) => size,
    },
  ),
  ...rowsOf(
    produce('--json'),
    ...JSON_RECORDS,
    ...blankLines(100_000),
    { shape: 'a long array', usual: 11_000, content: (size) => `[${times(size, () => '{"value":1}', ',')}]` },
    {
      shape: 'an array element without an end',
      pastLimit: 129 * MIB,
      limit: /134217728 bytes/,
      content: (size) => Buffer.alloc(size, '['),
    },
  ),
];

const TLS = {
  listeners: 'SSL://127.0.0.1:0',
  'inter.broker.listener.name': 'SSL',
  'ssl.keystore.location': fixture('keystore.jks'),
  'ssl.keystore.password': 'store-secret',
};
const SASL = { listeners: 'SASL_PLAINTEXT://127.0.0.1:0', 'inter.broker.listener.name': 'SASL_PLAINTEXT' };
const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b"';
const OAUTH = 'org.apache.kafka.common.security.oauthbearer';

/** A PKCS12 store begins with a sequence that holds the version 3. BER allows indefinite lengths. */
const pkcs12 = (body: Buffer): Buffer => Buffer.concat([Buffer.of(0x30, 0x80, 2, 1, 3), body, Buffer.of(0, 0)]);

const security = [
  ...rowsOf(
    { entry: '--ca', broker: BROKER, run: (context) => ({ args: ['topics', ...bootstrap(context), '--ca', FILE] }) },
    { ...tooLarge(4), quick: [] },
  ),
  ...rowsOf(
    { entry: 'ssl.keystore.location', run: () => startWith({ ...TLS, 'ssl.keystore.location': FILE }) },
    tooLarge(4),
    {
      shape: 'deep BER',
      usual: 100_000,
      diagnosis: /It is damaged/,
      content: (size) => pkcs12(Buffer.concat([Buffer.alloc(2 * size, Buffer.of(0x30, 0x80)), Buffer.alloc(2 * size)])),
    },
    {
      shape: 'wide BER',
      usual: 200_000,
      diagnosis: /It is damaged/,
      content: (size) => pkcs12(Buffer.alloc(2 * size, Buffer.of(5, 0))),
    },
  ),
  ...rowsOf(
    {
      entry: 'ssl.truststore.location',
      run: () => startWith({ ...TLS, 'ssl.truststore.type': 'PEM', 'ssl.truststore.location': FILE }),
    },
    { ...tooLarge(4), quick: [] },
    {
      shape: 'many certificates',
      usual: MAX_ENTRIES / 10,
      pastLimit: MAX_ENTRIES + 1,
      limit: new RegExp(`${MAX_ENTRIES} entries`),
      content: (size) => readFileSync(fixture('root.crt'), 'latin1').repeat(size),
    },
    {
      shape: 'many blocks without an end',
      usual: 14_000,
      diagnosis: /Cannot load/,
      content: (size) => '-----BEGIN CERTIFICATE-----\n'.repeat(size),
    },
  ),
  ...rowsOf(
    {
      entry: 'ottla.sasl.jaas.file',
      run: () =>
        startWith({
          ...SASL,
          'sasl.enabled.mechanisms': 'PLAIN',
          'sasl.mechanism.inter.broker.protocol': 'PLAIN',
          'ottla.sasl.jaas.file': FILE,
        }),
    },
    tooLarge(4),
    {
      shape: 'many users',
      usual: 20_000,
      content: (size) => `KafkaServer { ${PLAIN_MODULE} user_a="b" ${times(size, (i) => `user_u${i}="p"\n`)}; };`,
    },
    {
      shape: 'many entries',
      usual: 15_000,
      content: (size) =>
        `${times(size, (i) => `E${i} { m required; };\n`)}KafkaServer { ${PLAIN_MODULE} user_a="b"; };`,
    },
    {
      shape: 'many comments',
      usual: 100_000,
      content: (size) => `${'/**/'.repeat(size)}KafkaServer { ${PLAIN_MODULE} user_a="b"; };`,
    },
  ),
  ...rowsOf(
    {
      entry: 'sasl.oauthbearer.jwks.endpoint.url',
      run: ({ folder }) =>
        startWith({
          ...SASL,
          'sasl.enabled.mechanisms': 'OAUTHBEARER',
          'sasl.mechanism.inter.broker.protocol': 'OAUTHBEARER',
          'listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config': `${OAUTH}.OAuthBearerLoginModule required;`,
          'listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class': `${OAUTH}.OAuthBearerValidatorCallbackHandler`,
          'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(join(folder, FILE)).href,
        }),
    },
    tooLarge(4),
    {
      shape: 'many keys',
      usual: 8000,
      content: (size) => `{"keys":[${times(size, (i) => `{"kty":"RSA","kid":"${i}","n":"AQAB","e":"AQAB"}`, ',')}]}`,
    },
    {
      shape: 'a deep key',
      usual: 200_000,
      diagnosis: /not a JSON Web Key Set/,
      content: (size) => `{"keys":[{"kty":"RSA","n":"AQAB","e":"AQAB","x":${nested(size)}}]}`,
    },
  ),
  ...rowsOf(
    {
      entry: 'KAFKA_SSL_KEYSTORE_CREDENTIALS',
      run: () => ({
        ...startWith({ listeners: TLS.listeners }),
        env: { OTTLA_SECRETS_DIR: '.', KAFKA_SSL_KEYSTORE_CREDENTIALS: FILE },
      }),
    },
    { ...tooLarge(4), quick: [] },
  ),
];

const WITH_ACLS = ['--acl', '--user', 'a:b'];
const aclRule = (index: number): string => `{"principal":"u${index}","operation":"READ","topic":"t"}`;
const TOO_MANY_ACLS: Shape = {
  shape: 'many rules',
  pastLimit: ACLS_MAX + 1,
  limit: new RegExp(`${ACLS_MAX} ACLs.*limit`),
  content: (size) => times(size, aclRule, '\n'),
};

const aclFiles = [
  ...rowsOf(
    { entry: '--acl-file', run: () => ({ args: [...START, ...WITH_ACLS, '--acl-file', FILE] }) },
    tooLarge(8),
    { ...TOO_MANY_ACLS, usual: ACLS_MAX / 10 },
    { shape: 'a deep value', pastLimit: 100_000, limit: /8 levels.*limit/, content: nested },
    {
      shape: 'many unknown fields',
      pastLimit: 100_000,
      limit: /100 fields.*limit/,
      content: (size) => `{${times(size, (i) => `"f${i}":1`, ',')}}`,
    },
    {
      shape: 'many invalid operations',
      usual: 19_000,
      pastLimit: 200_000,
      limit: /200000 values.*limit/,
      diagnosis: /operations\[0\]/,
      content: (size) => `{"principal":"u","topic":"t","operations":[${times(size, () => '1', ',')}]}`,
    },
    {
      shape: 'a late mistake',
      usual: 800_000,
      diagnosis: /not valid JSON/,
      content: (size) => `${'\n'.repeat(size)}x`,
    },
  ),
  ...rowsOf(
    {
      entry: '--file',
      broker: BROKER,
      run: (context) => ({ args: ['acls', 'add', '--file', FILE, ...bootstrap(context)] }),
    },
    { ...tooLarge(8), quick: [] },
    TOO_MANY_ACLS,
  ),
];

const idFiles = rowsOf(
  {
    entry: '--ids',
    broker: BROKER,
    run: (context) => ({ args: ['verify', 't', '--ids', FILE, ...bootstrap(context)] }),
  },
  { ...tooLarge(64), quick: [] },
  { shape: 'many IDs', pastLimit: IDS_MAX + 1, limit: /limit of \d+ IDs/, content: (size) => '1\n'.repeat(size) },
);

/** A file of this name that the user keeps in the data directory may have any size. */
function inDataDirectory(name: string, flags: string[], ...shapes: Shape[]): CostRow[] {
  const run = () => ({ args: ['--port', '0', '--data-dir', 'data', ...flags] });
  return rowsOf({ entry: name, path: `data/${name}`, run }, ...shapes);
}

const LARGER_THAN_A_STRING: Shape = { ...tooLarge(1), shape: 'far too large', pastLimit: 600 * MIB, quick: [] };
const CORRUPT_AND_DEEP: Shape = { shape: 'deep', usual: 50_000, diagnosis: /is corrupt/, content: nested };

const dataDirectory = [
  ...inDataDirectory('cluster.json', ['--brokers', '2'], tooLarge(1), LARGER_THAN_A_STRING, CORRUPT_AND_DEEP),
  ...inDataDirectory('meta.properties', [], tooLarge(1), LARGER_THAN_A_STRING, {
    shape: 'a long run of spaces',
    usual: 100_000,
    diagnosis: /version is missing/,
    content: (size) => `a${' '.repeat(size)}\r\r`,
  }),
  ...inDataDirectory(
    'unfinished-seeds.json',
    [],
    { ...LARGER_THAN_A_STRING, limit: /limit.* 16 MiB/ },
    CORRUPT_AND_DEEP,
  ),
  ...inDataDirectory('.lock', [], {
    shape: 'far too large',
    usual: 60 * MIB,
    diagnosis: /a program other than Ottla/,
    content: (size) => size,
  }),
  ...inDataDirectory('ottla-ca.pem', ['--tls'], LARGER_THAN_A_STRING),
  ...inDataDirectory('client.properties', ['--user', 'a:b'], {
    shape: 'large',
    usual: 60 * MIB,
    content: (size) => size,
  }),
];

const kerberos = [
  ...rowsOf({ entry: 'keyTab', run: () => startWith({ ...SASL, ...gssapiSettings(FILE) }) }, tooLarge(4), {
    shape: 'many principals',
    usual: 1000,
    pastLimit: 10_001,
    limit: /10000 entries/,
    content: keytabOf,
  }),
  ...rowsOf(
    {
      entry: 'ottla.sasl.kerberos.config.file',
      run: () => startWith({ ...SASL, ...gssapiSettings(), 'ottla.sasl.kerberos.config.file': FILE }),
    },
    { ...tooLarge(1), limit: /1 MiB/ },
    { shape: 'many values', usual: 10_000, content: (size) => `[libdefaults]\n${times(size, (i) => `k${i}=v\n`)}` },
    { shape: 'a long run of spaces', usual: 100_000, content: (size) => `[libdefaults]\na${' '.repeat(size)}b` },
    {
      shape: 'many encryption types',
      usual: 25_000,
      content: (size) => `[libdefaults]\npermitted_enctypes = aes${' des'.repeat(size)}`,
    },
    { shape: 'includes itself', pastLimit: 2, limit: /100 files/, content: (size) => `include ${FILE}\n`.repeat(size) },
  ),
];

export const fileRows: readonly CostRow[] = [
  ...properties,
  ...seeds,
  ...schemas,
  ...snapshots,
  ...projects,
  ...schemaExports,
  ...samples,
  ...managedOptions,
  ...standardInput,
  ...security,
  ...kerberos,
  ...aclFiles,
  ...idFiles,
  ...dataDirectory,
];
