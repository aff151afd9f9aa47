/** The health check. A role has its own. A broker passes if it has finished starting and responds on a port that it has bound. */
import { errorMessage } from '../../src/base/error-text.ts';
import { sleep } from '../../src/base/sleep.ts';
import { systemClock as clock, systemTimer as timer } from '../../src/base/system.ts';
import { expectsTls, firstAddress, runningInstances } from '../../src/cli/running-brokers.ts';
import { waitUntilServing } from '../../src/net/wait-until-serving.ts';
import { chooseRole } from './roles.ts';

const TIMEOUT_MS = 5000;
const RETRY_MS = 200;

async function probe(): Promise<void> {
  const [instance] = await runningInstances();
  const role = instance === undefined ? await chooseRole(null).catch(() => null) : null;
  if (role !== null) return role.probe();
  const options = { timeoutMs: 0, clock, timer };
  // The record of a broker is not visible if a start script has switched to another user.
  if (instance === undefined) return waitUntilServing({ ...options, host: '127.0.0.1', port: 9092 });
  if (instance.state !== 'serving') throw new Error(`the node is ${instance.state}`);
  // The protocol of the bootstrap listener is known, so a request to it causes no warning in the log.
  const ports = instance.brokers.map(({ bootstrapServers }) => firstAddress(bootstrapServers ?? '').port);
  const bootstrap = instance.listening.filter(({ port }) => ports.includes(port));
  const attempts = (bootstrap.length > 0 ? bootstrap : instance.listening).map(({ host, port }) => {
    const address = { host: ['', '*', '0.0.0.0', '::'].includes(host) ? '127.0.0.1' : host, port };
    return waitUntilServing({ ...options, ...address, triesTlsFirst: expectsTls(instance) });
  });
  await Promise.any(attempts).catch((error: AggregateError) => Promise.reject(error.errors[0]));
}

async function check(deadlineMs: number): Promise<void> {
  for (;;) {
    try {
      return await probe();
    } catch (error) {
      if (clock.monotonicMs() >= deadlineMs) throw error;
      await sleep(timer, RETRY_MS);
    }
  }
}

check(clock.monotonicMs() + TIMEOUT_MS).catch((error: unknown) => {
  console.error(`ottla: not healthy: ${errorMessage(error)}`);
  process.exitCode = 1;
});
