// Runs `ottla format` on an in-memory file system, and checks what it writes and what it refuses.
import { expect, test } from 'vitest';
import { type FormatArguments, formatNode, parseInitialControllers } from '../../../src/cli/format-command.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';
import { MemoryFileSystem } from '../../../src/io/memory-file-system.ts';
import { readMetaProperties } from '../../../src/log/directory/directory-files.ts';
import { FormatError } from '../../../src/quorum/format.ts';
import { readSnapshotFile } from '../../../src/raft/snapshot-file.ts';
import { decodeMetadataRecord } from '../../../src/wire/record-framing.ts';
import { seededRandom } from '../../support/disks/logs.ts';

const clusterId = 'hloYyovRSj-Y0Z7LtQuJ3A';
const [first, second] = ['J8aAPcfLQt2bqs1JT_rMgQ', 'XAu5Std5QOyXTW_ObmDuyw'];
const file = `
  process.roles=broker,controller
  node.id=2
  listeners=PLAINTEXT://h2:9092,CTRL://h2:9093
  controller.listener.names=CTRL
  controller.quorum.bootstrap.servers=h1:9093
  log.dirs=/a,/b
  metadata.log.dir=/b
`;

const configuredFile = file.replace('bootstrap.servers=h1:9093', 'voters=2@h2:9093');

function format(change: Partial<FormatArguments>, fileSystem = new MemoryFileSystem(), settings = file) {
  const warnings: string[] = [];
  const lines = formatNode(
    {
      clusterId,
      standalone: false,
      initialControllers: null,
      noInitialControllers: false,
      releaseVersion: null,
      features: [],
      ignoreFormatted: false,
      scram: [],
      ...change,
    },
    {
      config: loadNodeConfig({ file: settings }),
      fileSystem,
      random: seededRandom(3),
      nowMs: 1,
      warn: (line) => warnings.push(line),
    },
  );
  return { lines, warnings, fileSystem };
}

const checkpoint = '/b/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint';

test('the snapshot has the initial voters, and this node gets its directory id from the list', () => {
  const { lines, fileSystem } = format({ initialControllers: `1@h1:9093:${first}, 2@[::1]:9093:${second}` });
  expect(lines).toEqual([
    'Formatting data directory /a with metadata.version 4.3-IV0.',
    'Formatting dynamic metadata voter directory /b with metadata.version 4.3-IV0.',
  ]);
  expect(readMetaProperties(fileSystem, '/b')).toMatchObject({ clusterId, nodeId: 2, directoryId: second });
  expect(readMetaProperties(fileSystem, '/a')?.directoryId).not.toBe(second);
  const { quorum } = readSnapshotFile(fileSystem.readFile(checkpoint));
  expect(quorum.kraftVersion).toBe(1);
  expect(quorum.voters?.voters.map(({ voterId, directoryId, endpoints }) => [voterId, directoryId, endpoints])).toEqual(
    [
      [1, first, [{ name: 'CTRL', host: 'h1', port: 9093 }]],
      [2, second, [{ name: 'CTRL', host: '::1', port: 9093 }]],
    ],
  );
});

test('a separate metadata log directory is formatted too', () => {
  const settings = file.replace('metadata.log.dir=/b', 'metadata.log.dir=/m');
  const { lines, fileSystem } = format({ standalone: true }, new MemoryFileSystem(), settings);
  expect(lines).toHaveLength(3);
  expect(lines[2]).toBe('Formatting dynamic metadata voter directory /m with metadata.version 4.3-IV0.');
  expect(fileSystem.exists(checkpoint.replace('/b', '/m'))).toBe(true);
});

test('a broker, or a controller that joins later, is formatted without voters', () => {
  const { lines, fileSystem } = format({ noInitialControllers: true, releaseVersion: '4.2' });
  expect(lines[1]).toBe('Formatting metadata directory /b with metadata.version 4.2-IV1.');
  expect(fileSystem.exists(checkpoint)).toBe(false);
  // The quorum still keeps its voters in the log.
  expect(format({ noInitialControllers: true, features: ['kraft.version=1'] }).lines).toHaveLength(2);
});

test('standalone advertises the controller listener', () => {
  const { fileSystem } = format({ standalone: true });
  const { quorum } = readSnapshotFile(fileSystem.readFile(checkpoint));
  expect(quorum.voters?.voters[0]?.endpoints).toEqual([{ name: 'CTRL', host: 'h2', port: 9093 }]);
});

