/** Finds a group of any type, with its members. */

import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import { suggestion } from '../checked-input.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { describeClassicGroup } from './classic-group.ts';
import { describeConsumerGroup } from './consumer-group.ts';
import type { GroupAddress, GroupType, Membership } from './group-type.ts';
import { listGroups } from './list-groups.ts';
import { describeShareGroup } from './share-group.ts';
import { describeStreamsGroup } from './streams-group.ts';

const OFFSETS_TOPIC = '__consumer_offsets';
const GROUP_TYPES = new Map<string, GroupType>([
  ['consumer', describeConsumerGroup],
  ['classic', describeClassicGroup],
  ['share', describeShareGroup],
  ['streams', describeStreamsGroup],
]);

export type FoundGroup = GroupAddress & Membership;

/** Resolves with null if the group does not exist. */
export async function findGroup(client: ClusterClient, id: string): Promise<FoundGroup | null> {
  // Looking for the coordinator would create the offsets topic, without which no group exists.
  if (await client.lacksInternalTopic(OFFSETS_TOPIC)) return null;
  const address = { client, id, coordinator: await client.coordinator('group', id) };
  for (const describe of GROUP_TYPES.values()) {
    const membership = await describe(address);
    if (membership !== null) return { ...address, ...membership };
  }
  return null;
}

export async function existingGroup(client: ClusterClient, id: string): Promise<FoundGroup> {
  const group = await findGroup(client, id);
  if (group === null) throw await unknownGroup(client, id);
  return group;
}

export async function unknownGroup(client: ClusterClient, id: string): Promise<TestkitError> {
  const groups = await listGroups(client);
  const type = groups.find((group) => group.id === id)?.type;
  if (type !== undefined && !GROUP_TYPES.has(type)) {
    const message = `Group ${quoted(id)} has the type ${quoted(type)}. The supported types are ${[...GROUP_TYPES.keys()].join(', ')}.`;
    return new TestkitError('OTTLA_REQUEST_FAILED', message);
  }
  const others = groups.flatMap((group) => (group.id === id ? [] : group.id));
  const hint = suggestion(id, others) || ' A group exists once a consumer has joined it or committed an offset.';
  return new TestkitError('OTTLA_NOT_FOUND', `There is no group ${quoted(id)}.${hint}`, {
    kafkaError: 'GROUP_ID_NOT_FOUND',
  });
}
