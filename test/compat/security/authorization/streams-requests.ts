// The heartbeats of streams groups.

import { ask, type RequestStep } from '../../differential/script.ts';
import { joiningStreams } from '../../differential/scripts/streams-groups.ts';

const reading = (subtopology: object) => ({
  topology: { epoch: 0, subtopologies: [{ subtopologyId: '0', sourceTopics: ['@t'], ...subtopology }] },
});

/** No broker can create this topic, so the attempt changes nothing that a later request could see. */
const impossible = { name: '@streams-changelog', replicationFactor: 99 };

export const streamsHeartbeatCases: readonly RequestStep[] = [
  ask('', 'StreamsGroupHeartbeat', joiningStreams('@streams', 'a', reading({}))),
  ask('an invalid topic', 'StreamsGroupHeartbeat', joiningStreams('@streams', 'a', reading({ sourceTopics: ['a b'] }))),
  ask(
    'an internal topic',
    'StreamsGroupHeartbeat',
    joiningStreams('@streams-stateful', 'a', reading({ stateChangelogTopics: [impossible] })),
  ),
];