test('--ignore-formatted leaves a formatted directory untouched', () => {
  const { fileSystem } = format({ standalone: true });
  expect(() => format({ standalone: true }, fileSystem)).toThrow(
    '/a is already formatted. Pass --ignore-formatted to skip it.',
  );
  const { lines } = format({ standalone: true, ignoreFormatted: true }, fileSystem);
  expect(lines).toEqual(['Nothing to do: every log directory is already formatted.']);
});

test('a directory of another node or cluster is refused', () => {
  const { fileSystem } = format({ standalone: true });
  const other = file.replace('node.id=2', 'node.id=3');
  expect(() => format({ standalone: true, ignoreFormatted: true }, fileSystem, other)).toThrow(
    'The directory /a belongs to node 2, but node.id is 3.',
  );
  expect(() => format({ standalone: true, ignoreFormatted: true, clusterId: first }, fileSystem)).toThrow(
    `The directory /a belongs to cluster ${clusterId}, but cluster ${first} is expected.`,
  );
});

test.each([
  [{}, 'its initial quorum is unknown. Add --standalone, --initial-controllers or --no-initial-controllers.'],
  [{ noInitialControllers: true, features: ['kraft.version=0'] }, 'is being formatted for a dynamic one'],
  [{ standalone: true, features: ['kraft.version=0'] }, 'kraft.version=0 means a static quorum, but this node is'],
  [{ standalone: true, features: ['no.such=1'] }, '--feature no.such is unknown. Choose from: '],
  [{ standalone: true, features: ['group.version=9'] }, '--feature group.version=9 is out of range.'],
  [{ standalone: true, features: ['group.version'] }, '--feature "group.version" has no level.'],
  [
    { standalone: true, features: ['group.version=x'] },
    '--feature "group.version=x" has a level that is not a 16-bit integer.',
  ],
  [
    { standalone: true, releaseVersion: '3.9', features: ['eligible.leader.replicas.version=1'] },
    'eligible.leader.replicas.version=1 requires metadata.version level 23',
  ],
  [{ standalone: true, features: ['metadata.version=5'] }, '--feature metadata.version=5 is out of range.'],
  [
    { standalone: true, features: ['metadata.version=29'], releaseVersion: '4.2' },
    'Both --release-version and --feature',
  ],
  [{ standalone: true, releaseVersion: '9.9' }, "--release-version '9.9' is unknown. Choose from: 3.3-IV3,"],
  [{ standalone: true, releaseVersion: '3.4', scram: ['SCRAM-SHA-256=[name=a,password=b]'] }, '3.5-IV2 or later.'],
] as const)('%o is refused', (change, message) => {
  expect(() => format(change)).toThrow(message);
});

test.each([
  [{ standalone: true }, 'replace controller.quorum.voters with controller.quorum.bootstrap.servers.'],
  [
    { initialControllers: `2@h2:9093:${first}` },
    'create a dynamic quorum, but controller.quorum.voters configures a static one',
  ],
  [{ features: ['kraft.version=1'] }, 'kraft.version=1 needs a dynamic quorum. Remove controller.quorum.voters'],
] as const)('%o is refused if the configuration lists the voters', (change, message) => {
  expect(() => format(change, new MemoryFileSystem(), configuredFile)).toThrow(message);
});

test('users follow the features in the bootstrap records, each with a new salt unless one is given', () => {
  const scram = ['SCRAM-SHA-256=[name=alice,password=secret]', ' SCRAM-SHA-512=[name=bob,password="a=b"]'];
  const { fileSystem } = format({ standalone: true, scram });
  const records = readSnapshotFile(fileSystem.readFile('/a/bootstrap.checkpoint')).records.map(decodeMetadataRecord);
  const credentials = records.slice(-2).map((record) => {
    if (record.type !== 'UserScramCredentialRecord') throw new Error(record.type);
    const { name, mechanism, iterations, salt } = record.value;
    return { name, mechanism, iterations, saltBytes: salt.length, salt };
  });
  expect(credentials).toMatchObject([
    { name: 'alice', mechanism: 1, iterations: 4096, saltBytes: 20 },
    { name: 'bob', mechanism: 2, iterations: 4096, saltBytes: 20 },
  ]);
  expect(credentials[0]!.salt).not.toEqual(credentials[1]!.salt);
  expect(records.slice(0, -2).map(({ type }) => type)).toEqual(records.slice(0, -2).map(() => 'FeatureLevelRecord'));
});

