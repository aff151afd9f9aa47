import { once } from 'node:events';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { BufferPool } from '../../../src/base/buffer-pool.ts';
import type { Dispatch } from '../../../src/net/connection.ts';
import type { Reply } from '../../../src/wire/connection-context.ts';
import { budgetOf } from '../../support/budgets.ts';
import { until } from '../../support/until.ts';
import {
  CollectingLogger,
  framed,
  ManualTime,
  RawClient,
  request,
  startServer,
  stopServers,
  textOf,
} from '../../unit/net/fakes.ts';

const PRODUCE = 0;
const FETCH = 1;

afterEach(stopServers);

interface Waiting {
  readonly text: string;
  answer(reply?: Reply): void;
}

/** Responds only when the test calls `answer`. */
function slowDispatch(): { dispatch: Dispatch; waiting: Waiting[] } {
  const waiting: Waiting[] = [];
  return {
    waiting,
    dispatch: (frame) =>
      new Promise((resolve) => {
        const text = textOf(frame);
        waiting.push({ text, answer: (reply = [framed(Buffer.from(text))]) => resolve(reply) });
      }),
  };
}

/** Long enough for bytes to cross the loopback and be handled. */
function aWhile(ms = 50): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

const echo: Dispatch = (frame) => [framed(frame)];

describe('requests on one connection', () => {
  it('get their responses in order when they arrive together', async () => {
    const { port } = await startServer(echo);
    const client = await RawClient.connect(port);
    client.send(Buffer.concat(['a', 'b', 'c', 'd'].map((text) => request(FETCH, text))));
    for (const text of ['a', 'b', 'c', 'd']) expect(textOf((await client.receive())!)).toBe(text);
  });

  it('are handled one at a time', async () => {
    const { dispatch, waiting } = slowDispatch();
    const { port } = await startServer(dispatch);
    const client = await RawClient.connect(port);
    client.send(Buffer.concat([request(FETCH, 'a'), request(FETCH, 'b'), request(PRODUCE, 'c')]));
    await until(() => waiting.length === 1);
    await aWhile();
    expect(waiting.map(({ text }) => text)).toEqual(['a']);
    waiting[0]!.answer();
    await until(() => waiting.length === 2);
    await aWhile();
    expect(waiting.map(({ text }) => text)).toEqual(['a', 'b']);
    waiting[1]!.answer();
    await until(() => waiting.length === 3);
    waiting[2]!.answer();
    for (const text of ['a', 'b', 'c']) expect((await client.receive())!.toString()).toBe(text);
  });

  it('are pipelined if they are consecutive Produce requests, and get their responses in order', async () => {
    const { dispatch, waiting } = slowDispatch();
    const { port } = await startServer(dispatch);
    const client = await RawClient.connect(port);
    client.send(Buffer.concat([...'abc'].map((text) => request(PRODUCE, text))));
    client.send(request(FETCH, 'd'));
    await until(() => waiting.length === 3);
    await aWhile();
    expect(waiting.map(({ text }) => text)).toEqual(['a', 'b', 'c']);
    waiting[2]!.answer();
    waiting[1]!.answer();
    await aWhile();
    expect(waiting.length).toBe(3);
    waiting[0]!.answer();
    for (const text of ['a', 'b', 'c']) expect((await client.receive())!.toString()).toBe(text);
    await until(() => waiting.length === 4);
    waiting[3]!.answer();
    expect((await client.receive())!.toString()).toBe('d');
  });

  it('of a client that resends in a new epoch are pipelined only behind brief writes', async () => {
    const { dispatch, waiting } = slowDispatch();
    const { port } = await startServer((frame, peer) => {
      peer.resendsInNewEpoch = true;
      if (textOf(frame) === 'a') peer.isWriteBrief = true;
      return dispatch(frame, peer);
    });
    const client = await RawClient.connect(port);
    client.send(Buffer.concat([...'abc'].map((text) => request(PRODUCE, text))));
    await until(() => waiting.length === 2);
    waiting[0]!.answer();
    await aWhile();
    expect(waiting.length).toBe(2);

    waiting[1]!.answer();
    await until(() => waiting.length === 3);
    waiting[2]!.answer();
    for (const text of ['a', 'b', 'c']) expect((await client.receive())!.toString()).toBe(text);
  });

  it('without a response do not block later responses', async () => {
    const { port } = await startServer((frame) => (textOf(frame) === 'silent' ? null : [framed(frame)]));
    const client = await RawClient.connect(port);
    client.send(Buffer.concat([request(PRODUCE, 'silent'), request(PRODUCE, 'loud')]));
    expect(textOf((await client.receive())!)).toBe('loud');
  });

  it('that arrived in full are handled even if the client closes right after them', async () => {
    const handled: string[] = [];
    const { port } = await startServer(async (frame) => {
      await aWhile(10);
      handled.push(textOf(frame));
      return null;
    });
    const client = await RawClient.connect(port);
    client.socket.end(Buffer.concat([request(FETCH, 'a'), request(PRODUCE, 'b'), request(FETCH, 'c')]));
    await until(() => handled.length === 3);
    expect(handled).toEqual(['a', 'b', 'c']);
    await client.closed();
  });

  it('get small and large responses although the client half-closes right after them', async () => {
    const big = framed(Buffer.alloc(5_000_000));
    const { port } = await startServer((frame) => (textOf(frame) === 'big' ? [big] : [framed(frame)]));
    for (const last of ['small', 'big']) {
      const client = await RawClient.connect(port);
      client.socket.end(Buffer.concat([request(FETCH, 'first'), request(FETCH, last)]));
      expect(textOf((await client.receive())!)).toBe('first');
      expect((await client.receive())?.length).toBe(last === 'big' ? 5_000_000 : 2 + last.length);
      expect(await client.receive()).toBeNull();
    }
  });

  it('get their completed responses before a rejected request closes the connection', async () => {
    const logger = new CollectingLogger();
    const { port } = await startServer(
      (frame) => (textOf(frame) === 'bad' ? { close: 'unknown API key 9999' } : [framed(frame)]),
      { logger },
    );
    const client = await RawClient.connect(port);
    client.send(Buffer.concat([request(FETCH, 'good'), request(FETCH, 'bad'), request(FETCH, 'never')]));
    expect(textOf((await client.receive())!)).toBe('good');
    expect(await client.receive()).toBeNull();
    expect(logger.lines).toEqual(["closing a client's connection: unknown API key 9999"]);
  });

  it('whose handler throws close only their own connection', async () => {
    const logger = new CollectingLogger();
    const { port } = await startServer(
      (frame) => {
        if (textOf(frame) === 'throw') throw new Error('thrown');
        if (textOf(frame) === 'reject') return Promise.reject(new Error('rejected'));
        return [framed(frame)];
      },
      { logger },
    );
    const other = await RawClient.connect(port);
    for (const text of ['throw', 'reject']) {
      const client = await RawClient.connect(port);
      client.send(request(FETCH, text));
      expect(await client.receive()).toBeNull();
    }
    other.send(request(FETCH, 'still here'));
    expect(textOf((await other.receive())!)).toBe('still here');
    expect(logger.lines).toHaveLength(2);
  });
});

