// Each file and folder of a stopped directory is deleted, emptied or given CRLF. The next start serves what remains and
// warns of any loss, or it changes nothing and gives a remedy, which the test follows.
import * as fs from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { systemRandom } from '../../../src/base/system.ts';
import { readMember, writeMember } from '../../../src/cli/zookeeper/membership.ts';
import { Broker } from '../../../src/index.ts';
import { FreePorts } from '../../../src/net/free-ports.ts';
import { temporaryFolder } from '../../support/processes.ts';

type Damage = 'deleted' | 'emptied' | 'CRLF';
interface Outcome {
  readonly isRefused?: boolean;
  readonly values?: string;
  readonly warning?: string;
}
type Row = [name: string, damage: Damage, outcome: Outcome];

const METADATA = '__cluster_metadata-0';
/** The segments hold `ab`, `cd` and `ef`, and the first record is deleted. */
const ALL = 'bcdef';
const SHORTER = 'logs are missing or shorter';
const CHECKPOINTS = 'recovery-point-offset-checkpoint replication-offset-checkpoint';
const REFUSED: Outcome = { isRefused: true };
const STARTS_OVER: Outcome = { isRefused: true, values: '' };

const folder = temporaryFolder('damaged');
const dataDir = join(folder.path, 'data');
const at = (name: string) => join(dataDir, name);
const file = (offset: number, suffix: string) => `${String(offset).padStart(20, '0')}${suffix}`;
const remove = (path: string) => fs.rmSync(path, { recursive: true, force: true });
const lost = (name: string, deleted: Outcome = {}, emptied = deleted): Row[] => [
  [name, 'deleted', deleted],
  [name, 'emptied', emptied],
];
const text = (name: string, deleted?: Outcome, emptied?: Outcome): Row[] => [
  ...lost(name, deleted, emptied),
  [name, 'CRLF', {}],
];

const SINGLE: Row[] = [
  ...text('meta.properties', REFUSED),
  ...lost('bootstrap.checkpoint', {}, REFUSED),
  ...text('.kafka_cleanshutdown'),
  ...text('recovery-point-offset-checkpoint'),
  ...text('replication-offset-checkpoint'),
  ...text('log-start-offset-checkpoint', { values: 'abcdef', warning: 'deleted records may be readable again' }),
  ...lost(METADATA, STARTS_OVER),
  [`${METADATA} meta.properties`, 'deleted', STARTS_OVER],
  [`${METADATA} t-0`, 'deleted', STARTS_OVER],
  [`${METADATA} t-0 meta.properties`, 'deleted', { values: '' }],
  ...lost(`${METADATA}/${file(0, '.log')}`, STARTS_OVER),
  ...['.index', '.timeindex', '-0000000000.checkpoint'].flatMap((suffix) => lost(`${METADATA}/${file(0, suffix)}`)),
  ...text(`${METADATA}/quorum-state`, {}, REFUSED),
  ...[METADATA, 't-0'].flatMap((log) => [
    ...text(`${log}/partition.metadata`),
    ...text(`${log}/leader-epoch-checkpoint`),
  ]),
  ...lost('t-0', { values: '', warning: SHORTER }),
  ...text('ottla-logs.txt'),
  // Without checkpoints, the directory is that of a crash just after the first record.
  [`t-0 ${CHECKPOINTS}`, 'deleted', { values: '', warning: SHORTER }],
  ...lost(`t-0 ottla-logs.txt ${CHECKPOINTS}`, { values: '', warning: SHORTER }),
  ...lost(`t-0/${file(0, '.log')}`, { values: 'cdef', warning: file(0, '.log') }),
  ...lost(`t-0/${file(2, '.log')}`, { values: 'bef', warning: file(2, '.log') }),
  ...lost(`t-0/${file(4, '.log')}`, { values: 'bcd', warning: SHORTER }),
  ...[file(2, '.index'), file(2, '.timeindex'), file(6, '.snapshot')].flatMap((name) => lost(`t-0/${name}`)),
];
const ONE_CONTROLLER: Row[] = [
  ...text('cluster.json', { warning: 'cluster.json' }, REFUSED),
  ...lost('broker-1', STARTS_OVER),
  ['broker-1/meta.properties', 'deleted', REFUSED],
  ['broker-2/meta.properties', 'emptied', REFUSED],
  [`broker-2/${METADATA}`, 'deleted', {}],
  [`broker-2/${METADATA}/quorum-state`, 'emptied', REFUSED],
  ['broker-2/t-0/partition.metadata', 'deleted', { warning: SHORTER }],
];
const THREE_CONTROLLERS: Row[] = [
  ['cluster.json broker-3', 'deleted', { warning: SHORTER }],
  ['broker-1/meta.properties broker-2/meta.properties', 'deleted', REFUSED],
  [`broker-1/${METADATA}`, 'deleted', {}],
];

function inflict(path: string, damage: Damage): void {
  const isFolder = fs.statSync(path).isDirectory();
  if (damage === 'deleted') remove(path);
  else if (damage === 'CRLF')
    fs.writeFileSync(path, `${fs.readFileSync(path, 'utf8').trimEnd()}\n`.replaceAll('\n', '\r\n'));
  else if (isFolder) for (const name of fs.readdirSync(path)) remove(join(path, name));
  else fs.truncateSync(path);
}

