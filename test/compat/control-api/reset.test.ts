// Many tests with a reset between them, while the producers and consumers of Java, librdkafka and kafkajs stay connected. Every consumer has
// auto.offset.reset=latest, so it skips records if a reset ever puts it out of range. Most tests leave something behind for the next one.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { Broker, type Cluster, type Snapshot } from '../../../src/index.ts';
import { repositoryPath } from '../../support/processes.ts';
import { prepareJava, preparePython, programArguments, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { kafkajsLibrary, type Library, programLibrary } from './reset-clients.ts';

const [java, python] = await Promise.all([prepareJava(), preparePython()]);
const toolchain = java.kind === 'missing' ? java : python;

const PATIENCE_MS = 120_000;
const PARTITIONS = 3;
const SEEDS = ['seed-a', 'seed-b', 'seed-c'];
const LEFTOVERS = ['nothing', 'unread records', 'open transactions', 'both', 'a fault'] as const;
/** What a producer does in the next test with the transaction that was open at the reset. */
const SEQUELS = ['abort', 'commit', 'continue'] as const;

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('reset under connected clients', toolchain), () => {
  const received = new Map<string, string[]>();
  let libraries: Library[] = [];
  const consumers = () => libraries.flatMap((library) => library.consumers);
  const inAll = (action: (library: Library) => Promise<void>) => Promise.all(libraries.map(action));

  beforeAll(() => {
    const onRecord = (consumer: string, value: string) =>
      received.set(consumer, [...(received.get(consumer) ?? []), value]);
    const script = join(repositoryPath, 'test', 'compat', 'clients', 'python', 'confluent_reset.py');
    libraries = [
      programLibrary('java', ['java', ...programArguments(toolsOf(java), '256m', 'ResetProgram', [])], onRecord),
      programLibrary('librdkafka', [toolsOf(python).python, script], onRecord),
      kafkajsLibrary(onRecord),
    ];
  });
  afterAll(() => inAll((library) => library.stop()));

  describe.each([
    { brokers: 1, rounds: 100 },
    { brokers: 3, rounds: 6 },
  ])('with $brokers brokers', ({ brokers, rounds }) => {
    let kafka: Broker | Cluster;
    let seeded: Snapshot;
    let openTransactions = 0;
    let hasOpenTransaction = false;

    beforeAll(async () => {
      const options = {
        port: 0,
        ephemeral: true,
        topics: [{ name: 'events', partitions: PARTITIONS, replicas: brokers }],
      };
      kafka = brokers === 1 ? await Broker.start(options) : await Broker.start({ ...options, brokers });
      await kafka.produce(
        'events',
        SEEDS.map((value, partition) => ({ value, partition })),
      );
      seeded = await kafka.snapshot();
      await inAll((library) => library.run('connect', kafka.bootstrapServers));
      for (const group of consumers()) await kafka.waitFor({ group, members: 1, timeoutMs: PATIENCE_MS });
      // A consumer that has fetched has a position.
      await stopConsumers();
    });
    afterAll(async () => {
      await inAll((library) => library.run('disconnect'));
      await kafka.stop();
    });

    /** Resolves when no consumer can receive anything before the next reset. */
    async function stopConsumers(): Promise<void> {
      await Promise.all(
        consumers().map((clientId) => kafka.fault({ api: 'Fetch', clientId, hold: true, times: 1000 })),
      );
      const held = async () => (await kafka.faults()).map((fault) => fault.held);
      await vi.waitFor(async () => expect(await held()).toEqual(consumers().map(() => brokers)), {
        timeout: PATIENCE_MS,
        interval: 10,
      });
    }

    const tests = Array.from({ length: rounds }, (_, round) => ({
      round,
      leftover: LEFTOVERS[round % LEFTOVERS.length]!,
    }));
    it.each(tests)(
      'test $round sees exactly its own records, and leaves $leftover behind',
      async ({ round, leftover }) => {
        const isSeeded = round % 7 === 3;
        received.clear();
        await kafka.reset(isSeeded ? seeded : undefined);

        const sequel = hasOpenTransaction ? SEQUELS[openTransactions % SEQUELS.length]! : null;
        hasOpenTransaction = false;
        const expected = isSeeded ? [...SEEDS] : [];
        await inAll(async ({ name, run }) => {
          const own = (label: string) => `${name}-${round}-${label}`;
          for (const label of ['a', 'b']) await run('send', own(label));
          if (sequel === 'abort' || sequel === 'commit') await run(sequel);
          if (sequel !== 'continue') await run('begin');
          for (const label of ['c', 'd']) await run('add', own(label));
          await run('commit');
          expected.push(...['a', 'b', 'c', 'd'].map(own));
        });
        expected.sort();
        const hasAll = (consumer: string) => (received.get(consumer)?.length ?? 0) >= expected.length;
        await vi.waitUntil(() => consumers().every(hasAll), { timeout: PATIENCE_MS, interval: 2 }).catch(() => {});
        const stored = await kafka.records('events', { atLeast: expected.length, timeoutMs: PATIENCE_MS });
        expect(stored.map((record) => record.text()).sort()).toEqual(expected);
        expect(await kafka.events({ kind: ['offset-out-of-range', 'producer-fenced', 'member-left'] })).toEqual([]);

        if (leftover === 'unread records' || leftover === 'both') await stopConsumers();
        if (leftover === 'open transactions' || leftover === 'both') {
          hasOpenTransaction = true;
          openTransactions++;
          await inAll(async ({ name, run }) => {
            await run('begin');
            await run('add', `${name}-${round}-open`);
          });
        }
        if (leftover === 'unread records' || leftover === 'both') {
          await inAll(async ({ name, run }) => {
            for (const label of ['x', 'y', 'z']) await run('send', `${name}-${round}-unread-${label}`);
          });
        }
        if (leftover === 'a fault') await kafka.fault({ api: 'Produce', error: 'INVALID_RECORD', times: 1000 });
        const seen = Object.fromEntries(consumers().map((consumer) => [consumer, received.get(consumer)?.sort()]));
        expect(seen).toEqual(Object.fromEntries(consumers().map((consumer) => [consumer, expected])));
      },
    );
  });
});
