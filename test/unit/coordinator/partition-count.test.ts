import { expect, test } from 'vitest';
import { coordinatorPartitionCount } from '../../../src/coordinator/partition-count.ts';
import { broker, partition, topic, topicIdA, topicIdB, view } from '../apis/api-fakes.ts';

test("keys stay in their partitions if another controller expands a coordinator's topic", () => {
  const imageWith = (topicId: string, length: number) =>
    view(
      [broker(1)],
      [
        topic(
          'state',
          topicId,
          Array.from({ length }, () => partition()),
        ),
      ],
    ).image;
  let { image } = view([broker(1)], []);
  const count = coordinatorPartitionCount(() => image, 'state', 50);
  expect(count()).toBe(50);
  image = imageWith(topicIdA, 3);
  expect(count()).toBe(3);
  image = imageWith(topicIdA, 13);
  expect(count()).toBe(3);
  image = imageWith(topicIdB, 7);
  expect(count()).toBe(7);
});
