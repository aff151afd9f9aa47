// Runs one library's consumers through one intervention. Each consumer has a topic of its own:
//
//     old records -> the intervention -> every position reaches the end -> later records
//       -> the intervention again, followed at once by more records than any position has passed
//
// The second round catches a consumer that keeps its position in a topic that was created again.

import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { FetchNotes } from '../../../src/apis/evidence/fetch-notes.ts';
import { Broker } from '../../../src/index.ts';
import { startProcess, temporaryFolder } from '../../support/processes.ts';
import { LIBRARIES } from './libraries.ts';

/** From 16 partitions on, a fetch session skips the idle ones. */
const WIDE = 16;
const OLD_COUNT = 3;
const QUIET_MS = 1500;
/** A consumer whose fetches wait for 500 ms repeats each of them three or four times in `QUIET_MS`. */
const REPEATS_MAX = 10;
/**
 * Any deletion of a topic can cause these errors. librdkafka goes on. kafkajs restarts once it has used up its retries,
 * which last for 0.7 s under NODE_ENV=test. Both must still deliver the later records.
 */
const MISSING_TOPIC = /code=UNKNOWN_TOPIC_OR_PART,|^error: KafkaJS\w+: This server does not host this topic-partition/;
const PATIENCE = { timeout: 120_000, interval: 100 };

const INTERVENTIONS = {
  'the reset of a fixture': (kafka) => kafka.reset(undefined, { deleteTopics: true }),
  'a reset to a snapshot': (kafka, { snapshot }) => kafka.reset(snapshot),
  emptyTopic: (kafka, { rows }) => each(rows, ({ topic }) => kafka.emptyTopic(topic)),
  advance: (kafka) => kafka.advance('8d'),
};

const each = (rows, action) => Promise.all(rows.map(action));
const isWritten = (partition) => partition % 2 === 0;
const range = (count) => Array.from({ length: count }, (_, index) => index);

/** A consumer is `running` and has read everything, is running but `behind`, or is started `afterwards`. */
export function rowsOf({ ways, resets }, kinds = ['declared.1', 'created.1', `declared.${WIDE}`, `created.${WIDE}`]) {
  const topics = [ways, resets, ['running', 'behind', 'afterwards'], kinds].reduce((names, parts) =>
    names.flatMap((name) => parts.map((part) => `${name}.${part}`)),
  );
  return topics.map((topic) => {
    const [way, reset, when, kind, count] = topic.split('.');
    return { topic, way, reset, when, kind, partitions: range(Number(count)), values: [], errors: new Set() };
  });
}

const isDeleted = ({ kind }, intervention) => kind === 'created' && intervention === 'the reset of a fixture';

/** A reset deletes the groups that have no members, and retention makes an old position invalid. */
function keepsPosition(row, intervention) {
  if (intervention === 'advance' || isDeleted(row, intervention)) return false;
  return intervention === 'emptyTopic' || row.way === 'assigned';
}

/** Returns a function that starts the consumers of some rows, and fills their `values` and `errors`. */
export function launcher(commandsOf, address) {
  const folder = temporaryFolder('interventions');
  onTestFinished(folder.remove);
  return (rows) => {
    const topics = rows.map(({ topic }) => topic);
    const onStdoutLine = (line) => {
      const [, topic, text] = /^(\S+) (.*)/.exec(line) ?? [];
      const row = rows[topics.indexOf(topic)];
      if (row?.kind === 'created' && MISSING_TOPIC.test(text)) return;
      if (text?.startsWith('error: ')) row?.errors.add(text);
      else row?.values.push(text);
    };
    return commandsOf(address, topics).map(([program, ...args]) => {
      // Java's KIP-848 consumers spin while a heartbeat is unanswered (KAFKA-21031), and would starve the brokers' thread.
      const running = startProcess(program, args, { cwd: folder.path, onStdoutLine, ownSession: program === 'java' });
      onTestFinished(() => running.stop('SIGKILL'));
      void running.exited.then((code) => {
        if (code === null || code > 128) return;
        for (const row of rows) if (args.includes(row.topic)) row.errors.add(`exited: ${running.output().slice(-300)}`);
      });
      return running;
    });
  };
}

/** The odd partitions stay idle, except for the later records. */
function recordsOf({ partitions }, label, count) {
  const written = partitions.filter((partition) => isWritten(partition) || label.startsWith('later'));
  return written.flatMap((partition) =>
    range(count).map((index) => ({
      partition,
      key: `${label}-${partition}-${index}`,
      value: `${label}-${partition}-${index}`,
    })),
  );
}

