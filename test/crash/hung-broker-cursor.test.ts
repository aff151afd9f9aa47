// The mark that a fixture takes before each test, while a broker's process is frozen.
import { expect, onTestFinished, test } from 'vitest';
import { clientOf } from '../integration/control-api/reset/clients.ts';
import { startTestkit } from '../support/clusters/front-ends.ts';
import { until } from '../support/until.ts';

// Windows has no SIGSTOP.
test.skipIf(process.platform === 'win32')('a cursor omits the earlier events of a broker that hangs', async () => {
  const kafka = await startTestkit('processes');
  const [first, , third] = kafka.bootstrapServers.split(',');
  const events = async (query) => (await fetch(`http://${first}/api/v1/events?${new URLSearchParams(query)}`)).json();
  const client = await clientOf(third);
  const causeRejection = (name: string) =>
    client.send('Metadata', 4, { topics: [{ name }], allowAutoTopicCreation: true });
  await causeRejection('earlier!');
  await until(
    () => events({ nodeId: 3, topic: 'earlier!' }),
    ({ events }) => events[0]?.time < Date.now(),
  );

  const processId = kafka.processId(3);
  process.kill(processId, 'SIGSTOP');
  onTestFinished(() => void process.kill(processId, 'SIGCONT'));
  const { cursor } = await kafka.mark();
  expect(cursor).not.toMatch(/(^|_)3-/);
  process.kill(processId, 'SIGCONT');

  await causeRejection('own!');
  const page = await until(
    () => events({ after: cursor, nodeId: 3, kind: 'request-rejected' }),
    ({ unreachable }) => unreachable.length === 0,
  );
  expect(page.events.map(({ topic }) => topic)).toEqual(['own!']);
});
