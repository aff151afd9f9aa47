// A data directory is handed over twice. One broker fills it and stops or is killed, the other serves the data and adds to it, and then the
// first takes it back. The data covers all codecs, a compacted topic, a topic after DeleteRecords, transactions, a group's offset, a
// streams group with a member, a share group's acknowledgements and a topic config. kafka-dump-log must find no problems in what Ottla
// wrote. The first broker formats the directory with its own default feature levels.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { sendFiveBatches } from '../../support/clients/retried-batches.ts';
import { askBroker, PATIENT_STREAMS_GROUPS, RawStreamsMember } from '../../support/clients/streams-member.ts';
import {
  type BrokerOptions,
  type RunningBroker,
  startApacheKafka,
  startOttla,
} from '../../support/clusters/brokers.ts';
import { temporaryFolder } from '../../support/processes.ts';
import { type JavaToolchain, prepareJava, previousRelease, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { Side } from './comparison.ts';
import { ShareProgress } from './share-progress.ts';
import { ToolHost } from './tool-host.ts';

const toolchain = await prepareJava();
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
const PER_CODEC = 3;
const COPIED = 60;
const KEYS = 4;
const PROPERTIES = {
  ...PATIENT_STREAMS_GROUPS,
  'log.cleaner.backoff.ms': '200',
  // By default, Apache Kafka checkpoints the log start offsets once a minute, beginning 30 seconds after startup.
  'log.flush.start.offset.checkpoint.interval.ms': '200',
  'log.initial.task.delay.ms': '200',
};
const complaints = /mismatch|corrupt|invalid|error|exception|could not|non-consecutive|isvalid: false/i;

type Kind = RunningBroker['kind'];

/** The state that clients see, which must be the same for both brokers on one directory. */
interface View {
  readonly records: readonly string[];
  /** The last record of each key, as key=value. */
  readonly compacted: readonly string[];
  readonly group: string;
  readonly configs: string;
}

function start(
  java: JavaToolchain,
  kind: Kind,
  options: BrokerOptions,
  properties: Readonly<Record<string, string>> = {},
) {
  const all = { ...options, properties: { ...PROPERTIES, ...properties } };
  return kind === 'ottla' ? startOttla(all) : startApacheKafka(java, all);
}

const printed = ['offset', 'timestamp', 'key', 'headers'].flatMap((what) => [
  '--formatter-property',
  `print.${what}=true`,
]);

async function copy(side: Side, lines: readonly string[]): Promise<void> {
  await side.produce('copy-in', lines);
  const copied = await side.host.run('transactional-message-copier', [
    ...['--broker-list', side.broker.bootstrap, '--input-topic', 'copy-in', '--input-partition', '0'],
    ...['--output-topic', 'handed-copy', '--max-messages', String(lines.length), '--consumer-group', 'copiers'],
    ...['--transaction-size', '10', '--transactional-id', 'copier', '--enable-random-aborts', '--group-mode'],
  ]);
  expect(copied.exitCode, `${copied.stdout}\n${copied.stderr}`.slice(-2000)).toBe(0);
}

async function untilWritten(side: Side, file: string, pattern: RegExp): Promise<void> {
  const path = join(side.broker.dataPath, file);
  while (!(existsSync(path) && pattern.test(readFileSync(path, 'utf8')))) await sleep(50);
}

async function fill(side: Side): Promise<void> {
  const create = (topic: string, ...configs: string[]) =>
    side.output('kafka-topics', ['--create', '--topic', topic, ...configs.flatMap((config) => ['--config', config])]);
  for (const codec of CODECS) {
    await create(`handed-${codec}`, ...(codec === 'none' ? ['retention.ms=123456789'] : []));
    const lines = Array.from({ length: PER_CODEC }, (_, i) => `key-${i}\t${codec} ${i} ${'text '.repeat(20)}`);
    const keyed = ['--reader-property', 'parse.key=true'];
    await side.produce(`handed-${codec}`, lines, ['--compression-codec', codec, ...keyed]);
  }
  await create('compacted', 'cleanup.policy=compact', 'segment.ms=50', 'min.cleanable.dirty.ratio=0.01');
  for (let round = 0; round < 4; round++) {
    const lines = Array.from({ length: KEYS }, (_, key) => `${key}\tround ${round}`);
    await side.produce('compacted', lines, ['--reader-property', 'parse.key=true']);
    await sleep(100);
  }
  // The broker compresses this topic, at a non-default level.
  await create('handed-cut', 'compression.type=lz4', 'compression.lz4.level=12');
  await side.produce(
    'handed-cut',
    ['a', 'b', 'c', 'd', 'e', 'f'].map((letter) => `${letter} ${'text '.repeat(20)}`),
  );
  const folder = temporaryFolder('cut');
  const file = join(folder.path, 'offsets.json');
  const partitions = [{ topic: 'handed-cut', partition: 0, offset: 4 }];
  writeFileSync(file, JSON.stringify({ partitions, version: 1 }));
  await side.output('kafka-delete-records', ['--offset-json-file', file]);
  folder.remove();
  await create('copy-in');
  await create('handed-copy');
  await copy(
    side,
    Array.from({ length: COPIED }, (_, i) => `${i}`),
  );
  await side.output('kafka-console-consumer', [
    ...[
      '--topic',
      'handed-none',
      '--group',
      'readers',
      '--from-beginning',
      '--max-messages',
      '2',
      '--timeout-ms',
      '60000',
    ],
  ]);
  // The results of the cleaner and of DeleteRecords are checkpointed with a delay, and must be on disk before the handover.
  await untilWritten(side, 'cleaner-offset-checkpoint', /^compacted 0 [1-9]/m);
  await untilWritten(side, 'log-start-offset-checkpoint', /^handed-cut 0 4$/m);
}

async function view(side: Side, count: number): Promise<View> {
  const read = (...args: string[]) =>
    side.output('kafka-console-consumer', [
      ...['--from-beginning', '--isolation-level', 'read_committed', ...printed, ...args],
    ]);
  const records = await read('--include', 'handed-.*', '--max-messages', String(count), '--timeout-ms', '60000');
  // The number of remaining records depends on the cleaner, so the consumer reads until it times out. It is retried until it reaches the
  // last record, which is always kept.
  let compacted = '';
  while (!compacted.includes(`\t${KEYS - 1}\tround 3\n`)) {
    compacted = await read('--topic', 'compacted', '--timeout-ms', '3000');
  }
  const last = new Map<string, string>();
  for (const line of compacted.split('\n')) {
    const [, , , key, value] = line.split('\t');
    if (key !== undefined && value !== undefined) last.set(key, value);
  }
  const group = await side.output('kafka-consumer-groups', ['--describe', '--group', 'readers', '--offsets']);
  const configs = ['--describe', '--entity-type', 'topics', '--entity-name', 'handed-none'];
  return {
    records: records.split('\n').filter(Boolean).sort(),
    compacted: [...last].map(([key, value]) => `${key}=${value}`).sort(),
    group: /readers +handed-none +0 +\d+/.exec(group)?.[0].replace(/ +/g, ' ') ?? group,
    configs: /retention\.ms=\d+/.exec(await side.output('kafka-configs', configs))?.[0] ?? '',
  };
}

/** A heartbeat comes first, so the epochs show whether the broker that took over found a reason to rebalance. */
async function streamsView({ broker: { port } }: Side, member: RawStreamsMember, offset: number): Promise<unknown[]> {
  const { groupId } = member;
  await member.heartbeat(port);
  const offsets = await askBroker(port, 'OffsetFetch', { groupId, topics: null }, 7);
  // After a restart, Apache Kafka describes the partition counts of the internal topics only once it has written another record.
  await member.commit(port, offset);
  return [await askBroker(port, 'StreamsGroupDescribe', { groupIds: [groupId] }, 0), offsets];
}

async function expectNoComplaint(host: ToolHost, dataPath: string, activeIndexes = true): Promise<void> {
  const dump = async (files: readonly string[], ...options: string[]) => {
    if (files.length === 0) return '';
    const result = await host.run('kafka-dump-log', ['--files', files.join(','), ...options]);
    const text = `${result.stdout}\n${result.stderr}`;
    expect(result.exitCode, text.slice(-2000)).toBe(0);
    return text;
  };
  const files = (folder: RegExp, suffix: RegExp) =>
    readdirSync(dataPath)
      .filter((name) => folder.test(name))
      .flatMap((name) =>
        readdirSync(join(dataPath, name))
          .filter((file) => suffix.test(file))
          .map((file) => join(dataPath, name, file)),
      );
  const every = /-\d+$/;
  const complaintIn = (text: string) => text.match(new RegExp(`^.*(${complaints.source}).*$`, 'im'))?.[0];
  const logs = files(/^(?!__|compacted).*-\d+$/, /\.log$/);
  expect(logs.length).toBeGreaterThanOrEqual(8);
  expect(complaintIn(await dump(logs, '--deep-iteration', '--print-data-log'))).toBeUndefined();
  // Compaction leaves gaps in the offsets, which the tool rightly reports.
  const compacted = await dump(files(/^compacted-/, /\.log$/), '--deep-iteration', '--print-data-log');
  expect(complaintIn(compacted.replace(/^Non-consecutive offsets.*\n( .*\n)*/gm, ''))).toBeUndefined();
  if (activeIndexes) {
    expect(complaintIn(await dump(files(every, /\.(index|timeindex)$/), '--verify-index-only'))).toBeUndefined();
    expect(complaintIn(await dump(files(every, /\.index$/), '--index-sanity-check'))).toBeUndefined();
  }
  expect(complaintIn(await dump(files(every, /\.(snapshot|txnindex)$/)))).toBeUndefined();
  expect(await dump(files(/^__consumer_offsets-/, /\.log$/), '--offsets-decoder')).toContain('"group":"readers"');
  expect(await dump(files(/^__transaction_state-/, /\.log$/), '--transaction-log-decoder')).toContain('"copier"');
  expect(await dump(files(/^__share_group_state-/, /\.log$/), '--share-group-state-decoder')).toContain('"shared"');
  const metadata = await dump(files(/^__cluster_metadata-0$/, /\.(log|checkpoint)$/), '--cluster-metadata-decoder');
  expect(metadata).toContain('"handed-none"');
  expect(metadata.match(/^.*(exception|failed to decode|isvalid: false).*$/im)?.[0]).toBeUndefined();
}

async function handOver(first: Kind, end: 'clean stop' | 'kill -9', release: '4.4.0' | '4.3.1'): Promise<void> {
  const java = release === '4.4.0' ? toolsOf(toolchain) : await previousRelease(toolsOf(toolchain));
  const second: Kind = first === 'ottla' ? 'apache' : 'ottla';
  const host = new ToolHost(toolsOf(toolchain));
  const broker = await start(java, first, {});
  const { dataPath } = broker;
  const adopted: RunningBroker[] = [];
  const adopt = async (kind: Kind): Promise<Side> => {
    const next = await start(java, kind, { dataPath });
    adopted.push(next);
    return new Side(next, host);
  };
  try {
    expect(existsSync(join(dataPath, '.gitignore'))).toBe(first === 'ottla');
    const filled = new Side(broker, host);
    await fill(filled);
    const shares = new ShareProgress('shared', [[1], [1]]);
    await shares.advance(broker);
    let count = CODECS.length * PER_CODEC + 2 + COPIED;
    const before = await view(filled, count);
    expect(before.records).toHaveLength(count);
    expect(before.compacted).toEqual(Array.from({ length: KEYS }, (_, key) => `${key}=round 3`));
    expect([before.group, before.configs]).toEqual(['readers handed-none 0 2', 'retention.ms=123456789']);
    const member = new RawStreamsMember('counting');
    await filled.output('kafka-topics', ['--create', '--topic', 'counting-input', '--partitions', '2']);
    await member.join(broker.port);
    await member.commit(broker.port, 1);
    const streamsBefore = await streamsView(filled, member, 1);
    expect(streamsBefore[0]).toMatchObject({ groups: [{ groupState: 'Stable' }] });
    await filled.output('kafka-topics', ['--create', '--topic', 'retried']);
    await sendFiveBatches(broker.bootstrap, 'retried');
    await (end === 'clean stop' ? broker.stop() : broker.kill());
    if (first === 'ottla') await expectNoComplaint(host, dataPath);

    const other = await adopt(second);
    expect(await view(other, count)).toEqual(before);
    // Apache Kafka recognizes only the batch that is in the snapshot.
    if (second === 'ottla') await sendFiveBatches(other.broker.bootstrap, 'retried');
    expect(await streamsView(other, member, 1)).toEqual(streamsBefore);
    // A changed rack makes this broker write the streams group's records, too.
    await member.heartbeat(other.broker.port, { rackId: 'moved' });
    await member.commit(other.broker.port, 2);
    const streamsAfter = await streamsView(other, member, 2);
    // The second broker continues with the same transactional id, more records and a group commit.
    await copy(other, ['more 1', 'more 2']);
    await other.produce('handed-zstd', ['key\tadded'], ['--reader-property', 'parse.key=true']);
    await other.output('kafka-console-consumer', [
      ...['--topic', 'handed-none', '--group', 'readers', '--max-messages', '1', '--timeout-ms', '60000'],
    ]);
    count += 3;
    const after = await view(other, count);
    expect(after.records).toEqual(expect.arrayContaining([...before.records]));
    expect(after.group).toBe('readers handed-none 0 3');
    await shares.advance(other.broker);
    await (end === 'clean stop' ? other.broker.stop() : other.broker.kill());
    // A killed Ottla leaves the indexes of active segments as it found them, padded with zeros by a killed Apache Kafka.
    if (second === 'ottla') await expectNoComplaint(host, dataPath, end === 'clean stop');

    const back = await adopt(first);
    expect(await view(back, count)).toEqual(after);
    await shares.advance(back.broker);
    expect(await streamsView(back, member, 2)).toEqual(streamsAfter);
  } finally {
    await host.stop();
    for (const each of adopted) await each.remove();
    await broker.remove();
  }
}

/** Returns the `topic-partition` names of the test's topics, grouped by log directory name. */
async function placement(side: Side): Promise<Record<string, string[]>> {
  const described = await side.output('kafka-log-dirs', ['--describe', '--topic-list', 'spread,later']);
  const json = JSON.parse(described.split('\n').find((line) => line.startsWith('{'))!) as {
    brokers: { logDirs: { logDir: string; error: string | null; partitions: { partition: string }[] }[] }[];
  };
  return Object.fromEntries(
    json.brokers[0]!.logDirs.map(({ logDir, partitions }) => [
      basename(logDir),
      partitions.map(({ partition }) => partition).sort(),
    ]),
  );
}

/** Hands over two log directories, with a partition that was moved from one to the other. */
async function handOverTwo(first: Kind, end: 'clean stop' | 'kill -9'): Promise<void> {
  const second: Kind = first === 'ottla' ? 'apache' : 'ottla';
  const java = toolsOf(toolchain);
  const host = new ToolHost(java);
  const properties = { 'log.dirs': '<data>/one,<data>/two' };
  const broker = await start(java, first, {}, properties);
  const adopted: RunningBroker[] = [];
  const adopt = async (kind: Kind): Promise<Side> => {
    const next = await start(java, kind, { dataPath: broker.dataPath }, properties);
    adopted.push(next);
    return new Side(next, host);
  };
  const read = async (side: Side, count: number) => {
    const args = ['--include', 'spread|later', '--from-beginning', '--max-messages', String(count)];
    const text = await side.output('kafka-console-consumer', [...args, '--timeout-ms', '60000', ...printed]);
    return text.split('\n').filter(Boolean).sort();
  };
  const lines = (prefix: string) => Array.from({ length: 40 }, (_, i) => `${prefix}-${i}\t${prefix} ${i}`);
  const keyed = ['--reader-property', 'parse.key=true'];
  const leave = (each: RunningBroker) => (end === 'clean stop' ? each.stop() : each.kill());
  try {
    const side = new Side(broker, host);
    await side.output('kafka-topics', ['--create', '--topic', 'spread', '--partitions', '4']);
    await side.produce('spread', lines('first'), keyed);
    const before = await placement(side);
    expect(before).toMatchObject({ one: { length: 2 }, two: { length: 2 } });
    const [moved] = before['one']!;
    const folder = temporaryFolder('move');
    const file = join(folder.path, 'plan.json');
    const partition = Number(moved!.split('-')[1]);
    const plan = [{ topic: 'spread', partition, replicas: [1], log_dirs: [join(broker.dataPath, 'two')] }];
    writeFileSync(file, JSON.stringify({ version: 1, partitions: plan }));
    await side.output('kafka-reassign-partitions', ['--execute', '--reassignment-json-file', file]);
    const places = { one: before['one']!.slice(1), two: [...before['two']!, moved!].sort() };
    await expect.poll(() => placement(side), { timeout: 120_000 }).toEqual(places);
    folder.remove();
    const written = await read(side, 40);
    await leave(broker);

    const other = await adopt(second);
    expect(await read(other, 40)).toEqual(written);
    expect(await placement(other)).toEqual(places);
    await other.output('kafka-topics', ['--create', '--topic', 'later', '--partitions', '2']);
    await other.produce('spread', lines('second'), keyed);
    await other.produce('later', lines('third'), keyed);
    const all = await read(other, 120);
    expect(all).toEqual(expect.arrayContaining(written));
    const laterPlaces = await placement(other);
    await leave(other.broker);

    const back = await adopt(first);
    expect(await read(back, 120)).toEqual(all);
    expect(await placement(back)).toEqual(laterPlaces);
  } finally {
    await host.stop();
    for (const each of adopted) await each.remove();
    await broker.remove();
  }
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('a data directory changes hands', toolchain), () => {
  test.each([
    // Ottla's default levels are those of 4.3, so that this release can take over a new directory.
    ['ottla', 'kill -9', '4.3.1'],
    ['apache', 'clean stop', '4.4.0'],
    ['ottla', 'kill -9', '4.4.0'],
    ['ottla', 'clean stop', '4.4.0'],
    ['apache', 'kill -9', '4.4.0'],
  ] as const)('from %s and back, after a %s, with Apache Kafka %s', { timeout: 400_000 }, handOver);

  test.each([
    ['ottla', 'kill -9'],
    ['apache', 'clean stop'],
  ] as const)('two log directories, from %s and back, after a %s', { timeout: 400_000 }, handOverTwo);
});
