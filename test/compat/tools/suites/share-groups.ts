// kafka-share-groups

import { describe, expect, test } from 'vitest';
import { errorOf, PlainClient } from '../../../support/clients/plain-client.ts';
import { until } from '../../../support/until.ts';
import { expectSame, onBoth, type Side, type Sides, sortedLines, words } from '../../java/comparison.ts';

const tool = 'kafka-share-groups';
const TOPIC = 'queued';
const GROUP = 'queue-workers';
const ofGroup = ['--group', GROUP];

export function shareGroupSuite(sides: () => Sides): void {
  /** Runs the tool once for each list of arguments. Column widths, the order of rows and other suites' groups are left out. */
  async function tables(side: Side, ...calls: string[][]): Promise<string> {
    let text = '';
    for (const args of calls) {
      const table = sortedLines(words(await side.outcome(tool, args)));
      text += `${args[0] === '--list' ? table.replace(/^(?!GROUP|queue-).*\n?/gm, '') : table}\n`;
    }
    return text;
  }

  /** Runs `act` while the group has a member with all partitions. A raw member costs no JVM and acquires no records. */
  async function withMember(side: Side, act: () => Promise<string>): Promise<string> {
    const client = await PlainClient.open(side.broker.bootstrap);
    const heartbeat = (memberEpoch: number) =>
      client.send('ShareGroupHeartbeat', 1, {
        groupId: GROUP,
        memberId: 'worker',
        memberEpoch,
        subscribedTopicNames: [TOPIC],
      });
    try {
      expect(JSON.stringify((await heartbeat(0))['assignment'])).toContain('"partitions":[0]');
      return await act();
    } finally {
      await heartbeat(-1);
      client.close();
    }
  }

  describe('kafka-share-groups', () => {
    test('creates a group by resetting its offsets, and describes it', async () => {
      await onBoth(sides(), async (side) => {
        await side.output('kafka-topics', ['--create', '--topic', TOPIC, '--partitions', '1']);
        await side.produce(TOPIC, ['a', 'b', 'c', 'd', 'e']);
        // Apache Kafka gives up on a share coordinator that takes more than a few seconds to appear.
        const client = await PlainClient.open(side.broker.bootstrap);
        await client.findCoordinator('group', GROUP);
        const find = { keyType: 2, coordinatorKeys: [`${GROUP}:hloYyovRSj-Y0Z7LtQuJ3A:0`] };
        await until(
          () => client.send('FindCoordinator', 6, find),
          ({ coordinators }) => errorOf((coordinators as { errorCode: number }[])[0]!) === 'NONE',
        );
        client.close();
      });
      const text = await expectSame(sides(), async (side) => {
        const reset = await tables(side, [
          '--reset-offsets',
          ...ofGroup,
          '--topic',
          TOPIC,
          '--to-earliest',
          '--execute',
        ]);
        // Apache Kafka responds before it records that the partition is initialized.
        await until(
          () => side.output(tool, ['--describe', ...ofGroup]),
          (described) => described.includes(` ${TOPIC} `),
        );
        const described = await tables(
          side,
          ['--list'],
          ['--list', '--state', 'Empty'],
          ['--describe', ...ofGroup, '--offsets', '--verbose'],
          ['--describe', ...ofGroup, '--state', '--verbose'],
          ['--describe', ...ofGroup, '--members'],
        );
        return reset + described;
      });
      expect(text).toContain(`${GROUP} ${TOPIC} 0 0 0 5`);
    });

    test('describes a group with a member, and refuses to change it', async () => {
      const text = await expectSame(sides(), (side) =>
        withMember(side, () =>
          tables(
            side,
            ['--list', '--state'],
            ['--describe', ...ofGroup, '--members', '--verbose'],
            ['--describe', ...ofGroup, '--state'],
            ['--reset-offsets', ...ofGroup, '--all-topics', '--to-latest', '--execute'],
            ['--delete-offsets', ...ofGroup, '--topic', TOPIC],
            ['--delete', ...ofGroup],
          ),
        ),
      );
      expect(text).toContain(`${GROUP} Stable`);
      expect(text).toContain(`${TOPIC}:0`);
    });

    test('resets and deletes the offsets, and deletes the group', async () => {
      const text = await expectSame(sides(), (side) =>
        tables(
          side,
          ['--reset-offsets', ...ofGroup, '--all-topics', '--to-latest', '--execute'],
          ['--describe', ...ofGroup],
          ['--delete-offsets', ...ofGroup, '--topic', TOPIC, '--topic', 'never-queued'],
          ['--describe', ...ofGroup],
          ['--delete', ...ofGroup],
          ['--describe', ...ofGroup, '--state'],
          ['--list'],
        ),
      );
      expect(text).toContain(`${GROUP} ${TOPIC} 0 5 0`);
    });
  });
}
