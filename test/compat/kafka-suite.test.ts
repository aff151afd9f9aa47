// A sample of Apache Kafka's own integration tests. `npm run test:kafka` runs all of them.

import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { classes, listProblems } from '../kafka/classes.ts';
import { expectedFailures } from '../kafka/expected-failures.ts';
import { builtOttla, listCandidates, TestJvm } from '../kafka/test-jvm.ts';
import { problemsOf, simpleName } from '../kafka/verdicts.ts';
import { temporaryFolder } from '../support/processes.ts';
import { prepareKafkaTests, suiteTitle, toolsOf } from '../support/toolchain.ts';

const toolchain = await prepareKafkaTests();

/** Methods by class. They use each of Kafka's harnesses, and include tests that have found defects in Ottla. */
const SAMPLE = {
  ApiVersionsRequestTest: ['testApiVersionsRequest', 'testApiVersionsRequestThroughControllerListener'],
  EdgeCaseRequestTest: ['testMalformedHeaderRequest', 'testProduceRequestWithNullClientId', 'testHeaderOnlyRequest'],
  ProduceRequestTest: ['testProduceToNonReplica'],
  ConsumerGroupDescribeRequestTest: ['testConsumerGroupDescribeWhenFeatureFlagNotEnabled'],
  OffsetDeleteRequestTest: ['testOffsetDeleteWithNewConsumerGroupProtocol'],
  ConsumerProtocolMigrationTest: ['testUpgradeFromEmptyClassicToConsumerGroupWithUpgradePolicy'],
  TransactionsTest: ['testReadCommittedConsumerShouldNotSeeUndecidedData'],
  AddPartitionsToTxnRequestServerTest: ['testVerifyOnly'],
  LeaderEpochIntegrationTest: ['shouldIncreaseLeaderEpochBetweenLeaderRestarts'],
  ReconfigurableQuorumIntegrationTest: ['testRemoveAndAddSameController'],
  CordonedLogDirsIntegrationTest: ['testAlterReplicaWithCordonedLogDirs'],
  ClientQuotasRequestTest: ['testDescribeClientQuotasMatchExact'],
  DescribeUserScramCredentialsRequestTest: ['testUnknownUser'],
  ClientOAuthIntegrationTest: ['testBasicClientCredentials'],
  GssapiAuthenticationTest: ['testReLogin'],
  PlaintextAdminIntegrationTest: ['testCreateDeleteTopics'],
  ProducerFailureHandlingTest: ['testTooLargeRecordWithAckOne'],
  PlaintextConsumerCommitTest: ['testAsyncConsumerAutoCommitOnClose'],
  GlobalKTableEOSIntegrationTest: ['shouldNotRestoreAbortedMessages', 'shouldRestoreTransactionalMessages'],
};

describe.skipIf(toolchain.kind === 'missing')(suiteTitle("Apache Kafka's own tests", toolchain), () => {
  let jvm: TestJvm;
  beforeAll(() => {
    jvm = new TestJvm(toolsOf(toolchain), { ottla: builtOttla });
  });
  afterAll(() => jvm.close());

  it('either runs or leaves out each published class that starts a broker', async () => {
    expect(listProblems(await listCandidates(toolsOf(toolchain)))).toEqual([]);
  });

  it.each(Object.entries(SAMPLE))('%s', async (name, methods) => {
    const className = classes.find((listed) => simpleName(listed) === name);
    const logs = temporaryFolder('kafka-suite');
    onTestFinished(logs.remove);
    const results = [];
    const request = { className, methods: methods.join('|'), skippedMethods: [], logs: logs.path };
    await jvm.run(request, (result) => results.push(result));
    expect(results.flatMap((result) => problemsOf(className, result, expectedFailures))).toEqual([]);
    const usedBroker = results.filter(({ cases }) => cases.every(({ status }) => /passed|failed/.test(status)));
    expect(usedBroker.map(({ method }) => method).sort()).toEqual(methods.toSorted());
  });
});
