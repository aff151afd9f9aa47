// Measures a broker's share of a round trip between the two processes. Timing inside a cold client would also count the time that a
// response waits for the client's event loop.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

const SIZE_BYTES = 4;

function onFrames(socket: Socket, handle: (frame: Buffer) => void): void {
  let pending = Buffer.alloc(0);
  socket.on('data', (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    while (pending.length >= SIZE_BYTES) {
      const end = SIZE_BYTES + pending.readUInt32BE(0);
      if (pending.length < end) return;
      handle(pending.subarray(0, end));
      pending = pending.subarray(end);
    }
  });
}

/**
 * Runs a client through a relay, and returns how long the broker had at least one request in flight. The measurement ends with the first
 * response that contains `value`, so it excludes the long polls that follow.
 */
export async function inFlightMs(
  brokerPort: number,
  value: string,
  runClient: (relayPort: number) => Promise<unknown>,
): Promise<number> {
  let [inFlight, changedAtMs, totalMs] = [0, 0, 0];
  let resultMs: number | undefined;
  const count = (change: 1 | -1) => {
    const nowMs = performance.now();
    if (inFlight > 0) totalMs += nowMs - changedAtMs;
    changedAtMs = nowMs;
    inFlight += change;
  };
  const server = createServer({ noDelay: true }, (client) => {
    const broker = connect({ host: '127.0.0.1', port: brokerPort, noDelay: true });
    const close = () => {
      client.destroy();
      broker.destroy();
    };
    for (const socket of [client, broker]) socket.on('error', close).on('close', close);
    onFrames(client, (request) => {
      count(1);
      broker.write(request);
    });
    onFrames(broker, (response) => {
      count(-1);
      if (response.includes(value)) resultMs ??= totalMs;
      client.write(response);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    await runClient((server.address() as AddressInfo).port);
  } finally {
    server.close();
  }
  if (resultMs === undefined) throw new Error('no response of the broker contained the record');
  return resultMs;
}
