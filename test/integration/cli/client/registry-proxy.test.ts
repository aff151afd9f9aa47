// A preloaded module, such as global-agent, sends the calls of a process through a proxy.
import { once } from 'node:events';
import http from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { freePort } from '../../../support/processes.ts';

class ProxyAgent extends http.Agent {
  readonly #port: number;

  constructor({ port }: AddressInfo) {
    super({ keepAlive: true });
    this.#port = port;
  }

  override createConnection() {
    return connect(this.#port, '127.0.0.1');
  }
}

function wrapRequest(agent) {
  const { request } = http;
  vi.spyOn(http, 'request').mockImplementation((options) => request({ ...options, agent }));
}

function replaceGlobalAgent(agent) {
  const { globalAgent } = http;
  http.globalAgent = agent;
  onTestFinished(() => void Object.assign(http, { globalAgent }));
}

test.each([
  ['wraps http.request', wrapRequest],
  ['replaces the global agent', replaceGlobalAgent],
])('another registry is reached through a proxy that %s', async (_way, install) => {
  const requests: unknown[] = [];
  const proxy = http.createServer(({ headers: { host, connection } }, response) => {
    requests.push({ host, connection });
    response.end('[]');
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  onTestFinished(() => void vi.restoreAllMocks());
  install(new ProxyAgent(proxy.address() as AddressInfo));

  const host = `127.0.0.1:${await freePort()}`;
  await outputOf(clientCli()(`schemas --registry http://${host}`));
  expect(requests).toEqual([{ host, connection: 'close' }]);
});
