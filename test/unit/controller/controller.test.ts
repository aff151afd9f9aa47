import { describe, expect, test } from 'vitest';
import type { Clock, Timer } from '../../../src/base/clock.ts';
import { type Logger, silentLogger } from '../../../src/base/logger.ts';
import { Controller } from '../../../src/controller/controller.ts';
import type { AppendedMetadata, MetadataLog, PreparedMetadata } from '../../../src/controller/metadata-log.ts';
import { decodeMetadataRecord } from '../../../src/wire/record-framing.ts';
import { budgetOf } from '../../support/budgets.ts';
import { seededRandom, VirtualTime } from '../../support/disks/logs.ts';
import { HurriedTime } from '../../support/hurried-time.ts';
import {
  bootstrapRecords,
  CLUSTER_ID,
  controllerSettings,
  DIRECTORY_ID,
  permissiveRules,
  registration,
} from './fixture.ts';

class FakeLog implements MetadataLog {
  endOffset = 0;
  failure: Error | null = null;
  readonly appended: (readonly Buffer[])[] = [];
  /** Called at each step of building a batch. */
  onStep: () => void = () => {};
  readonly kraft = { level: 1, configuredVoters: [], isMember: () => true, problem: () => null, raise: () => {} };

  *prepare(records: readonly Buffer[]): Generator<void, PreparedMetadata, void> {
    for (let i = 500; i < records.length; i += 500) {
      this.onStep();
      yield;
    }
    return { records, appendTimestampMs: 0, batch: Buffer.alloc(0) };
  }

  append({ records }: PreparedMetadata): AppendedMetadata {
    if (this.failure !== null) throw this.failure;
    const baseOffset = this.endOffset;
    this.endOffset += records.length;
    this.appended.push(records);
    return { baseOffset, lastOffset: this.endOffset - 1, committed: Promise.resolve() };
  }
}

const topic = { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };

async function activeController(time: Clock & Timer = new VirtualTime(), logger: Logger = silentLogger) {
  const log = new FakeLog();
  const controller = new Controller({
    nodeId: 1,
    clusterId: CLUSTER_ID,
    log,
    clock: time,
    timeBudget: budgetOf(time, (action) => time.schedule(0, action)),
    random: seededRandom(),
    brokerSessionTimeoutMs: 9000,
    isBrokerConnected: () => false,
    logger,
    policies: {},
    rules: permissiveRules,
    settings: () => controllerSettings,
    bootstrapRecords: bootstrapRecords(),
  });
  const activated = controller.activate(1);
  controller.published(log.endOffset - 1);
  await activated;
  const registered = controller.registerBroker(registration(), { replaces: true });
  const unfenced = controller.unfenceBroker({ brokerId: 1, brokerEpoch: 9, cordonedLogDirs: [] });
  controller.published(log.endOffset - 1);
  expect(await registered).toEqual({ brokerEpoch: 9 });
  expect(await unfenced).toMatchObject({ error: 'NONE' });
  return { controller, log };
}

test('a dead broker is fenced before its session expires and may register again, but a report with a stale epoch is ignored', async () => {
  const { controller, log } = await activeController();
  const isFenced = () => controller.machine.brokers.broker(1)!.fenced;
  await controller.brokerIsDown({ brokerId: 1, brokerEpoch: 8 });
  expect(isFenced()).toBe(false);
  expect(await controller.registerBroker(registration({ incarnationId: DIRECTORY_ID }), { replaces: false })).toEqual(
    expect.objectContaining({ error: 'DUPLICATE_BROKER_REGISTRATION' }),
  );
  const down = controller.brokerIsDown({ brokerId: 1, brokerEpoch: 9 });
  expect(isFenced()).toBe(true);
  controller.published(log.endOffset - 1);
  await down;
  const brokerEpoch = log.endOffset;
  const again = controller.registerBroker(registration({ incarnationId: DIRECTORY_ID }), { replaces: false });
  controller.published(log.endOffset - 1);
  expect(await again).toEqual({ brokerEpoch });
  const { length } = log.appended;
  await controller.brokerIsDown({ brokerId: 1, brokerEpoch });
  // The new incarnation is still fenced, so no record is written.
  expect(log.appended).toHaveLength(length);
});

test('a command waits for the image, and sees the uncommitted changes of earlier commands', async () => {
  const { controller, log } = await activeController();
  let answered = 0;
  const first = controller.createTopics({ topics: [topic], validateOnly: false }).then((results) => {
    answered++;
    return results;
  });
  const second = controller.createTopics({ topics: [topic], validateOnly: false }).then((results) => {
    answered++;
    return results;
  });
  await Promise.resolve();
  expect(answered).toBe(0);
  controller.published(log.endOffset - 1);
  expect((await first)[0]).toMatchObject({ errorCode: 0 });
  expect((await second)[0]).toMatchObject({ errorCode: 36 });
});

