// The rows of the share coordinator's settings.

import { errorOf, first, isCoordinatorStarting } from '../../support/clients/plain-client.ts';
import type { Body } from '../../support/clients/raw-client.ts';
import { until } from '../../support/until.ts';
import { Outcome, type Probe } from './probes.ts';
import type { Row, Rows } from './rows.ts';
import { GROUP, type Scene, TOPIC } from './scene.ts';

const STATE_TOPIC = '__share_group_state';

/** Creates the internal topic, and returns a function that sends a request about partition 0 to the coordinator. */
async function coordinatorOf(scene: Scene): Promise<(api: string, fields: Body) => Promise<Body>> {
  const topicId = first(await scene.client.send('Metadata', 12, { topics: [{ name: TOPIC }] }), 'topics')['topicId'];
  const found = await scene.client.send('FindCoordinator', 6, {
    keyType: 2,
    coordinatorKeys: [`${GROUP}:${topicId}:0`],
  });
  if (errorOf(first(found, 'coordinators')) !== 'NONE') throw new Outcome('unavailable');
  return async (api, fields) => {
    const body = { groupId: GROUP, topics: [{ topicId, partitions: [{ partition: 0, ...fields }] }] };
    const send = async () => first(await scene.client.send(api, 0, body), 'results', 'partitions');
    const result = await until(send, (each) => !isCoordinatorStarting(errorOf(each)));
    if (errorOf(result) !== 'NONE') throw new Outcome(errorOf(result));
    return result;
  };
}

/** Reports whether the log of the state is pruned, provided that the state survives a restart. */
const shareState: Probe = {
  broker: {
    'share.coordinator.state.topic.num.partitions': '1',
    'share.coordinator.state.topic.prune.interval.ms': '2',
    'share.coordinator.cold.partition.snapshot.interval.ms': '2',
  },
  async run(scene) {
    const ask = await coordinatorOf(scene);
    await ask('InitializeShareGroupState', { startOffset: 0 });
    await ask('WriteShareGroupState', { startOffset: 5 });
    const outcome = await scene.settled(async () =>
      (await scene.client.listOffset(STATE_TOPIC, -2)).offset > 0 ? 'pruned' : 'not pruned',
    );
    await scene.restart();
    return (await ask('ReadShareGroupState', {}))['startOffset'] === 5 ? outcome : 'lost';
  },
};

const lingering: Probe = {
  broker: { 'share.coordinator.state.topic.num.partitions': '1' },
  async run(scene) {
    const ask = await coordinatorOf(scene);
    await ask('ReadShareGroupStateSummary', {});
    // The request fails when the scene stops.
    const written = ask('InitializeShareGroupState', {}).then(
      () => 'written',
      () => 'failed',
    );
    return Promise.race([written, scene.idle().then(() => 'waiting')]);
  },
};

const prunes: Row = [shareState, 'pruned', 'pruned'];

export const shareStateRows: Rows = {
  'share.coordinator.append.linger.ms': [shareState, 'pruned', { outcome: 'waiting', probe: lingering }],
  'share.coordinator.cold.partition.snapshot.interval.ms': [shareState, 'pruned', 'not pruned'],
  'share.coordinator.load.buffer.size': prunes,
  'share.coordinator.snapshot.update.records.per.snapshot': prunes,
  'share.coordinator.state.topic.compression.codec': [
    shareState,
    ['refused', { value: '0', outcome: 'pruned' }],
    ['refused', { value: '4', outcome: 'pruned' }],
  ],
  'share.coordinator.state.topic.min.isr': prunes,
  'share.coordinator.state.topic.num.partitions': [shareState, 'pruned', 'unavailable'],
  'share.coordinator.state.topic.prune.interval.ms': [shareState, 'pruned', 'not pruned'],
  'share.coordinator.state.topic.replication.factor': [shareState, 'pruned', 'unavailable'],
  'share.coordinator.state.topic.segment.bytes': [
    shareState,
    ['unavailable', { value: '1048576', outcome: 'pruned' }],
    'pruned',
  ],
  'share.coordinator.write.timeout.ms': [
    shareState,
    { outcome: 'pruned', ifTimedOut: ['COORDINATOR_NOT_AVAILABLE'] },
    'pruned',
  ],
};
