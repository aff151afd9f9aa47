// The evidence that fast rejoin and a reset need before they remove a member, on a clock that the test controls.
import { setImmediate as settle } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { ClientPresence } from '../../../../src/apis/pipeline/client-presence.ts';
import { MemberWatch, Removals } from '../../../../src/apis/pipeline/member-watch.ts';
import { silentLogger } from '../../../../src/base/logger.ts';
import { LastingStates } from '../../../../src/node/lasting-states.ts';
import { FastRejoin } from '../../../../src/toolkit/control-api/clients/fast-rejoin.ts';
import {
  awaitReconnections,
  removeClients,
  removeDeadClients,
} from '../../../../src/toolkit/control-api/reset/dead-clients.ts';
import { errorCode } from '../../../../src/wire/errors.ts';
import { ManualTime } from '../../net/fakes.ts';

const [COMMIT, JOIN, HEARTBEAT, SYNC, CONSUMER_HEARTBEAT] = [8, 11, 12, 14, 68];

/** A coordinator whose group has the member `old`. */
async function scene() {
  const timer = new ManualTime();
  let stalledMs = 0;
  const nowMs = () => timer.nowMs() + stalledMs;
  const clock = { nowMs, monotonicMs: nowMs };
  const states = new LastingStates();
  const members = new Set<string>();
  const peer = { delayMs: 0 };
  const node = {
    nodeId: 1,
    clock,
    timer,
    logger: silentLogger,
    stopped: new AbortController().signal,
    interception: {},
    timeBudget: { nextIteration() {} },
    connections: () => [],
    lasting: (type) => states.get(type),
    transactions: { listTransactions: () => ({ error: 'NONE', transactions: [] }) },
    groups: {
      dynamicMemberIds: () => [...members],
      listMembers: () => [...members].map((memberId) => ({ groupId: 'g', memberId })),
      expireMember: (_group, memberId) => members.delete(memberId) && { kind: 'expired' },
    },
    cluster: {
      memberIds: () => [1, 2],
      brokerIds: () => [1],
      async call(nodeId, operation, args) {
        if (nodeId === 2 && peer.delayMs > 0) await new Promise((resolve) => timer.schedule(peer.delayMs, resolve));
        return operation.run(node, args);
      },
    },
  };
  const rejoin = new FastRejoin(node);
  const presence = states.get(ClientPresence);
  const check = (groupId) => rejoin.check(groupId);
  presence.observer = new MemberWatch({ clock, timer, events: { report() {} }, removals: states.get(Removals), check });
  const pass = async (ms: number) => {
    await settle();
    for (let passedMs = 0; passedMs < ms; passedMs += 25) {
      timer.advance(25);
      await settle();
    }
  };
  const connect = (memberId: string) => {
    const connection = { fate: { closedBy: null }, clientAddress: '127.0.0.1' };
    return {
      send(apiKey: number, error = 'NONE') {
        const request = { groupId: 'g', memberId, ...(apiKey === JOIN && { protocols: [] }) };
        const context = { connection, clientId: 'app', receivedAtMs: nowMs() };
        const result = { errorCode: errorCode(error) };
        presence.saw(apiKey, request, context);
        presence.responded(
          apiKey,
          request,
          apiKey === COMMIT ? { topics: [{ partitions: [result] }] } : result,
          context,
        );
        return this;
      },
      close: () => connection.onEnded(Object.assign(connection.fate, { closedBy: 'client', closedAtMs: nowMs() })),
    };
  };
  const join = (memberId: string) => members.add(memberId) && connect(memberId).send(JOIN);
  const reset = async (duringHold = () => {}) => {
    const callAll = async (operation, args) =>
      operation === removeClients
        ? args.dead.map(({ participant }) => members.delete(participant.memberId))
        : [await operation.run(node, args)];
    const absentClients = await awaitReconnections({ home: node, callAll });
    duringHold();
    await removeDeadClients({ key: '', callAll, absentClients });
  };
  const old = join('old');
  await pass(100);
  const stall = (ms: number) => (stalledMs += ms);
  const membersAfter = (ms: number) => pass(ms).then(() => [...members]);
  return { old, join, connect, pass, membersAfter, stall, peer, timer, rejoin, reset };
}

