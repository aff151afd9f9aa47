// nock and msw replace these functions of Node.js for the whole process.
import http from 'node:http';
import https from 'node:https';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Broker, connect } from '../../../../src/index.ts';

test.each([false, true])("a test's HTTP mocks do not see the calls of connect (TLS: %s)", async (tls) => {
  const broker = await Broker.start({ port: 0, ephemeral: true, tls });
  onTestFinished(() => broker.stop());
  function refuse(): never {
    throw new Error('the mock has no such request');
  }
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(http, 'request').mockImplementation(refuse);
  vi.spyOn(http, 'ClientRequest').mockImplementation(refuse);
  vi.spyOn(https, 'request').mockImplementation(refuse);

  const remote = await connect(broker.bootstrapServers, tls ? { ca: broker.caCertificate } : {});
  await remote.produce('orders', [{ value: 'a' }]);
  expect(await remote.records('orders')).toHaveLength(1);
});
