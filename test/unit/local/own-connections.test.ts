import { expect, test } from 'vitest';
import { OwnConnections } from '../../../src/local/own-connections.ts';
import { connection } from '../apis/api-fakes.ts';

test("a connection on ::1 with the ports of a node's connection is not the node's", () => {
  const own = new OwnConnections();
  const ends = { local: { host: '127.0.0.1', port: 50_000 }, remote: { host: '127.0.0.1', port: 9093 } };
  let connect: () => void;
  const openSocket = own.track((_address, events) => {
    connect = events.connected;
    return { endpoints: () => ends };
  });
  openSocket(ends.remote, { connected: () => {} });
  connect();

  const addresses = { clientAddress: '127.0.0.1', clientPort: 50_000, localHost: '127.0.0.1', localPort: 9093 };
  expect([false, true].map((isAliased) => own.has(connection({ ...addresses, isAliased })))).toEqual([true, false]);
});