/** Returns the latest fetch of each partition, which shows the position of any library's consumer. */
function watchFetches() {
  const fetches = new Map();
  const { begin } = FetchNotes.prototype;
  FetchNotes.prototype.begin = function (request, context, partitions) {
    const reads = begin.call(this, request, context, partitions);
    for (const [index, read] of reads.entries()) {
      const { topic, partition, fetchOffset: offset } = partitions[index];
      const last = fetches.get(`${topic}-${partition}`);
      fetches.set(`${topic}-${partition}`, { offset, read, repeats: last?.offset === offset ? last.repeats + 1 : 0 });
    }
    return reads;
  };
  onTestFinished(() => {
    FetchNotes.prototype.begin = begin;
  });
  return fetches;
}

/** Whether the consumer would report an error on Kafka too. Nothing more is expected of it afterwards. */
function mayFail({ failsWithTopic, failsBelowStart }, row, intervention) {
  if (isDeleted(row, intervention) && failsWithTopic?.includes(row.way)) return true;
  if (!failsBelowStart || row.when === 'running') return false;
  // sarama refuses an offset that the application gives it without sending a fetch.
  return intervention === 'advance' || (row.way === 'assigned' && row.when === 'afterwards');
}

export function testTable(cases) {
  test.for(cases)(
    '$library.name carries on after $intervention on $brokers broker(s)',
    async ({ library, intervention, brokers }, { skip }) => {
      const toolchain = await library.prepare();
      if (toolchain.kind === 'missing') skip(`${toolchain.what} is missing`);
      // Nobody was reading such a topic, so it starts at 0 again, and this library waits until it reaches the old position.
      const waits = (row) =>
        library.waitsBeyondEnd &&
        isDeleted(row, intervention) &&
        row.topic.startsWith('assigned') &&
        row.when === 'afterwards';
      const rows = rowsOf(library).filter((row) => !waits(row));
      const problems = await problemsOf({ commandsOf: toolchain.tools, rows, intervention, brokers });
      for (const row of rows) {
        if (row.errors.size > 0 && !mayFail(library, row, intervention))
          problems[row.topic] = [...row.errors].join('; ');
      }
      expect(problems).toEqual({});
    },
  );
}

/** The gate runs the quick cases. Two files have the others, so that they run in parallel. */
export const CASES = LIBRARIES.flatMap((library) =>
  Object.keys(INTERVENTIONS).flatMap((intervention) => {
    const isQuick =
      ['kafkajs', 'librdkafka'].includes(library.name) ||
      (library.name === 'GlobalKTable' && intervention === 'emptyTopic');
    const onCluster = ['kafkajs', 'librdkafka', 'Java'].includes(library.name) ? [{ brokers: 3, isQuick: false }] : [];
    return [{ brokers: 1, isQuick }, ...onCluster].map((each) => ({ library, intervention, ...each }));
  }),
);