function content() {
  const names = fs.readdirSync(dataDir, { recursive: true, encoding: 'utf8' }).sort();
  return names.map((name) => [name, fs.statSync(at(name)).isFile() && fs.readFileSync(at(name), 'base64')]);
}

function followRemedy(message: string, path: string): void {
  const lines = message.match(/(?<=")[\w.]+=[\w-]+(?=")/g);
  if (lines !== null) fs.writeFileSync(path, lines.join('\n'));
  else if (message.includes('or delete it')) fs.rmSync(path);
  else if (message.includes(`move ${dataDir} away`)) remove(dataDir);
  else expect.fail(`There is no remedy in: ${message}`);
}

afterAll(() => folder.remove());

describe.each([
  [1, SINGLE],
  [2, ONE_CONTROLLER],
  [3, THREE_CONTROLLERS],
])('the directory of %i broker(s)', { timeout: 60_000 }, (brokers, rows) => {
  const template = join(folder.path, `template-${brokers}`);
  let warnings = '';
  const warn = (message: string, fields?: object) => {
    warnings += `${message} ${JSON.stringify(fields)}\n`;
  };
  const topics = [{ name: 't', replicas: brokers, configs: { 'segment.ms': '60000' } }];
  const start = () => Broker.start({ port: 0, dataDir, topics, logger: { warn }, ...(brokers > 1 && { brokers }) });

  async function startOrRepair(path: string, refusalsLeft = 2): Promise<{ kafka: Broker; isRefused: boolean }> {
    const before = fs.existsSync(dataDir) && content();
    try {
      return { kafka: await start(), isRefused: false };
    } catch (error) {
      if (refusalsLeft === 0) throw error;
      expect(String(error)).toContain(path.endsWith('.log') ? METADATA : basename(path));
      expect(content()).toEqual(before);
      followRemedy(String(error), path);
      return { ...(await startOrRepair(path, refusalsLeft - 1)), isRefused: true };
    }
  }

  beforeAll(async () => {
    remove(dataDir);
    {
      await using kafka = await start();
      for (const [index, values] of ['ab', 'cd', 'ef'].entries()) {
        const timestamp = Date.now() - (3 - index) * 120_000;
        await kafka.produce(
          't',
          [...values].map((value) => ({ value, timestamp })),
        );
      }
      await kafka.trimTopic('t', { to: { offset: 1 } });
    }
    fs.renameSync(dataDir, template);
    if (brokers === 1) return;
    // Another test must not take the controllers' ports between two starts.
    const { controllers } = JSON.parse(fs.readFileSync(join(template, 'cluster.json'), 'utf8'));
    const reserved = new FreePorts(systemRandom);
    for (const { port } of controllers) await reserved.reserve(port);
    return () => reserved.release();
  }, 60_000);
  beforeEach(() => {
    remove(dataDir);
    fs.cpSync(template, dataDir, { recursive: true });
    warnings = '';
  });

  test.each(rows)('%s: %s', async (names, damage, { isRefused = false, values = ALL, warning }) => {
    const paths = names.split(' ').map(at);
    for (const path of paths) inflict(path, damage);
    const started = await startOrRepair(paths[0]!);
    await using kafka = started.kafka;
    expect(started.isRefused).toBe(isRefused);
    await kafka.produce('t', [{ value: '+' }]);
    expect((await kafka.records('t')).map(({ value }) => value).join('')).toBe(`${values}+`);
    if (warning !== undefined) expect(warnings).toContain(warning);
    if (damage === 'CRLF') expect(warnings).not.toMatch(/corrupt|missing|deleted/);
  });

  if (brokers === 1) {
    test('a directory that was formatted over names its former directory id', async () => {
      const properties = fs.readFileSync(at('meta.properties'), 'utf8');
      const [line] = /directory\.id=.*/.exec(properties)!;
      fs.writeFileSync(at('meta.properties'), properties.replace(line, 'directory.id=4L6g3nShT-eMCtK--X86sw'));
      await expect(start()).rejects.toThrow(`Set ${line} in that file`);
      fs.writeFileSync(at('meta.properties'), properties);
      await using kafka = await start();
      expect(await kafka.records('t')).toHaveLength(ALL.length);
    });
  }
  if (brokers === 3) {
    test('a voter that knows no peers names ottla-peers.json, and changes nothing', async () => {
      const before = content();
      await expect(Broker.start({ port: 0, dataDir: at('broker-1') })).rejects.toThrow('ottla-peers.json');
      expect(content()).toEqual(before);
    });
  }
  if (brokers === 2) {
    test('a single broker does not format a cluster that lost cluster.json', async () => {
      remove(at('cluster.json'));
      await expect(Broker.start({ port: 0, dataDir })).rejects.toThrow('Start it with --brokers');
    });
  }
});

test('ottla-peers.json is read with CRLF, and named if it is empty', () => {
  const path = join(folder.path, 'ottla-peers.json');
  fs.writeFileSync(path, JSON.stringify({ format: 1, nodeId: 1, clusterId: 'c', controller: null, peers: [] }));
  const member = readMember(folder.path)!;
  writeMember(folder.path, member);
  inflict(path, 'CRLF');
  expect(readMember(folder.path)).toEqual(member);
  inflict(path, 'emptied');
  expect(() => readMember(folder.path)).toThrow(`${path} is damaged`);
});
