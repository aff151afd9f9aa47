import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { listenTcp } from '../../../src/net/listening-socket.ts';
import { type FastPaths, withFastPaths } from '../../../src/net/socket-fast-path.ts';

/** Both ends of a connection; the client reads nothing until it is told. */
async function connected() {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => {});
  const [[socket]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  server.close();
  const accepted = withFastPaths(socket as Socket) as Socket & FastPaths;
  onTestFinished(() => {
    client.destroy();
    accepted.destroy();
  });
  return { client, accepted };
}

async function allOf(socket: Socket): Promise<Buffer> {
  return Buffer.concat(await socket.toArray());
}

describe('what comes in', () => {
  it('waits during a pause, and keeps its order and its end behind it', async () => {
    const { client, accepted } = await connected();
    const sent = Buffer.from(Uint32Array.from({ length: 1_000_000 }, (_, index) => index).buffer);
    const chunks: Buffer[] = [];
    let duringPause = 0;
    accepted.on('data', (chunk: Buffer) => {
      if (accepted.isPaused()) duringPause++;
      if (chunks.push(chunk) % 3 !== 0) return;
      accepted.pause();
      setTimeout(() => accepted.resume(), 1);
    });
    client.end(sent);
    await once(accepted, 'end');
    expect(duringPause).toBe(0);
    expect(Buffer.concat(chunks).equals(sent)).toBe(true);
  });

  it('does not overtake what a pause has left', async () => {
    const { accepted } = await connected();
    const chunks: string[] = [];
    accepted.on('data', (chunk: Buffer) => chunks.push(String(chunk))).pause();
    accepted.push(Buffer.from('first'));
    accepted.resume().push(Buffer.from('second'));
    await vi.waitFor(() => expect(chunks.join('')).toBe('firstsecond'));
  });
});

// Windows has no descriptors for sockets.
describe.runIf(process.platform !== 'win32')('what is written at once', () => {
  it('reaches the client without the stream', async () => {
    const { client, accepted } = await connected();
    expect(accepted.writeAtOnce(Buffer.from('answer'))).toBe(6);
    accepted.end();
    expect(String(await allOf(client))).toBe('answer');
  });

  it('is what the socket has room for, and overtakes nothing that waits in the stream', async () => {
    const { client, accepted } = await connected();
    const large = Buffer.alloc(64 * 1_048_576, 'abcdefg');
    let taken = 0;
    for (let count = 1; count > 0; taken += count) count = accepted.writeAtOnce(large.subarray(taken));
    expect(taken).toBeGreaterThan(0);
    expect(taken).toBeLessThan(large.length);
    accepted.write(large.subarray(taken));
    const overtaking: number[] = [];
    const received = allOf(client);
    client.on('readable', () => accepted.writableLength > 0 && overtaking.push(accepted.writeAtOnce(Buffer.from('!'))));
    await once(accepted, 'drain');
    accepted.end();
    expect((await received).equals(large)).toBe(true);
    expect(new Set(overtaking)).toEqual(new Set([0]));
  });

  it('is nothing while the stream is corked, or behind its end', async () => {
    const { accepted } = await connected();
    accepted.cork();
    expect(accepted.writeAtOnce(Buffer.from('x'))).toBe(0);
    accepted.end();
    expect(accepted.writeAtOnce(Buffer.from('x'))).toBe(0);
  });

  it('is nothing once the socket is destroyed, whoever has its descriptor now', async () => {
    const { accepted } = await connected();
    accepted.destroy();
    // The lowest free descriptors are given out first.
    await Promise.all([connected(), connected(), connected()]);
    expect(accepted.writeAtOnce(Buffer.from('x'))).toBe(0);
  });

  it('is nothing where the client is gone, and the stream says why', async () => {
    const { client, accepted } = await connected();
    client.resetAndDestroy();
    const failed = once(accepted, 'error');
    while (accepted.writeAtOnce(Buffer.from('x')) > 0) await new Promise(setImmediate);
    accepted.write('x');
    expect((await failed)[0].code).toMatch(/^(EPIPE|ECONNRESET)$/);
  });
});

describe('a connection with TLS', () => {
  it('has no way to write to its descriptor, neither on the TLS socket nor on the TCP socket below it', async () => {
    let accept: (socket: unknown) => void = () => {};
    const accepted = new Promise((resolve) => {
      accept = resolve;
    });
    const server = await listenTcp({ host: '127.0.0.1', port: 0, backlog: 1 }, { connected: accept, failed: () => {} });
    const client = connect(server.port, '127.0.0.1').on('error', () => {});
    const tcp = (await accepted) as Socket;
    const secure = withFastPaths(new TLSSocket(tcp, { isServer: true }));
    onTestFinished(() => {
      client.destroy();
      secure.destroy();
      return server.close();
    });
    expect('writeAtOnce' in tcp).toBe(false);
    expect('writeAtOnce' in secure).toBe(false);
  });
});
