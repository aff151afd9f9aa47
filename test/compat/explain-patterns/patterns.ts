// What each recorded application does, and what `ottla explain` must say about it. A script waits for its programs' progress,
// so that a busy machine only makes it longer. A sleep is part of the pattern, and outlasts the thresholds of the causes.
import { setTimeout as sleep } from 'node:timers/promises';
import { groupFindings } from '../../../src/toolkit/control-api/explain/group-findings.ts';
import type { FindingCause } from '../../../src/toolkit/public/explain.ts';
import { LIBRARIES, variantsOf } from '../check-libraries/variants.ts';
import type { Program, Stage } from './stage.ts';

export interface Pattern {
  readonly name: string;
  readonly programs: readonly Program[];
  /** The partitions of "orders". The default is 1. */
  readonly partitions?: number;
  /** The last sample of a troubled pattern has this finding. A healthy pattern has none. */
  readonly trouble?: { readonly cause: FindingCause; readonly problem?: true; readonly says?: RegExp };
  /** Some sample of a healthy pattern has a note with this cause. */
  readonly note?: FindingCause;
  /** Some sample has a finding with this text. */
  readonly says?: RegExp;
  /** The client finishes and records are left, so the last sample has `no-members` as a note with this remedy. */
  readonly finishes?: RegExp;
  /** Only these patterns may be offered a command that skips a record. */
  readonly maySkip?: true;
  play(stage: Stage): Promise<void>;
}

const BOTH: readonly Program[] = ['kafkajs', 'confluent-kafka'];
const orders = (count: number, fields = {}): object[] => Array.from({ length: count }, () => fields);

/** One instance works through the orders. */
const drains =
  (form: string, backlog: readonly object[]) =>
  async ({ produce, start, drained }: Stage) => {
    await produce(backlog);
    start(form);
    await drained();
  };

/** One instance gets an order every second. */
const follows =
  (form: string, seconds: number) =>
  async ({ start, joined, trickle, drained }: Stage) => {
    start(form);
    await joined(1);
    await trickle(() => sleep(seconds * 1000));
    await drained();
  };

const readsTransactions =
  (producer: string) =>
  async ({ start, joined, drained }: Stage) => {
    start('plain');
    await joined(1);
    await start(producer).succeeded();
    await drained();
  };

const scales =
  (form: string) =>
  async ({ start, joined, trickle, drained }: Stage) => {
    await trickle(async () => {
      await start(form).handled(1);
      const added = [start(form), start(form)];
      await joined(3);
      for (const [index, instance] of added.entries()) {
        await sleep(3000);
        await instance.stop();
        await joined(2 - index);
      }
    });
    await drained();
  };

