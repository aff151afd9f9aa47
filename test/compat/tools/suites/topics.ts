// kafka-topics with an argument that comes from an earlier call.

import { expect, test } from 'vitest';
import { expectSame, type Sides } from '../../java/comparison.ts';

export function topicSuite(sides: () => Sides): void {
  test('kafka-topics finds a topic by its id', async () => {
    const text = await expectSame(sides(), async (side) => {
      await side.output('kafka-topics', ['--create', '--topic', 'by-id', '--partitions', '3']);
      const described = await side.output('kafka-topics', ['--describe', '--topic', 'by-id']);
      return side.outcome('kafka-topics', ['--describe', '--topic-id', /TopicId: (\S+)/.exec(described)![1]!]);
    });
    expect(text).toContain('Topic: by-id');
  });
}
