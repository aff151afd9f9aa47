import { expect, onTestFinished, test } from 'vitest';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { startProcess } from '../../support/processes.ts';
import { preparePython, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const toolchain = await preparePython();
const program = `
import sys
from confluent_kafka import Consumer
def join(group, topics, settings={}):
    consumer = Consumer({'bootstrap.servers': sys.argv[1], 'group.id': group, **settings})
    consumer.subscribe(topics, on_assign=lambda *_: print('assigned', group, flush=True))
    return consumer
consumers = [
    join('stale', ['early', 'late']),
    join('other', ['early']),
    join('alert', ['early', 'late'], {'topic.metadata.refresh.interval.ms': 500}),
]
while True:
    for consumer in consumers:
        consumer.poll(0.05)
`;

test.skipIf(toolchain.kind === 'missing')(
  suiteTitle('a late topic is reported only for the librdkafka group that waits for it', toolchain),
  async () => {
    const kafka = await startTestkit('broker', { topics: [{ name: 'early' }] });
    const consumers = startProcess(toolsOf(toolchain).python, ['-c', program, kafka.bootstrapServers]);
    onTestFinished(() => consumers.stop('SIGKILL'));
    await until(() => ['stale', 'other', 'alert'].every((group) => consumers.output().includes(`assigned ${group}`)));
    await kafka.createTopic('late');
    const events = () => kafka.events({ kind: 'partitions-unassigned' });
    await until(async () => (await events()).length);
    expect(await events()).toMatchObject([{ group: 'stale', topic: 'late', details: { cause: 'topic-created' } }]);
  },
);