const HEALTHY: readonly Pattern[] = [
  { name: 'steady traffic', programs: [...BOTH, 'sarama'], partitions: 3, play: follows('plain', 14) },
  { name: 'a commit every 20 seconds', programs: BOTH, play: follows('rare-commits', 15) },
  { name: 'fetches that wait for 100 kB', programs: BOTH, play: follows('large-fetches', 10) },
  {
    name: 'a burst after an idle time',
    programs: BOTH,
    async play(stage) {
      await drains('plain', orders(3))(stage);
      await sleep(13_000);
      await stage.produce(orders(50, { workMs: 100 }));
      await stage.drained();
    },
  },
  {
    name: 'a consumer that starts before its producer',
    programs: BOTH,
    async play({ start, joined, produce, drained }) {
      start('plain');
      await joined(1);
      await sleep(13_000);
      await produce(orders(3));
      await drained();
    },
  },
  {
    name: 'a live view that starts at the end',
    programs: BOTH,
    async play({ produce, start, trickle, drained }) {
      await produce(orders(5));
      await trickle(() => start('tail').handled(8));
      await drained();
    },
  },
  { name: 'a long backlog', programs: BOTH, partitions: 3, play: drains('plain', orders(90, { workMs: 200 })) },
  { name: 'a handler that takes 13 seconds', programs: BOTH, play: drains('plain', [{}, { workMs: 13_000 }, {}]) },
  {
    name: 'a delay topic',
    programs: BOTH,
    note: 'stuck-at-record',
    async play(stage) {
      await drains('delay', orders(1))(stage);
      await stage.produce(orders(2, { delayMs: 20_000 }));
      await stage.drained();
    },
  },
  {
    name: 'a retry topic',
    programs: BOTH,
    async play({ produce, start, drained }) {
      await produce([{}, { isBad: true }, {}]);
      await start('retry-topic').handled(3);
      await drained();
    },
  },
  { name: 'a dead-letter topic', programs: BOTH, play: drains('dead-letters', [{}, { isBad: true }, {}]) },
  { name: 'an error that passes', programs: BOTH, play: drains('transient-error', [{}, { failsOnce: true }, {}]) },
  { name: 'backpressure', programs: BOTH, partitions: 3, play: drains('backpressure', orders(18, { workMs: 600 })) },
  { name: 'a circuit breaker', programs: BOTH, play: drains('circuit-breaker', [{}, { opensBreaker: true }, {}, {}]) },
  {
    name: 'a transaction of 25 seconds',
    programs: BOTH,
    note: 'open-transaction',
    play: readsTransactions('checkpointing-producer'),
  },
  { name: 'aborted transactions', programs: BOTH, play: readsTransactions('aborting-producer') },
  { name: 'offsets in a long transaction', programs: BOTH, play: drains('exactly-once', orders(5, { workMs: 3000 })) },
  {
    name: 'a static member that restarts',
    programs: ['confluent-kafka', 'sarama'],
    async play({ start, trickle, drained }) {
      await trickle(async () => {
        const first = start('static');
        await first.handled(3);
        await first.stop();
        await sleep(16_000);
        await start('static').handled(1);
      });
      await drained();
    },
  },
  {
    name: 'hot reload',
    programs: [...BOTH, 'sarama'],
    async play(stage) {
      const { produce, start, joined, drained } = stage;
      await produce(orders(3));
      for (let run = 0; run < 4; run++) {
        const instance = start('plain');
        await joined(1);
        await (run === 0 ? drained() : sleep(1000));
        await instance.stop();
      }
      await drains('plain', orders(3))(stage);
    },
  },
  {
    name: 'hot reload that kills the process',
    programs: BOTH,
    async play(stage) {
      await stage.produce(orders(3));
      const first = stage.start('plain');
      await stage.drained();
      // A busy machine can take so long to load a program that the group really is stalled.
      const second = stage.start('preloaded');
      await second.printed(/loaded/);
      await first.stop('SIGKILL');
      await stage.produce(orders(3));
      await sleep(1000);
      second.signal('SIGUSR2');
      await stage.drained();
    },
  },
  { name: 'scaling up and down', programs: [...BOTH, 'sarama'], partitions: 3, play: scales('plain') },
  { name: 'scaling with KIP-848', programs: ['confluent-kafka'], partitions: 3, play: scales('incremental') },
  {
    name: 'a standby instance',
    programs: BOTH,
    note: 'idle-members',
    async play({ start, joined, trickle, drained }) {
      start('plain');
      start('plain');
      await joined(2);
      await trickle(() => sleep(12_000));
      await drained();
    },
  },
  {
    name: 'a batch job',
    programs: BOTH,
    async play({ produce, start }) {
      for (let run = 0; run < 4; run++) {
        await produce(orders(5));
        await sleep(2000);
        await start('batch-job').succeeded();
      }
    },
  },
  {
    name: 'a cache that is rebuilt at each start',
    programs: BOTH,
    async play({ produce, start }) {
      await produce(orders(5));
      for (let run = 0; run < 4; run++) {
        const instance = start('never-commits');
        await instance.handled(5);
        await sleep(1000);
        await instance.stop();
      }
    },
  },
  {
    name: 'a replay on request',
    programs: BOTH,
    async play({ produce, start, drained }) {
      await produce(orders(5, { workMs: 200 }));
      const instance = start('rewind');
      await drained();
      for (let replay = 1; replay <= 3; replay++) {
        instance.signal('SIGUSR2');
        await instance.handled(5 + 5 * replay);
      }
      await drained();
    },
  },
];

/** More orders arrive once the broker has seen the client go. */
async function leavesBacklog({ groupHas, produce }: Stage): Promise<void> {
  await groupHas(
    ({ members, partitions }) =>
      members.length === 0 && partitions.every(({ reads }) => reads.every(({ fate }) => fate.closedBy !== null)),
  );
  await produce(orders(5));
}

const job = (form: string, runs: number, ordersPerRun = 5): Pick<Pattern, 'finishes' | 'play'> => ({
  finishes: /scheduled job/,
  async play(stage) {
    for (let run = 0; run < runs; run++) {
      await stage.produce(orders(ordersPerRun));
      await stage.start(form).succeeded();
    }
    await leavesBacklog(stage);
  },
});

const consoleRun = (name: string, flags: string, signal?: NodeJS.Signals): Pattern => ({
  name,
  programs: ['console consumer'],
  finishes: /Run the tool again/,
  async play(stage) {
    await stage.produce(orders(5));
    const tool = stage.start(flags);
    await tool.printed(/"id":0/);
    await (signal ? tool.stop(signal) : tool.succeeded());
    await leavesBacklog(stage);
  },
});

const FINISHED: readonly Pattern[] = [
  { name: 'a job that subscribes', programs: ['kafkajs', 'java'], ...job('batch-job', 2) },
  { name: 'a job with many quick runs', programs: ['confluent-kafka'], ...job('batch-job', 13) },
  { name: 'a job with KIP-848', programs: ['confluent-kafka', 'java'], ...job('incremental-job', 2) },
  { name: 'a job that assigns its partitions', programs: ['confluent-kafka', 'java'], ...job('assigning-job', 2) },
  {
    name: 'a job that does not reach every partition',
    programs: ['confluent-kafka', 'java'],
    partitions: 6,
    ...job('bounded-job', 4, 180),
  },
  consoleRun('a tool that reads one record', '--from-beginning --max-messages 1'),
  consoleRun('a tool that is interrupted', '--from-beginning --command-property group.protocol=consumer', 'SIGINT'),
];

