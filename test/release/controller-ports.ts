import { createServer, type Server } from 'node:net';
import { expect, onTestFinished } from 'vitest';
import { isFree } from '../../src/net/free-ports.ts';
import { eventually } from './cli-process.ts';

/**
 * A cluster needs the controller ports that its quorum has stored. This waits until they are free, and holds the port after each,
 * which keeps the clusters of other tests from choosing them (see FreePorts).
 */
export async function reserveControllerPorts(controllers: readonly { port: number }[]): Promise<void> {
  for (const { port } of controllers) {
    const guard = await eventually(
      () =>
        new Promise<Server>((resolve, reject) => {
          const server = createServer().once('error', reject);
          server.listen(port + 1, '127.0.0.1', () => resolve(server));
        }),
    );
    onTestFinished(() => void guard.close());
    await eventually(async () => expect(await isFree(port), `the fixture needs port ${port} to be free`).toBe(true));
  }
}