/** Returns what went wrong by topic, apart from the errors that consumers have reported. */
async function problemsOf({ commandsOf, rows, intervention, brokers }) {
  const fetches = watchFetches();
  const declared = rows.filter(({ kind }) => kind === 'declared');
  const created = rows.filter(({ kind }) => kind === 'created');
  const topics = declared.map(({ topic, partitions }) => ({ name: topic, partitions: partitions.length }));
  const kafka = await Broker.start({
    port: 0,
    ephemeral: true,
    topics,
    // A running consumer would otherwise race with the test, and create its topic with another number of partitions.
    config: { 'auto.create.topics.enable': false },
    ...(brokers > 1 && { brokers }),
  });
  onTestFinished(() => kafka.stop());
  const start = launcher(commandsOf, kafka.bootstrapServers);

  const problems = {};
  const isWorking = ({ topic, errors }) => errors.size === 0 && !(topic in problems);
  const require = async (problem, chosen, holds) => {
    const failing = async () => {
      const results = await each(chosen, async (row) => (!isWorking(row) || (await holds(row)) ? [] : row));
      return results.flat();
    };
    await vi.waitUntil(async () => (await failing()).length === 0, PATIENCE).catch(() => {});
    for (const { topic } of await failing()) problems[topic] = problem;
  };
  const isAtEnd = async (row) => {
    const { partitions } = await kafka.topic(row.topic);
    return row.partitions.every(
      (index) => fetches.get(`${row.topic}-${index}`)?.offset === partitions[index].endOffset,
    );
  };
  const write = (chosen, label, count) => each(chosen, (row) => kafka.produce(row.topic, recordsOf(row, label, count)));
  const receive = (chosen, label, count) =>
    require(`missed ${label} records`, chosen, (row) =>
      recordsOf(row, label, count).every(({ value }) => row.values.includes(value)));
  const create = () =>
    each(created, ({ topic, partitions }) => kafka.createTopic(topic, { partitions: partitions.length }));

  await write(declared, 'saved', 1);
  const snapshot = await kafka.snapshot();
  await create();
  const intervene = async () => {
    await INTERVENTIONS[intervention](kafka, { rows, snapshot });
    if (intervention === 'the reset of a fixture') await create();
  };

  const afterwards = rows.filter(({ when }) => when === 'afterwards');
  const running = rows.filter(({ when }) => when !== 'afterwards');
  const tables = afterwards.filter(({ way }) => way === 'global');
  start(running);
  const firstRuns = tables.length > 0 ? start(tables) : [];
  await require('did not start', [...running, ...tables], isAtEnd);
  await write(rows, 'old', OLD_COUNT);
  await receive([...running, ...tables], 'old', OLD_COUNT);
  await each(firstRuns, (run) => run.stop());
  for (const { errors } of tables) errors.clear();
  const stopped = afterwards.filter(({ way }) => way === 'group' || way === 'kip848');
  await each(stopped, ({ topic, partitions }) =>
    each(partitions.filter(isWritten), (partition) => kafka.seek(topic, { topic, partition, to: { offset: 2 } })),
  );

  // A fault holds only the next fetch, so a record ends the one that is waiting.
  const behind = rows.filter(({ when }) => when === 'behind');
  await each(['behind', 'behind-global-consumer'], (clientId) =>
    kafka.fault({ api: 'Fetch', clientId, hold: true, times: 'always' }),
  );
  await write(behind, 'wake', 1);
  await require('was not held', behind, ({ topic, partitions }) =>
    partitions.every((partition) => !fetches.get(`${topic}-${partition}`).read.isWaiting));
  await write([...behind, ...afterwards], 'unread', 2);
  await intervene();
  await kafka.clearFaults();
  fetches.clear();
  const wide = afterwards.filter(({ partitions }) => partitions.length === WIDE);
  await each(wide, ({ topic }) => kafka.produce(topic, [{ partition: 2, key: 'early', value: 'early' }]));
  start(afterwards);
  const resuming = wide.filter((row) => row.reset === 'earliest' || keepsPosition(row, intervention));
  await require('missed the record before its start', resuming, ({ values }) => values.includes('early'));

  await require('did not reach the end', rows, isAtEnd);
  for (const fetch of fetches.values()) fetch.repeats = 0;
  const quietFromMs = performance.now();
  await sleep(QUIET_MS);
  const repeatsMax = (REPEATS_MAX * (performance.now() - quietFromMs)) / QUIET_MS;
  for (const { topic } of rows)
    if (fetches.get(`${topic}-0`)?.repeats > repeatsMax) problems[topic] ??= 'fetched in a busy loop';
  await write(rows, 'later', 1);
  await receive(rows, 'later', 1);

  await require('did not fetch again', rows, isAtEnd);
  await intervene();
  await write(rows, 'later2', 12);
  await receive(rows, 'later2', 12);
  await write(rows, 'last', 1);
  await receive(rows, 'last', 1);

  // A redirection is silent, but retention must look to consumers as it does on Kafka.
  const refusals = (await kafka.events({ kind: 'offset-out-of-range' })).filter(
    ({ error, details }) => error && details.offset < details.logStartOffset,
  );
  if (intervention !== 'the reset of a fixture') expect(refusals.length > 0).toBe(intervention === 'advance');
  for (const row of rows) {
    const { topic, values } = row;
    const later = values.filter((value) => value.startsWith('later'));
    if (values.some((value) => value.startsWith('unread'))) problems[topic] ??= 'got deleted records';
    // A member that rejoins after one broker's error for a deleted topic has not committed what another has delivered.
    const mayRepeat = brokers > 1 && row.way === 'group' && isDeleted(row, intervention);
    if (new Set(later).size < later.length && !mayRepeat) problems[topic] ??= 'got records twice';
  }
  return problems;
}