/** A slow handler looks the same, so these count as healthy. Each ends by following the remedy. */
const UNPOLLED = ['plain', 'cooperative', 'incremental'].map((form): Pattern => {
  const says = /waits for client "forgotten" [^,]*, which sends heartbeats/;
  return {
    name: `a member that is no longer polled, in the form "${form}"`,
    programs: ['confluent-kafka'],
    partitions: 2,
    says,
    async play({ produce, start, groupHas }) {
      await produce(orders(4));
      const first = start(`forgotten-${form}`);
      await first.handled(1);
      const second = start(form);
      await groupHas((sample) => groupFindings(sample).some(({ message }) => says.test(message)));
      await first.stop();
      await second.handled(3);
    },
  };
});

const SAFE_SERVICES = LIBRARIES.flatMap(variantsOf)
  .filter(({ losesOn }) => losesOn === null)
  .map(
    ({ library, form }): Pattern => ({
      name: `the safe service "${form}"`,
      programs: [`${library} service`],
      async play({ produce, start, joined, trickle, drained }) {
        await produce(orders(5));
        start(form);
        await joined(1);
        await trickle(() => sleep(8000));
        await drained();
      },
    }),
  );

/** A supervisor starts the program again whenever it exits. */
const crashes =
  (form: string, backlog: readonly object[], runs: number) =>
  async ({ produce, start }: Stage) => {
    await produce(backlog);
    for (let run = 0; run < runs; run++) await start(form).exited;
  };

const lacksCodec = (codec: string, program: Program, form: string): Pattern => ({
  name: `a batch in ${codec}`,
  programs: [program],
  trouble: { cause: 'stuck-at-record', says: new RegExp(codec, 'i') },
  async play({ start }) {
    await start(`${codec}-producer`, 'confluent-kafka').succeeded();
    for (let run = 0; run < 3; run++) {
      const instance = start(form);
      await instance.printed(/not implemented|UnsupportedCodecError/);
      await sleep(1000);
      await instance.stop();
    }
  },
});

const TROUBLED: readonly Pattern[] = [
  {
    name: 'a commit without the added 1',
    programs: BOTH,
    trouble: { cause: 'not-committing', says: /\b(1|one)\b/ },
    async play({ produce, start }) {
      await produce(orders(3));
      for (let run = 0; run < 4; run++) {
        const instance = start('own-offset');
        await instance.handled(run === 0 ? 3 : 1);
        await sleep(1500);
        await instance.stop();
      }
    },
  },
  {
    name: 'a handler that overruns the poll interval',
    programs: ['kafka-python'],
    trouble: { cause: 'slow-handler', problem: true },
    play: crashes('slow', orders(2, { workMs: 10_000 }), 3),
  },
  ...['snappy', 'lz4'].flatMap((codec) => [
    lacksCodec(codec, 'kafkajs', 'plain'),
    lacksCodec(codec, 'aiokafka service', 'safe'),
  ]),
  {
    name: 'kills within the commit interval',
    programs: ['confluent-kafka'],
    trouble: { cause: 'not-committing', says: /repeat|again/ },
    async play({ start, trickle }) {
      await trickle(async () => {
        for (let run = 0; run < 3; run++) {
          const instance = start('short-session');
          await instance.handled(1);
          await sleep(500);
          if (run < 2) await instance.stop('SIGKILL');
        }
      });
    },
  },
  {
    name: 'a restart at the newest offset',
    programs: ['sarama'],
    trouble: { cause: 'started-at-latest' },
    async play({ start, trickle, produce, joined }) {
      const first = start('marks-nothing');
      await joined(1);
      await trickle(() => first.handled(3));
      await first.stop();
      await produce(orders(3));
      start('marks-nothing');
      await joined(1);
      await sleep(5000);
    },
  },
  {
    name: 'a crash loop at a record',
    programs: BOTH,
    trouble: { cause: 'stuck-at-record', problem: true, says: /offset 1 / },
    maySkip: true,
    play: crashes('crash', [{}, { isBad: true }, {}], 5),
  },
  {
    name: 'an error retry',
    programs: ['kafkajs'],
    trouble: { cause: 'stuck-at-record', problem: true, says: /offset 1 / },
    maySkip: true,
    async play({ produce, start }) {
      await produce([{}, { isBad: true }, {}]);
      await start('retrying').printed(/Restarting the consumer/);
      await sleep(15_000);
    },
  },
  {
    name: 'an error retry',
    programs: ['spring service'],
    trouble: { cause: 'stuck-at-record', says: /offset 1 / },
    maySkip: true,
    async play({ produce, start }) {
      // The copy of this order is too large for "paid", so the listener throws.
      await produce([{}, { note: 'x'.repeat(20_000) }, {}]);
      await start('safe').printed(/RecordTooLargeException/);
      await sleep(20_000);
    },
  },
];

export const RUNS = [...HEALTHY, ...FINISHED, ...UNPOLLED, ...SAFE_SERVICES, ...TROUBLED].flatMap((pattern) =>
  pattern.programs.map((program) => ({ title: `${pattern.name} (${program})`, pattern, program })),
);