describe('fast rejoin', () => {
  it('collects its evidence before the successor joins, and has no timer in between', async () => {
    const { old, join, membersAfter, timer } = await scene();
    old.close();
    expect(await membersAfter(500)).toEqual(['old']);
    expect(timer.scheduledCount).toBe(0);
    join('new');
    expect(await membersAfter(50)).toEqual(['new']);
  });

  it.each(['the coordinator', 'another broker'])('does not count the time in which %s is stalled', async (which) => {
    const { old, join, pass, membersAfter, stall, peer } = await scene();
    join('new');
    old.close();
    if (which === 'another broker') peer.delayMs = 300;
    for (let count = 0; count < 140; count++) {
      await pass(25);
      if (which === 'the coordinator') stall(300);
    }
    peer.delayMs = 0;
    expect(await membersAfter(400)).toEqual(['old', 'new']);
    expect(await membersAfter(600)).toEqual(['new']);
  });

  it.each([
    [HEARTBEAT, 'REBALANCE_IN_PROGRESS'],
    [HEARTBEAT, 'NOT_COORDINATOR'],
    [SYNC, 'REBALANCE_IN_PROGRESS'],
    [COMMIT, 'ILLEGAL_GENERATION'],
    [CONSUMER_HEARTBEAT, 'FENCED_MEMBER_EPOCH'],
  ])('keeps a member that disconnects after API %i returned %s, until it has rejoined', async (apiKey, error) => {
    const { old, join, membersAfter } = await scene();
    join('new');
    old.send(apiKey, error).send(COMMIT).close();
    expect(await membersAfter(20_000)).toEqual(['old', 'new']);
    join('old').close();
    expect(await membersAfter(500)).toEqual(['new']);
  });

  it('removes a member that went on sending heartbeats during a rebalance, and then died', async () => {
    const { old, join, membersAfter } = await scene();
    join('new');
    old.send(HEARTBEAT, 'REBALANCE_IN_PROGRESS').send(HEARTBEAT, 'REBALANCE_IN_PROGRESS').close();
    expect(await membersAfter(500)).toEqual(['new']);
  });

  it.each(['gave up on a stalled broker', 'has reconnected before'])(
    'waits longer for a client that %s',
    async (why) => {
      const { old, join, connect, membersAfter, stall } = await scene();
      if (why.startsWith('gave up')) stall(2500);
      old.close();
      if (why.startsWith('has')) connect('old').send(HEARTBEAT).close();
      join('new');
      expect(await membersAfter(9900)).toEqual(['old', 'new']);
      expect(await membersAfter(100)).toEqual(['new']);
    },
  );

  it.each([
    ['old', 8000, ['new']],
    ['old', 61_000, ['old', 'new']],
    ['new', 8000, ['old', 'new']],
  ])('when the %s member dies %i ms after a join, leaves %j', async (which, delayMs, expected) => {
    const { old, join, pass, membersAfter } = await scene();
    const clients = { old, new: join('new') };
    await pass(delayMs);
    clients[which].close();
    expect(await membersAfter(1000)).toEqual(expected);
  });

  it('removes only the dead members before a stop', async () => {
    const { old, join, membersAfter, rejoin } = await scene();
    join('live');
    join('dead').close();
    old.send(HEARTBEAT, 'REBALANCE_IN_PROGRESS').close();
    const stopped = rejoin.beforeStop();
    expect(await membersAfter(500)).toEqual(['old', 'live']);
    await stopped;
  });
});

describe('a reset', () => {
  it.each([true, false])(
    'waits through a stall for a member that was told to rejoin (returns: %s)',
    async (returns) => {
      const { old, connect, pass, membersAfter, stall, reset } = await scene();
      old.send(HEARTBEAT, 'REBALANCE_IN_PROGRESS').close();
      void reset();
      await pass(100);
      stall(4000);
      await pass(1000);
      if (returns) connect('old').send(JOIN);
      expect(await membersAfter(2000)).toEqual(returns ? ['old'] : []);
    },
  );

  it('keeps a member whose reconnect it is holding', async () => {
    const { old, membersAfter, reset } = await scene();
    await reset(() => old.send(HEARTBEAT, 'REBALANCE_IN_PROGRESS').close());
    expect(await membersAfter(0)).toEqual(['old']);
  });
});
