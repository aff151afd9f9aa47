import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { sleep } from '../../../src/base/sleep.ts';
import { changeTopic } from '../../../src/toolkit/client/admin/topics.ts';
import { ClusterClient } from '../../../src/toolkit/client/cluster-client.ts';
import { pollUntil } from '../../../src/toolkit/client/polling.ts';
import { TestkitError } from '../../../src/toolkit/public/errors.ts';
import { errorCode } from '../../../src/wire/errors.ts';
import { NodeUnavailableError } from '../../../src/wire/node-client.ts';
import { VirtualTime } from '../../support/disks/logs.ts';

function start(options = {}, senders = []) {
  const time = new VirtualTime(0);
  let ticking = setImmediate(function tick() {
    time.advance(50);
    ticking = setImmediate(tick);
  });
  onTestFinished(() => clearImmediate(ticking));
  const waits = { clock: time, timer: time, signal: new AbortController().signal };
  const client = new ClusterClient({ ...waits, brokers: { bootstrap: () => senders }, ...options });

  /** Each attempt takes the next of `durationsMs`, and fails if it began before `recoveryMs`. */
  const outage =
    (recoveryMs: number, ...durationsMs: number[]) =>
    async () => {
      const isUp = time.nowMs() >= recoveryMs;
      await sleep(time, durationsMs.shift() ?? 0);
      if (!isUp) throw new TestkitError('OTTLA_UNREACHABLE', 'the request timed out');
      return 'done';
    };
  return { time, waits, client, outage };
}

describe('the time for retries', () => {
  it.each([0, 30_000, 300_000])('starts at a first failure that took %i ms', async (firstMs) => {
    const recovering = start();
    expect(await recovering.client.retrying(recovering.outage(firstMs + 14_000, firstMs))).toBe('done');
    const failing = start();
    await expect(failing.client.retrying(failing.outage(firstMs + 16_000, firstMs))).rejects.toThrow('timed out');
  });

  it('is not used up while the process is suspended between two failures', async () => {
    const { client, outage } = start({ retryMs: 60_000 });
    expect(await client.retrying(outage(610_000, 0, 600_000))).toBe('done');
  });

  it("ends at a caller's own deadline", async () => {
    const { client, outage } = start();
    await expect(client.retrying(outage(31_000, 30_000), 20_000)).rejects.toThrow('timed out');
    const limited = start({ remainingMs: () => 20_000 });
    await expect(limited.client.retrying(limited.outage(31_000, 30_000))).rejects.toThrow('timed out');
  });

  it('reports an outage once, and only if it outlasts a failover', async () => {
    const onOutage = vi.fn();
    const { client, outage } = start({ retryMs: 60_000, onOutage });
    await client.retrying(outage(10_000));
    expect(onOutage).not.toHaveBeenCalled();
    await client.retrying(outage(50_000));
    expect(onOutage).toHaveBeenCalledOnce();
  });
});

it.each([
  [600_000, undefined],
  [20_000, 10_000],
  [0, 5000],
])('gives a request of a caller that has %i ms a timeout of %s', async (remainingMs, timeoutMs) => {
  const send = vi.fn(async () => ({ body: { brokers: [] } }));
  await start({ remainingMs: () => remainingMs }, [{ send }]).client.metadata([]);
  expect(send.mock.calls[0][1].timeoutMs).toBe(timeoutMs);
});

it('checks a condition again soon after a check that waited for an unresponsive broker', async () => {
  const { waits, outage } = start();
  const attempt = outage(1, 20_000);
  const check = () => attempt().then(() => null);
  await expect(pollUntil(waits, { goal: 'leaders', timeoutMs: 30_000, check })).resolves.toBeUndefined();
});

describe('a request that a broker with a full disk holds until it times out', () => {
  const held = (usableBytes: number[]) => {
    const at = ({ nodeId }) => ({
      send: async () => ({
        body: { results: [{ logDir: '/data', totalBytes: 1e9, usableBytes: usableBytes[nodeId] }] },
      }),
    });
    const any = { send: async () => ({ body: { brokers: usableBytes.map((_, nodeId) => ({ nodeId })) } }) };
    const { time, client } = start({ brokers: { bootstrap: () => [any], at } });
    const cause = new NodeUnavailableError('timed out', { isRefused: false, isRequestTimeout: true });
    const attempt = vi.fn(async () => {
      await sleep(time, 30_000);
      throw new TestkitError('OTTLA_UNREACHABLE', 'the request timed out', { cause });
    });
    return { attempt, result: client.retrying(attempt) };
  };

  it.each([
    [1, [0]],
    [2, [0, 5e8]],
  ])('names the disk after %i attempts if the brokers have %j bytes free', async (attempts, usableBytes) => {
    const { attempt, result } = held(usableBytes);
    await expect(result).rejects.toThrow('timed out. The disk of broker 0 is full: /data has 0 bytes free.');
    expect(attempt).toHaveBeenCalledTimes(attempts);
  });
});

describe('a topic that exists at the second bootstrap broker', () => {
  const create = (wasSent: boolean) => {
    const dying = {
      async send(_exchange, { body }) {
        if (wasSent) body(7);
        throw new NodeUnavailableError('closed', { isRefused: !wasSent });
      },
    };
    const next = { send: async (_exchange, { body }) => ({ ...body(7), body: errorCode('TOPIC_ALREADY_EXISTS') }) };
    const change = { action: 'create', body: {}, resultOf: (errorCode) => ({ errorCode }) };
    return changeTopic(start({}, [dying, next]).client, { ...change, errorIfApplied: 'TOPIC_ALREADY_EXISTS' });
  };

  it('counts as created if the first one died with the request', () => expect(create(true)).resolves.toBeDefined());

  it('is an error if the first one never got the request', () => expect(create(false)).rejects.toThrow('ALREADY'));
});