test('an append that the log refuses leaves no trace', async () => {
  const { controller, log } = await activeController();
  log.failure = new Error('no');
  await expect(controller.createTopics({ topics: [topic], validateOnly: false })).rejects.toThrow('no');
  expect(controller.machine.topics.topicCount).toBe(0);
  log.failure = null;
  const created = controller.createTopics({ topics: [topic], validateOnly: false });
  controller.published(log.endOffset - 1);
  expect((await created)[0]).toMatchObject({ errorCode: 0 });
});

test('losing leadership reverts uncommitted changes and fails their commands', async () => {
  const { controller, log } = await activeController();
  const committedEndOffset = log.endOffset;
  const created = controller.createTopics({ topics: [topic], validateOnly: false });
  controller.deactivate(committedEndOffset);
  await expect(created).rejects.toMatchObject({ error: 'NOT_CONTROLLER' });
  expect(controller.machine.topics.topicCount).toBe(0);
  await expect(controller.createTopics({ topics: [topic], validateOnly: false })).rejects.toMatchObject({
    error: 'NOT_CONTROLLER',
  });
});

test('a new incarnation can register at once after an approved shutdown, but not during a live session', async () => {
  const { controller, log } = await activeController();
  const settled = async <T>(answer: Promise<T>): Promise<T> => {
    controller.published(log.endOffset - 1);
    return answer;
  };
  const run = (incarnationId: string) =>
    settled(controller.registerBroker(registration({ incarnationId }), { replaces: false }));
  expect(await run('again-qdNvkTxeNhbDxUXQ')).toMatchObject({ error: 'DUPLICATE_BROKER_REGISTRATION' });
  const heartbeat = { brokerId: 1, brokerEpoch: 9, wantFence: false, wantShutDown: true };
  const reply = controller.brokerHeartbeat({
    ...heartbeat,
    currentMetadataOffset: log.endOffset,
    offlineLogDirs: [],
    cordonedLogDirs: null,
  });
  expect(await settled(reply)).toMatchObject({ shouldShutDown: true, isFenced: true });
  expect(await run('again-qdNvkTxeNhbDxUXQ')).toEqual({ brokerEpoch: log.endOffset - 1 });
});

test('registration does not wait for the session of a previous incarnation that cannot be alive', async () => {
  const { controller, log } = await activeController();
  const register = async (change: Parameters<typeof registration>[0]) => {
    const answer = controller.registerBroker(registration(change), { replaces: false });
    controller.published(log.endOffset - 1);
    return answer;
  };
  const isDuplicate = expect.objectContaining({ error: 'DUPLICATE_BROKER_REGISTRATION' });
  expect(await register({ incarnationId: 'again-qdNvkTxeNhbDxUXQ', previousBrokerEpoch: 8 })).toEqual(isDuplicate);
  // The broker stopped cleanly, but no controller was left to notify.
  const brokerEpoch = log.endOffset;
  expect(await register({ incarnationId: 'again-qdNvkTxeNhbDxUXQ', previousBrokerEpoch: 9 })).toEqual({ brokerEpoch });
  const unfenced = controller.unfenceBroker({ brokerId: 1, brokerEpoch, cordonedLogDirs: [] });
  controller.published(log.endOffset - 1);
  await unfenced;
  expect(await register({ incarnationId: 'third-qdNvkTxeNhbDxUXQ' })).toEqual(isDuplicate);
  // A new controller has had no heartbeat from the broker. Each incarnation locks its directories, so the same directories prove that the
  // old one is dead.
  controller.restartSessions();
  const elsewhere = { incarnationId: 'third-qdNvkTxeNhbDxUXQ', logDirs: ['NF1rp7FnSuiNsb-8Sfrd3A'] };
  expect(await register(elsewhere)).toEqual(isDuplicate);
  const killedEpoch = log.endOffset;
  expect(await register({ incarnationId: 'third-qdNvkTxeNhbDxUXQ' })).toEqual({ brokerEpoch: killedEpoch });
});

test('a session does not expire while a heartbeat is in flight, and restarts with the response', async () => {
  const time = new VirtualTime();
  const { controller, log } = await activeController(time);
  const isFencedAfter = (ms: number) => {
    time.advance(ms);
    void controller.fenceStaleBroker();
    return controller.machine.brokers.broker(1)!.fenced;
  };
  // A large change takes long to publish.
  const created = controller.createTopics({ topics: [topic], validateOnly: false });
  const heartbeat = controller.brokerHeartbeat({
    brokerId: 1,
    brokerEpoch: 9,
    currentMetadataOffset: 9,
    wantFence: false,
    wantShutDown: false,
    offlineLogDirs: [],
    cordonedLogDirs: null,
  });
  await new Promise((resolve) => setImmediate(resolve));
  expect(isFencedAfter(20_000)).toBe(false);
  controller.published(log.endOffset - 1);
  await created;
  expect(await heartbeat).toMatchObject({ isFenced: false });
  expect(isFencedAfter(9000)).toBe(false);
  expect(isFencedAfter(1)).toBe(true);
});