describe('a throttled client', () => {
  it('gets its response at once, and its next request is handled after the throttle time', async () => {
    const time = new ManualTime();
    const handled: string[] = [];
    const { port } = await startServer(
      (frame) => {
        handled.push(textOf(frame));
        return textOf(frame) === 'b' ? { throttled: [framed(frame)], throttleTimeMs: 500 } : [framed(frame)];
      },
      { clock: time, timer: time },
    );
    const other = await RawClient.connect(port);
    const client = await RawClient.connect(port);
    client.send(Buffer.concat([...'abcd'].map((text) => request(FETCH, text))));
    for (const text of 'ab') expect(textOf((await client.receive())!)).toBe(text);
    time.advance(499);
    other.send(request(FETCH, 'other'));
    await other.receive();
    expect(handled).toEqual(['a', 'b', 'other']);
    time.advance(1);
    for (const text of 'cd') expect(textOf((await client.receive())!)).toBe(text);
  });

  it('is muted even without a response, for the longest of several throttle times', async () => {
    const time = new ManualTime();
    const { dispatch, waiting } = slowDispatch();
    const { port, server } = await startServer(dispatch, { clock: time, timer: time, connectionsMaxIdleMs: 100 });
    const client = await RawClient.connect(port);
    client.send(Buffer.concat([...'abc'].map((text) => request(PRODUCE, text))));
    client.send(request(FETCH, 'd'));
    await until(() => waiting.length === 3);
    waiting[1]!.answer({ throttled: null, throttleTimeMs: 10 });
    waiting[2]!.answer({ throttled: null, throttleTimeMs: 5 });
    waiting[0]!.answer({ throttled: null, throttleTimeMs: 700 });
    await aWhile();
    time.advance(699);
    await aWhile();
    // This exceeds connections.max.idle.ms, but a throttled connection is not idle.
    expect([waiting.length, server.connectionCount]).toEqual([3, 1]);
    time.advance(1);
    await until(() => waiting.length === 4);
    waiting[3]!.answer();
    await client.receive();
  });

  it("does not block the broker's shutdown", async () => {
    const time = new ManualTime();
    const { port, server } = await startServer((frame) => ({ throttled: [framed(frame)], throttleTimeMs: 1e6 }), {
      clock: time,
    });
    const client = await RawClient.connect(port);
    client.send(Buffer.concat([request(FETCH, 'a'), request(FETCH, 'b')]));
    expect(textOf((await client.receive())!)).toBe('a');
    await server.stop(60_000);
    await client.closed();
  });
});