test('a generated salt is printable', () => {
  const { fileSystem } = format({ standalone: true, scram: ['SCRAM-SHA-256=[name=alice,password=secret]'] });
  const user = decodeMetadataRecord(readSnapshotFile(fileSystem.readFile('/a/bootstrap.checkpoint')).records.at(-1)!);
  expect(user.type === 'UserScramCredentialRecord' && user.value.salt.toString('latin1')).toMatch(/^[!-~]+$/);
});

const example = 'Write it like SCRAM-SHA-256=[name=alice,password=secret].';

test.each([
  ['nothing', `--add-scram has no "=". ${example}`],
  ['SCRAM-MD5=[name=a]', '--add-scram has the unknown mechanism "SCRAM-MD5". Use SCRAM-SHA-256 or SCRAM-SHA-512.'],
  ['alice:pass=word', '--add-scram has no mechanism. Use SCRAM-SHA-256 or SCRAM-SHA-512.'],
  ['SCRAM-SHA-256=name=a', `--add-scram lacks the opening "[". ${example}`],
  ['SCRAM-SHA-256=[name=a', `--add-scram lacks the closing "]". ${example}`],
  ['SCRAM-SHA-256=[password=a]', `--add-scram needs a name. ${example}`],
  ['SCRAM-SHA-256=[name=a]', '--add-scram needs a password or a saltedpassword.'],
  ['SCRAM-SHA-256=[name=a,saltedpassword=YCE=]', '--add-scram needs the salt that saltedpassword was computed with.'],
  ['SCRAM-SHA-256=[name=a,salt=!!,password=b]', '--add-scram needs Base64 for salt.'],
  ['SCRAM-SHA-256=[name=a,salt=N3E=,saltedpassword=!!]', '--add-scram needs Base64 for saltedpassword.'],
  ['SCRAM-SHA-256=[name=a,password=b,iterations=x]', '--add-scram needs an integer for iterations, not "x".'],
  ['SCRAM-SHA-256=[name=a,password=b,iterations=100]', '--add-scram needs at least 4096 iterations for SCRAM-SHA-256.'],
  [
    'SCRAM-SHA-512=[name=a,password=b,iterations=100000]',
    '--add-scram needs at most 16384 iterations for SCRAM-SHA-512.',
  ],
  [
    'SCRAM-SHA-256=[name=a,password=b,color=red,bike=1]',
    '--add-scram has an unknown key, or a password with a comma. The keys are name, password, saltedpassword, salt and iterations.',
  ],
  [
    'SCRAM-SHA-256=[name=a,password]',
    'Part 2 of --add-scram is not of the form key=value. Values cannot contain commas.',
  ],
  ['SCRAM-SHA-256=[]', 'Part 1 of --add-scram is not of the form key=value. Values cannot contain commas.'],
])('the user %j is refused', (argument, message) => {
  expect(() => format({ standalone: true, scram: [argument] })).toThrow(new FormatError(message));
});

test.each([
  ['', '--initial-controllers is empty.'],
  ['1', 'has no @'],
  ['@h:1:x', 'has no node ID'],
  ['a@h:1:x', 'has a node ID that is not an integer'],
  ['-1@h:1:x', '"-1@h:1:x" has a negative node ID'],
  ['1@', 'has no host'],
  ['1@h', 'has no port'],
  ['1@h:1', 'has no directory ID'],
  [`1@h:p:${first}`, 'has a port that is not an integer'],
  [`1@h:70000:${first}`, `:70000:${first}" has a port outside 0 to 65535`],
  ['1@h:1:short', 'has a directory ID that is not a base64 UUID'],
  [`1@h:1:${first},1@g:1:${second}`, 'lists node ID 1 twice.'],
  [`1@h:1:${first},2@g:1:${first}`, `lists directory ID ${first} twice.`],
  [`1@h:1:${first},2@h:1:${second}`, 'lists the address h:1 twice.'],
])('the list of controllers %j is refused', (text, message) => {
  expect(() => parseInitialControllers(text, 'CTRL')).toThrow(message);
});

test('--release-version with --ignore-formatted warns if the directory has another release', () => {
  const { fileSystem } = format({ standalone: true });
  const again = (releaseVersion: string) =>
    format({ standalone: true, ignoreFormatted: true, releaseVersion }, fileSystem).warnings;
  expect(again('4.3')).toEqual([]);
  expect(again('4.4')).toEqual([expect.stringContaining('/b already has metadata.version 4.3-IV0')]);
});
