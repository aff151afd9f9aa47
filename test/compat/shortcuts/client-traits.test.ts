// The installed libraries still have the traits of their recorded requests. OTTLA_RECORD=1 records them again.

import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { RECORDING_PATH, REVEALING_APIS, recordedRequests, traitsOf } from '../../support/clients/recorded-requests.ts';
import { startProcess } from '../../support/processes.ts';
import { toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { prepareCommands, startHost } from '../first-deployment/libraries.ts';
import { LIBRARIES } from './readers/libraries.ts';

const writers = await prepareCommands();

/** Starts a broker behind a proxy, which keeps each connection's first request of a kind before and after JoinGroup. */
async function startRecordedBroker() {
  const connections: Map<string, string>[] = [];
  const proxy = createServer((socket) => {
    const requests = new Map<string, string>();
    connections.push(requests);
    let unread = Buffer.alloc(0);
    let hasJoined = false;
    pipeline(socket, connect(broker.port, broker.host), socket, () => {});
    socket.on('data', (chunk: Buffer) => {
      unread = Buffer.concat([unread, chunk]);
      while (unread.length >= 4 && unread.length >= 4 + unread.readInt32BE()) {
        const frame = unread.subarray(4, 4 + unread.readInt32BE());
        unread = unread.subarray(4 + frame.length);
        const api = REVEALING_APIS.get(frame.readInt16BE())?.name;
        hasJoined ||= api === 'JoinGroupRequest';
        const kind = `${api} ${frame.readInt16BE(2)} ${hasJoined}`;
        if (api !== undefined && !requests.has(kind)) requests.set(kind, frame.toString('base64'));
      }
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());

  const address = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  const config = { 'advertised.listeners': `PLAINTEXT://${address}` };
  const broker = await Broker.start({ port: 0, ephemeral: true, topics: ['orders'], config });
  onTestFinished(() => broker.stop());
  return { broker, address, connections };
}

test.skipIf(writers.kind === 'missing').each(LIBRARIES)('$name has its recorded traits', async (library) => {
  const [program, ...args] = toolsOf(await library.prepare());
  const { broker, address, connections } = await startRecordedBroker();
  await broker.produce('orders', [{ value: 'first' }]);

  const readers = ['group', ...library.ungrouped].map((way) => `${way}:orders`);
  const reading = startProcess(program, [...args, address, ...readers]);
  onTestFinished(() => reading.stop('SIGKILL'));
  await until(reading.output, (output) => readers.every((reader) => output.includes(`${reader} first`)));

  const writer = toolsOf(writers)[library.name.toLowerCase()];
  if (writer !== undefined) {
    const host = startHost(writer);
    onTestFinished(host.stop);
    for (const step of library.name === 'kafka-go' ? ['write'] : ['write', 'idempotent']) {
      expect(await host.run({ steps: [step], retries: 0 }, { address, topic: 'orders' })).toBe('ok');
    }
  }

  const lines = [...new Set(connections.map((requests) => [...requests.values()].join(' ')))].filter(Boolean);
  if (process.env['OTTLA_RECORD'] === '1') {
    writeFileSync(RECORDING_PATH, `${JSON.stringify({ ...recordedRequests(), [library.name]: lines }, null, 2)}\n`);
  }
  expect(traitsOf(lines)).toEqual(traitsOf(recordedRequests()[library.name]));
});
