// Requests metadata for a topic that does not exist yet, while no controller responds.
import { expect, test } from 'vitest';
import { ClusterChanges } from '../../../src/apis/admin/cluster-changes.ts';
import { AutoTopics } from '../../../src/apis/admin/topic-service.ts';
import { metadataHandler } from '../../../src/apis/metadata.ts';
import { ForwardedRequests } from '../../../src/apis/pipeline/forwarded-requests.ts';
import { silentLogger } from '../../../src/base/logger.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import type { ControllerChannel } from '../../../src/peers/controller-channel.ts';
import { errorCode, KafkaError } from '../../../src/wire/errors.ts';
import { budgetOf } from '../../support/budgets.ts';
import { broker, contextOf, noQuotas, topic, topicIdA, view } from '../apis/api-fakes.ts';
import { FakeTime, outcome, settle } from '../replication/fakes.ts';

test.each([
  { controller: 'is known', send: () => Promise.reject(new KafkaError('NOT_CONTROLLER')) },
  { controller: 'responds', send: () => new Promise<never>(() => {}) },
])('Metadata returns the existing topics although no controller $controller', async ({ send }) => {
  const time = new FakeTime();
  const metadata = view([broker(1)], [topic('old', topicIdA)]);
  let askedCount = 0;
  const channel = {
    local: null,
    isClosed: false,
    send: () => {
      askedCount++;
      return send();
    },
  } as unknown as ControllerChannel;
  const forwarding = new ForwardedRequests({ channel, clock: time, timer: time, timeoutMs: 30_000 });
  const handler = metadataHandler({
    metadata,
    autoTopicCreation: new AutoTopics({
      enabled: () => true,
      changes: new ClusterChanges({
        forwarding,
        image: () => metadata.image,
        timer: time,
        brokerDefaults: () => ({ numPartitions: null, replicationFactor: null }),
      }),
      isInternal: () => false,
      wasJustDeleted: () => false,
      createInternal: async () => {},
      quotas: noQuotas,
      timer: time,
      logger: silentLogger,
    }),
    timeBudget: budgetOf(time),
  });
  const pass = async (ms: number) => {
    for (let passedMs = 0; passedMs < ms; passedMs += 50) {
      await settle();
      time.advance(50);
    }
  };
  const topics = ['old', 'new'].map((name) => ({ name, topicId: ZERO_UUID }));
  const asked = {
    topics,
    allowAutoTopicCreation: true,
    includeClusterAuthorizedOperations: false,
    includeTopicAuthorizedOperations: false,
  };
  const answer = handler.handle(asked, contextOf(12));
  await pass(2100);
  expect(await outcome(answer)).toMatchObject({
    topics: [
      { name: 'old', topicId: topicIdA },
      { name: 'new', errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION') },
    ],
  });
  // Clients retry, so the topic creation of one request must not keep running alongside the next.
  const before = askedCount;
  await pass(5000);
  expect(askedCount).toBe(before);
});
