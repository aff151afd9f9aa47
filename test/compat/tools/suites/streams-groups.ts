// kafka-streams-groups, and the topology descriptions that it prints. Both brokers have Apache Kafka's in-memory plugin.

import { describe, expect, test } from 'vitest';
import { errorCode } from '../../../../src/wire/errors.ts';
import type { Body } from '../../../support/clients/raw-client.ts';
import { askBroker, RawStreamsMember } from '../../../support/clients/streams-member.ts';
import { withKafkasMessages } from '../../../support/error-messages.ts';
import { expectSame, onBoth, type Side, type Sides, sortedLines, words } from '../../java/comparison.ts';

const groupId = 'counting';
const group = ['--group', groupId];
const [SOURCE, PROCESSOR, SINK] = [1, 2, 3];

const description = {
  subtopologies: [
    {
      subtopologyId: '0',
      nodes: [
        { name: 'lines', nodeType: SOURCE, sourceTopics: ['counting-input'], successors: ['count', 'count'] },
        { name: 'count', nodeType: PROCESSOR, stores: ['counts'], sinkTopic: 'ignored', successors: ['out'] },
        { name: 'out', nodeType: SINK, sinkTopic: 'counting-output' },
      ],
    },
  ],
  globalStores: [
    {
      source: { name: 'all', nodeType: SOURCE, sourceTopics: ['names'], successors: ['keep'] },
      processor: { name: 'keep', nodeType: PROCESSOR, stores: ['names-store'] },
    },
  ],
};

export function streamsGroupSuite(sides: () => Sides): void {
  const members = { ottla: new RawStreamsMember(groupId), apache: new RawStreamsMember(groupId) };

  /** The epochs depend on how many heartbeats the creation of the internal topics took, so no verbose table is compared. */
  async function tables(side: Side, ...calls: string[][]): Promise<string> {
    const texts: string[] = [];
    for (const args of calls) texts.push(sortedLines(words(await side.outcome('kafka-streams-groups', args))));
    return texts.join('\n');
  }

  describe('kafka-streams-groups', () => {
    test('lists and describes a group with a member', async () => {
      const text = await expectSame(sides(), async (side) => {
        const { port, kind } = side.broker;
        await side.output('kafka-topics', ['--create', '--topic', 'counting-input', '--partitions', '2']);
        await side.produce('counting-input', ['k\t1', 'k\t2', 'k\t3'], ['--reader-property', 'parse.key=true']);
        await members[kind].join(port);
        await members[kind].commit(port, 2);
        return tables(
          side,
          ['--list', '--state'],
          ['--describe', ...group, '--state'],
          ['--describe', ...group, '--members'],
          ['--describe', ...group, '--offsets'],
          ['--describe', ...group, '--topology'],
          ['--delete', ...group],
        );
      });
      expect(text).toContain('counting Stable');
      expect(text).toMatch(/ACTIVE: 0:\[0,1\]; 1:\[0,1\]/);
    });

    test('asks a member for the topology description once, checks it, and prints it', async () => {
      const { ottla, apache } = await onBoth(sides(), async ({ broker: { port, kind } }) => {
        const isRequested = async () => (await members[kind].heartbeat(port, {}, 1))['topologyDescriptionRequired'];
        const update = (more: Body) =>
          askBroker(port, 'StreamsGroupTopologyDescriptionUpdate', {
            ...{ groupId, memberId: members[kind].memberId, topologyDescription: description },
            ...more,
          });
        const [store] = description.globalStores;
        const seen = [await isRequested(), await isRequested()];
        for (const more of [
          { groupId: '' },
          { memberId: '' },
          { groupId: 'absent' },
          { memberId: 'stranger' },
          { topologyEpoch: 4 },
          { topologyDescription: { subtopologies: [{ nodes: [{ nodeType: 9 }] }] } },
          { topologyDescription: { globalStores: [{ ...store, source: store!.processor }] } },
          {},
        ]) {
          seen.push(await update(more));
        }
        const request = { groupIds: [groupId], includeTopologyDescription: true };
        const [described] = (await askBroker(port, 'StreamsGroupDescribe', request))['groups'] as Body[];
        return [
          ...seen,
          await isRequested(),
          described!['topologyDescriptionStatus'],
          described!['topologyDescription'],
        ];
      });
      // Kafka's 4.4 branch has corrected the error for a stale topology epoch.
      const corrected = apache.with(6, {
        ...(apache[6] as Body),
        errorCode: errorCode('STREAMS_INVALID_TOPOLOGY_EPOCH'),
      });
      expect(withKafkasMessages(ottla, apache)).toEqual(corrected);
      expect(ottla.slice(0, 2)).toEqual([true, false]);
      const printed = await expectSame(sides(), (side) =>
        side.outcome('kafka-streams-groups', ['--describe', ...group, '--topology']),
      );
      expect(printed).toContain('Processor: count (stores: [counts])');
    });

    test('resets and deletes the offsets of an empty group, and deletes it with its internal topics', async () => {
      const text = await expectSame(sides(), async (side) => {
        await members[side.broker.kind].heartbeat(side.broker.port, { memberEpoch: -1 });
        const input = ['--input-topic', 'counting-input'];
        const seen = await tables(
          side,
          ['--reset-offsets', ...group, ...input, '--to-latest', '--execute'],
          ['--describe', ...group, '--offsets'],
          ['--delete-offsets', ...group, ...input],
          ['--delete', ...group, '--delete-all-internal-topics'],
          ['--list'],
        );
        return `${seen}\ntopics: ${(await side.output('kafka-topics', ['--list'])).match(/^counting.*/gm)}`;
      });
      expect(text).toMatch(/topics: counting-input$/);
    });
  });
}
