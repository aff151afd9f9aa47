// Checks the resident memory of a real ephemeral broker, and its behaviour near the kernel's memory limit.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { startProcess } from '../support/processes.ts';

const hasPrlimit = spawnSync('prlimit', ['--version']).status === 0;
const patiently = { timeout: 60_000, interval: 50 };

/** The data segment of an empty process. Node.js reserves address space for code, which counts against the limit. */
function emptyProcessBytes(): number {
  const program = "fs.readFileSync('/proc/self/status', 'latin1').match(/VmData:\\s+(\\d+)/)[1]";
  return 1024 * Number(spawnSync(process.execPath, ['--print', program], { encoding: 'utf8' }).stdout);
}

test.runIf(hasPrlimit)(
  'an ephemeral broker at its memory limit rejects writes, keeps running, and frees memory',
  async () => {
    const flags = ['--ephemeral', '--port', '0', '--topic', 'bounded:1:1:retention.bytes=10000000', '--topic', 'all:1'];
    const broker = startProcess('prlimit', [
      `--data=${emptyProcessBytes() + 850_000_000}`,
      process.execPath,
      ottlaMainPath(),
      ...flags,
    ]);
    onTestFinished(() => broker.stop('SIGKILL'));
    const address = await vi.waitUntil(() => /"bootstrapServers":"([^"]+)"/.exec(broker.output())?.[1], patiently);
    const residentMb = () =>
      Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${broker.pid}/status`, 'latin1'))![1]) / 1000;
    const kafka = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING, retry: { retries: 2 } });
    const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, retry: { retries: 0 } });
    const [admin, consumer] = [kafka.admin(), kafka.consumer({ groupId: 'g', maxWaitTimeInMs: 100 })];
    onTestFinished(
      async () => void (await Promise.allSettled([producer, admin, consumer].map((each) => each.disconnect()))),
    );
    await producer.connect();
    const messages = [{ value: Buffer.alloc(1_000_000, 'x') }];
    const sendMb = async (topic: string, count: number) => {
      for (let sent = 0; sent < count; sent++) await producer.send({ topic, messages });
    };

    await sendMb('bounded', 1000);
    // Resident memory includes garbage and freed pages.
    expect(residentMb()).toBeLessThan(450);

    await expect(sendMb('all', 1000)).rejects.toThrow(/disk error/i);
    expect(broker.output()).toMatch(/memory limit of \d+ MiB.*ottla\.ephemeral\.max\.bytes/);
    await consumer.subscribe({ topic: 'bounded', fromBeginning: true });
    await consumer.run({ eachMessage: async () => undefined });
    const committed = async () =>
      (await admin.fetchOffsets({ groupId: 'g', topics: ['bounded'] }))[0]!.partitions[0]!.offset;
    await vi.waitUntil(async () => (await committed()) === '1000', patiently);
    await consumer.disconnect();

    const fullMb = residentMb();
    await admin.deleteTopics({ topics: ['all'] });
    await vi.waitUntil(() => residentMb() < fullMb - 150, patiently);
    await sendMb('bounded', 1);
  },
);
