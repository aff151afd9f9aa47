import { expect, test } from 'vitest';
import { type ClientSocket, isServed, listenTcp } from '../../../src/net/listening-socket.ts';

test('a listener on the wildcard address occupies its port on the loopback address too', async () => {
  const events = { connected: (socket: ClientSocket) => void socket.destroy(), failed: () => undefined };
  const everywhere = await listenTcp({ host: '0.0.0.0', port: 0, backlog: 1 }, events);
  expect(await isServed('127.0.0.1', everywhere.port)).toBe(true);
  await expect(listenTcp({ host: '127.0.0.1', port: everywhere.port, backlog: 1 }, events)).rejects.toMatchObject({
    code: 'EADDRINUSE',
  });
  await everywhere.close();
  expect(await isServed('127.0.0.1', everywhere.port)).toBe(false);
});