describe('a client that does not read', () => {
  it('has its requests paused, so that responses do not pile up', async () => {
    let handled = 0;
    const big = framed(Buffer.alloc(1_000_000));
    const { port } = await startServer(() => {
      handled++;
      return [big];
    });
    const client = await RawClient.connect(port);
    client.socket.pause();
    const batch = Buffer.concat(Array.from({ length: 1000 }, () => request(FETCH, 'give me more')));
    for (let i = 0; i < 50; i++) client.send(batch);
    await aWhile(300);
    const handledWhileNotReading = handled;
    // The kernel's buffers hold only a few of the 50,000 responses.
    expect(handledWhileNotReading).toBeLessThan(50);
    client.socket.removeAllListeners('data').resume();
    await until(() => handled > handledWhileNotReading + 20);
    client.destroy();
  });

  it('does not block other clients', async () => {
    const big = framed(Buffer.alloc(5_000_000));
    const { port } = await startServer((frame) => (textOf(frame) === 'big' ? [big] : [framed(frame)]));
    const lazy = await RawClient.connect(port);
    lazy.socket.pause();
    lazy.send(Buffer.concat(Array.from({ length: 20 }, () => request(FETCH, 'big'))));
    const other = await RawClient.connect(port);
    for (let i = 0; i < 20; i++) {
      other.send(request(FETCH, `n${i}`));
      expect(textOf((await other.receive())!)).toBe(`n${i}`);
    }
    lazy.destroy();
  });
});

describe('idle connections', () => {
  it('include those whose client left while a request was pending', async () => {
    const time = new ManualTime();
    const { dispatch, waiting } = slowDispatch();
    const { port, server } = await startServer(dispatch, { clock: time, timer: time, connectionsMaxIdleMs: 1000 });
    const client = await RawClient.connect(port);
    client.send(request(FETCH, 'for weeks'));
    await until(() => waiting.length === 1);
    client.socket.end();
    await until(() => {
      time.advance(1000);
      return server.connectionCount === 0;
    });
  });

  it('are closed by one shared timer after connections.max.idle.ms, unless active or awaiting a response', async () => {
    const time = new ManualTime();
    const { dispatch, waiting } = slowDispatch();
    const { port, server } = await startServer(
      (frame, peer) => (textOf(frame) === 'wait' ? dispatch(frame, peer) : echo(frame, peer)),
      {
        clock: time,
        timer: time,
        connectionsMaxIdleMs: 1000,
      },
    );
    const idle = await RawClient.connect(port);
    const busy = await RawClient.connect(port);
    const waits = await RawClient.connect(port);
    waits.send(request(FETCH, 'wait'));
    await until(() => waiting.length === 1 && server.connectionCount === 3);
    expect(time.scheduledCount).toBe(1);
    time.advance(700);
    busy.send(request(FETCH, 'hello'));
    await busy.receive();
    time.advance(400);
    await idle.closed();
    await until(() => server.connectionCount < 3);
    expect(server.connectionCount).toBe(2);
    expect(time.scheduledCount).toBe(1);
    time.advance(800);
    await busy.closed();
    waiting[0]!.answer();
    expect((await waits.receive())!.toString()).toBe('wait');
    time.advance(2500);
    await waits.closed();
    await until(() => server.connectionCount === 0);
    expect(time.scheduledCount).toBe(0);
  });
});

