// Ottla's commands accept these inputs. They must warn exactly where Kafka's own tool fails.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { run, temporaryFolder } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { ToolHost } from '../java/tool-host.ts';

const toolchain = await prepareJava();

const RESET = 'kafka-consumer-groups --reset-offsets --group g --topic t --dry-run';
const FROM_FILE = 'kafka-consumer-groups --reset-offsets --group g --dry-run --from-file FILE';
const CONSUME = 'kafka-console-consumer --topic t --partition 0 --offset 0 --max-messages 1';
const PRODUCE = 'kafka-console-producer --topic other';
const LIST = 'kafka-topics --list --command-config FILE';
const DELETE = 'kafka-delete-records --offset-json-file FILE';
const QUOTA = 'kafka-configs --alter --client app --add-config producer_byte_rate';
const offsets = (offset: string) => `{"partitions":[{"topic":"t","partition":0,"offset":${offset}}]}`;

const REFUSED = [
  [`${RESET} --to-datetime 2020-08-17T00:00:00Z`],
  [`${RESET} --to-datetime 2020-08-17T00:00`],
  [`${RESET} --to-datetime 2020-08-17T00:00:00.123456Z`],
  [`${RESET} --to-datetime 2020-08-17T24:00:00.000`],
  [`${RESET} --to-datetime 2021-02-30T00:00:00.000`],
  [`${RESET} --to-datetime 1970-01-01T00:00:00.000+01:00`],
  [`${RESET} --by-duration P36500D`],
  [FROM_FILE, '\ufefft,0,1\n'],
  [FROM_FILE, 't,0,1\n\nt,1,0\n'],
  ['kafka-get-offsets --topic t --partitions 0,,1'],
  ['kafka-get-offsets --topic-partitions t:0-9999999999'],
  [`${QUOTA}=0x400`],
  [DELETE, offsets('0.0')],
  [DELETE, `\ufeff${offsets('0')}`],
  [DELETE, Buffer.from(`\ufeff${offsets('0')}`, 'utf16le')],
  [LIST, 'request.timeout.ms=30s'],
  [LIST, 'default.api.timeout.ms=20000'],
  [`${CONSUME} --command-property max.poll.interval.ms=9999999999`],
  [`${CONSUME} --command-property auto.offset.reset=EARLIEST`],
  [`${CONSUME} --isolation-level READ_COMMITTED`],
  [`${PRODUCE} --request-timeout-ms 9999999999`],
  [`${PRODUCE} --message-send-max-retries -1`],
  [`${PRODUCE} --command-property max.request.size=9999999999`],
  [`${PRODUCE} --command-property max.in.flight.requests.per.connection=6`],
  [`${PRODUCE} --command-property delivery.timeout.ms=2499`],
  [`${PRODUCE} --socket-buffer-size -5`],
  [`${CONSUME} --command-property session.timeout.ms=3000`],
  [`${CONSUME} --command-property max.poll.records=0`],
  [`${RESET} --to-earliest --timeout 3000000000`],
  [`${PRODUCE} --compression-codec GZIP`],
  [`${PRODUCE} --command-property acks=ALL`],
];

const ACCEPTED = [
  [`${RESET} --to-datetime 2020-08-17T00:00:00.000`],
  [`${RESET} --to-datetime 2020-08-17T00:00:00.000-05:30`],
  [`${RESET} --to-datetime 2020-08-17T00:00:00.000+0200`],
  [`${RESET} --to-datetime 2020-8-7T0:00:00.0Z`],
  [`${RESET} --by-duration p1dT+2h0,5s`],
  [`${RESET} --to-offset +1`],
  [FROM_FILE, 't,0,1\r\n"t", 1, 0\r\n'],
  ['kafka-get-offsets --topic t --partitions 0,1,'],
  [`${QUOTA}=1e3`],
  [DELETE, offsets('0')],
  [DELETE, `${offsets('0')}\n  EOF\n${offsets('1.0')}`],
  [LIST, 'request.timeout.ms=+5000 \ndefault.api.timeout.ms=20000\nlinger.ms=soon'],
  [`${CONSUME} --timeout-ms 9999999999 --command-property enable.auto.commit=FALSE`],
  [`${PRODUCE} --max-block-ms 9999999999 --socket-buffer-size -1 --command-property delivery.timeout.ms=2500`],
  [`${PRODUCE} --command-property enable.idempotence=false --command-property max.in.flight.requests.per.connection=6`],
  [`${CONSUME} --command-property session.timeout.ms=3001`],
];