test('a NoOpRecord is appended like any other record', async () => {
  const { controller, log } = await activeController();
  const { endOffset } = log;
  const written = controller.writeNoOp();
  controller.published(log.endOffset - 1);
  expect(await written).toBe(false);
  expect(log.endOffset).toBe(endOffset + 1);
  expect(log.appended.at(-1)!.map((bytes) => decodeMetadataRecord(bytes).type)).toEqual(['NoOpRecord']);
});

describe('a command that makes many records', () => {
  const PARTITIONS = 40;
  const many = { ...topic, name: 'many', numPartitions: PARTITIONS };

  /** The broker's session outlasts the fast clock, and appended records are published at once. */
  async function hurriedController(logger?: Logger) {
    const time = new HurriedTime(5);
    const { controller, log } = await activeController(time, logger);
    let timeBudget = 0;
    const watch = (onTurn: (turn: number) => void): void => {
      time.onTurn = () => onTurn(++timeBudget);
    };
    const settled = async <T>(answer: Promise<T>): Promise<T> => {
      let done = false;
      const settle = (): void => {
        done = true;
      };
      answer.then(settle, settle);
      while (!done) {
        await new Promise((resolve) => setImmediate(resolve));
        controller.published(log.endOffset - 1);
      }
      return answer;
    };
    log.appended.length = 0;
    return { controller, log, watch, settled };
  }

  test('is time-sliced and appended atomically, with no other command interleaved', async () => {
    const { controller, log, watch, settled } = await hurriedController();
    const before = log.endOffset;
    const seen: unknown[] = [];
    let timeBudget = 0;
    watch(() => {
      timeBudget++;
      if (log.endOffset === before) seen.push(controller.machine.topics.topicCount);
    });
    const first = controller.createTopics({ topics: [many], validateOnly: false });
    const second = controller.createTopics({ topics: [{ ...many, numPartitions: 1 }], validateOnly: false });
    expect((await settled(first))[0]).toMatchObject({ errorCode: 0, numPartitions: PARTITIONS });
    expect((await settled(second))[0]).toMatchObject({ errorCode: 36 });
    expect(timeBudget).toBeGreaterThan(4);
    expect(new Set(seen)).toEqual(new Set([0]));
    expect(log.appended.map(({ length }) => length)).toEqual([PARTITIONS + 1]);
  });

  test('does not make a dead broker look timed out while its partitions move', async () => {
    const warnings: string[] = [];
    const { controller, settled } = await hurriedController({
      ...silentLogger,
      warn: (message) => void warnings.push(message),
    });
    const broker = { brokerId: 1, brokerEpoch: 9 };
    const created = controller.createTopics({ topics: [many], validateOnly: false });
    const checks = [controller.brokerIsDown(broker), controller.fenceStaleBroker(), controller.brokerIsDown(broker)];
    await settled(Promise.all([created, ...checks]));
    expect(controller.machine.brokers.broker(1)!.fenced).toBe(true);
    expect(warnings).toEqual(['fencing a broker whose process has exited']);
  });

  test('fails entirely, along with the queued commands, if leadership is lost between two time slices', async () => {
    const { controller, log, watch, settled } = await hurriedController();
    const before = log.endOffset;
    watch((turn) => {
      if (turn === 2) controller.deactivate(before);
    });
    const created = controller.createTopics({ topics: [many], validateOnly: false });
    const behind = controller.createTopics({ topics: [topic], validateOnly: false });
    const refused = { error: 'NOT_CONTROLLER' };
    await Promise.all([expect(created).rejects.toMatchObject(refused), expect(behind).rejects.toMatchObject(refused)]);
    expect(log.endOffset).toBe(before);
    const activated = controller.activate(2);
    await settled(activated);
    expect((await settled(controller.createTopics({ topics: [many], validateOnly: false })))[0]).toMatchObject({
      errorCode: 0,
    });
  });

  test('is abandoned if this controller becomes active again in a later epoch', async () => {
    const { controller, log, watch, settled } = await hurriedController();
    const before = log.endOffset;
    watch((turn) => {
      if (turn !== 2) return;
      controller.deactivate(before);
      void controller.activate(3);
    });
    const created = controller.createTopics({ topics: [many], validateOnly: false });
    await expect(settled(created)).rejects.toMatchObject({ error: 'NOT_CONTROLLER' });
    expect(controller.machine.topics.topicCount).toBe(0);
  });

  test('builds its batch over several event-loop iterations, and then appends it atomically', async () => {
    const { controller, log, watch, settled } = await hurriedController();
    const before = log.endOffset;
    let turn = 0;
    const steps: number[] = [];
    watch((now) => {
      turn = now;
    });
    log.onStep = () => {
      expect(log.endOffset).toBe(before);
      expect(controller.machine.topics.topicCount).toBe(0);
      steps.push(turn);
    };
    const first = controller.createTopics({ topics: [{ ...many, numPartitions: 4000 }], validateOnly: false });
    const second = controller.createTopics({ topics: [topic], validateOnly: false });
    expect((await settled(first))[0]).toMatchObject({ errorCode: 0 });
    expect((await settled(second))[0]).toMatchObject({ errorCode: 0 });
    expect(steps.length).toBe(8);
    expect(new Set(steps).size).toBeGreaterThanOrEqual(4);
    expect(log.appended.map(({ length }) => length)).toEqual([4001, 2]);
  });

  test('is not appended if leadership is lost while its batch is being built', async () => {
    const { controller, log, settled } = await hurriedController();
    const before = log.endOffset;
    let steps = 0;
    log.onStep = () => {
      if (++steps === 3) controller.deactivate(before);
    };
    const created = controller.createTopics({ topics: [{ ...many, numPartitions: 4000 }], validateOnly: false });
    await expect(settled(created)).rejects.toMatchObject({ error: 'NOT_CONTROLLER' });
    expect(steps).toBe(3);
    expect(log.endOffset).toBe(before);
  });

  test('yields between its batches, with no other command interleaved', async () => {
    const { controller, log, watch, settled } = await hurriedController();
    for (const name of ['a', 'b']) {
      const created = controller.createTopics({
        topics: [{ ...many, name, numPartitions: 6000 }],
        validateOnly: false,
      });
      expect((await settled(created))[0]).toMatchObject({ errorCode: 0 });
    }
    log.appended.length = 0;
    const appendedBefore: number[] = [];
    watch(() => appendedBefore.push(log.appended.length));
    const fenced = controller.fenceBroker({ brokerId: 1, brokerEpoch: 9 });
    const behind = controller.createTopics({ topics: [topic], validateOnly: false });
    expect(await settled(fenced)).toMatchObject({ error: 'NONE' });
    await settled(behind).catch(() => {});
    expect(log.appended.slice(0, 2).map(({ length }) => length)).toEqual([10_000, 2001]);
    expect(appendedBefore).toContain(1);
  });

  test('does not keep a broker that registers after it from getting its registration offset as its epoch', async () => {
    const { controller, log, settled } = await hurriedController();
    const first = controller.createTopics({ topics: [many], validateOnly: false });
    const directory = `${registration().logDirs[0]!.slice(0, -2)}2A`;
    const second = controller.registerBroker(registration({ brokerId: 2, logDirs: [directory] }), { replaces: false });
    await settled(first);
    expect(await settled(second)).toEqual({ brokerEpoch: log.endOffset - 1 });
  });

  test('does not block the queued commands when it fails', async () => {
    const { controller, log, settled } = await hurriedController();
    // The partition count is at the limit, so the topic records make the batch too large.
    const tooMany = ['a', 'b'].map((name) => ({ ...many, name, numPartitions: 5000 }));
    const refused = controller.createTopics({ topics: tooMany, validateOnly: false });
    const behind = controller.createTopics({ topics: [topic], validateOnly: false });
    await expect(settled(refused)).rejects.toMatchObject({ error: 'POLICY_VIOLATION' });
    expect((await settled(behind))[0]).toMatchObject({ errorCode: 0 });
    expect(log.appended.map(({ length }) => length)).toEqual([2]);
  });

  test('is also time-sliced when a standby replays it', async () => {
    const time = new HurriedTime(5);
    const { controller, log } = await activeController(time);
    controller.deactivate(log.endOffset);
    const { machine } = controller;
    const { records } = machine.handle<'createTopics'>({
      kind: 'createTopics',
      topics: [many],
      validateOnly: false,
      randomValues: { topicIds: ['KCr-Tq-pSDeiAlpDBYHmQw'], placementStart: 0 },
      mutationQuota: { take: () => true },
    });
    let timeBudget = 0;
    time.onTurn = () => timeBudget++;
    const batch = { baseOffset: log.endOffset, lastOffset: log.endOffset + PARTITIONS, leaderEpoch: 2 };
    const replayed = records.map(({ record }) => record);
    await controller.replayCommitted({ ...batch, appendTimestampMs: 0, records: replayed });
    expect(timeBudget).toBeGreaterThan(4);
    expect(controller.machine.topics.topicNamed('many')?.partitions.size).toBe(PARTITIONS);
  });
});