describe('a pooled response buffer', () => {
  const SIZE = 1_000_000;

  /** Responds with a pooled megabyte, filled with the requested number. */
  function numbers(pool: BufferPool): Dispatch {
    return (frame) => {
      const size = Buffer.alloc(4);
      size.writeInt32BE(SIZE);
      return [size, pool.take(SIZE).fill(Number(textOf(frame)))];
    };
  }

  it('returns to the pool only after it has been written to the kernel', async () => {
    const pool = new BufferPool(100_000_000);
    const { port } = await startServer(numbers(pool), { buffers: pool });
    const slow = await RawClient.connect(port);
    slow.socket.pause();
    // This is more than the socket buffers of both sides hold.
    const asked = Array.from({ length: 10 }, (_, index) => 100 + index);
    slow.send(Buffer.concat(asked.map((number) => request(FETCH, String(number)))));
    const quick = await RawClient.connect(port);
    for (let number = 0; number < 15; number++) {
      quick.send(request(FETCH, String(number)));
      expect((await quick.receive())!.equals(Buffer.alloc(SIZE, number))).toBe(true);
    }
    slow.socket.resume();
    for (const number of asked) expect((await slow.receive())!.equals(Buffer.alloc(SIZE, number))).toBe(true);
    await until(() => pool.freeBytes > 0);
    // The buffers were returned, and most of them were reused.
    expect(pool.freeBytes).toBeLessThan(30 * SIZE);
  });

  it('does not corrupt other responses when its connection is reset during the write', async () => {
    const pool = new BufferPool(100_000_000);
    const { port } = await startServer(numbers(pool), { buffers: pool });
    const client = await RawClient.connect(port);
    client.socket.pause();
    client.send(Buffer.concat(Array.from({ length: 20 }, () => request(FETCH, '7'))));
    await aWhile();
    client.socket.resetAndDestroy();
    const other = await RawClient.connect(port);
    for (let number = 0; number < 10; number++) {
      other.send(request(FETCH, String(number)));
      expect((await other.receive())!.equals(Buffer.alloc(SIZE, number))).toBe(true);
    }
  });
});

describe('a Produce request that is waiting for a time slice', () => {
  async function deferred(texts = ['a']) {
    const handled: string[] = [];
    const tasks: (() => void)[] = [];
    const dispatch: Dispatch = (frame) => {
      handled.push(textOf(frame));
      return [framed(frame)];
    };
    const timeBudget = budgetOf({ nowMs: () => 0, monotonicMs: () => 0 }, setImmediate);
    const { server, port } = await startServer(dispatch, { timeBudget });
    const client = await RawClient.connect(port);
    client.send(request(FETCH, 'accepted'));
    await client.receive();
    handled.length = 0;
    const spies = [
      vi.spyOn(timeBudget, 'isSpent').mockReturnValue(true),
      vi.spyOn(timeBudget, 'later').mockImplementation((task) => void tasks.push(task)),
    ];
    client.send(Buffer.concat(texts.map((text) => request(PRODUCE, text))));
    await until(() => tasks.length === 1);
    expect(handled).toEqual([]);
    const serve = () => {
      for (const spy of spies) spy.mockRestore();
      tasks[0]!();
    };
    return { server, client, handled, serve };
  }

  it('is handled first, and once, when another request follows it', async () => {
    const { client, handled, serve } = await deferred();
    client.send(request(PRODUCE, 'b'));
    serve();
    for (const text of ['a', 'b']) expect(textOf((await client.receive())!)).toBe(text);
    expect(handled).toEqual(['a', 'b']);
  });

  it.each([1, 100])('is not lost when the broker stops with %i of them waiting', async (count) => {
    const texts = Array.from({ length: count }, (_, index) => String(index));
    const { server, handled } = await deferred(texts);
    await server.stop(1000);
    expect(handled).toEqual(texts);
  });

  it('is not lost when its client leaves', async () => {
    const { client, handled, serve } = await deferred();
    client.socket.end();
    await once(client.socket, 'finish');
    serve();
    await client.closed();
    expect(handled).toEqual(['a']);
  });
});
