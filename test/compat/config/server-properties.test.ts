// Ottla starts with the server.properties of an Apache Kafka installation. Only the ports and the data directory are overridden, because
// other tests run concurrently.

import { join } from 'node:path';
import { expect, test } from 'vitest';
import { RawConnection } from '../../support/clients/raw-client.ts';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { freePort, startProcess, temporaryFolder, waitUntilServing } from '../../support/processes.ts';

test('Ottla starts with the unchanged server.properties of a Kafka installation', async () => {
  const folder = temporaryFolder('properties');
  const [port, controllerPort] = [await freePort(), await freePort()];
  const overrides = [
    `log.dirs=${folder.path}`,
    `listeners=PLAINTEXT://:${port},CONTROLLER://:${controllerPort}`,
    `advertised.listeners=PLAINTEXT://localhost:${port},CONTROLLER://localhost:${controllerPort}`,
    `controller.quorum.bootstrap.servers=localhost:${controllerPort}`,
  ];
  const broker = startProcess(process.execPath, [
    ottlaMainPath(),
    'start',
    join(import.meta.dirname, 'server.properties'),
    ...overrides.flatMap((override) => ['--override', override]),
  ]);
  try {
    await waitUntilServing(broker, { host: '127.0.0.1', port }, 180_000);
    const client = await RawConnection.open({ host: '127.0.0.1', port });
    const answer = await client.send({ api: 'Metadata', version: 12, body: { topics: [] } });
    client.close();
    expect(answer).toMatchObject({ kind: 'answer', body: { brokers: [{ nodeId: 1, host: 'localhost', port }] } });
    expect(broker.output()).not.toMatch(/unknown setting|ERROR/i);
  } finally {
    await broker.stop();
    folder.remove();
  }
});