describe.skipIf(toolchain.kind === 'missing')(suiteTitle("the inputs of Kafka's commands", toolchain), () => {
  const folder = temporaryFolder('lenient');
  let kafka: Broker;
  let host: ToolHost;

  beforeAll(async () => {
    host = new ToolHost(toolsOf(toolchain));
    kafka = await Broker.start({
      port: 0,
      ephemeral: true,
      topics: [{ name: 't', partitions: 2, configs: { 'message.timestamp.after.max.ms': `${2 ** 52}` } }, 'other'],
    });
    const timestamps = [0, 5, 500, 1_800_000].map((offsetMs) => Date.UTC(2030, 0, 1) + offsetMs);

    await kafka.produce(
      't',
      timestamps.map((timestamp) => ({ value: 'v', partition: 0, timestamp })),
    );
  });

  afterAll(() => Promise.all([host.stop(), kafka.stop(), folder.remove()]));

  async function both(line: string, content: string | Buffer = '') {
    const file = join(folder.path, 'input');
    writeFileSync(file, content);
    const [tool, ...args] = `${line} --bootstrap-server ${kafka.bootstrapServers}`.replace('FILE', file).split(' ');
    const own = await run(process.execPath, [ottlaMainPath(), tool, ...args], { input: '' });
    const official = await host.run(tool, args, { stdin: '' });
    // Several tools exit with 0 after an error.
    const hasFailed = official.exitCode !== 0 || /Exception|Error:/.test(official.stdout + official.stderr);
    expect(own.exitCode, own.stderr).toBe(0);
    return { own, official, hasFailed };
  }

  test.each(REFUSED)('%s gets a warning (%j)', async (line, content) => {
    const { own, official, hasFailed } = await both(line, content);
    expect(hasFailed, official.stdout).toBe(true);
    expect(own.stderr).toContain("Kafka's own tool refuses");
  });

  test.each(ACCEPTED)('%s gets none (%j)', async (line, content) => {
    const { own, official, hasFailed } = await both(line, content);
    expect(hasFailed, official.stdout + official.stderr).toBe(false);
    expect(own.stderr).not.toContain("Kafka's own tool");
    expect(own.stdout.split('\n').sort()).toEqual(official.stdout.split('\n').sort());
  });

  test('a missing partition is retried, and then reported as a timeout beside the others', async () => {
    const settings = join(folder.path, 'settings');
    writeFileSync(settings, 'request.timeout.ms=5000\ndefault.api.timeout.ms=5000');
    const partitions = [0, 9].map((partition) => ({ topic: 't', partition, offset: 0 }));
    const { own, official } = await both(`${DELETE} --command-config ${settings}`, JSON.stringify({ partitions }));
    const results = ({ stdout }) => stdout.match(/^partition: t-9\terror: \S+/gm);
    expect([official.exitCode, results(own)]).toEqual([0, results(official)]);
    expect(own.stdout).toMatch(/t-0\tlow_watermark: 0\n.*t-9\t.*TimeoutException/);
  });

  test.each(['2030-01-01T00:00:00.5', '2030-01-01T00:30:00.000+0030', '2030-01-01T00:00:00Z'])(
    'the warning for %s has a time at which both tools reset to the same offset',
    async (time) => {
      const { own, official } = await both(`${RESET} --to-datetime ${time}`);
      const offsetIn = ({ stdout }) => /^g +t +0 +(\d+)/m.exec(stdout)?.[1];
      expect(offsetIn(official)).not.toBe(offsetIn(own));
      const followed = await both(`${RESET} --to-datetime ${/Write (\S+)\.$/m.exec(own.stderr)[1]}`);
      expect(offsetIn(followed.official)).toBe(offsetIn(own));
    },
  );
});
