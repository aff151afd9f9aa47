// The tests of Apache Kafka that fail on Ottla for a known reason. A test may be in several entries, one for each kind of error that it reports.

import type { ExpectedFailure } from './verdicts.ts';

export const expectedFailures: readonly ExpectedFailure[] = [
  {
    kind: 'wording',
    reason: 'The test compares an error message, and everything else in the comparison is equal.',
    error: /^\[wording\]/,
    tests: {
      AuthorizerIntegrationTest: [
        'testStreamsGroupHeartbeatWithInternalTopicCreateAcl',
        'testStreamsGroupHeartbeatWithoutInternalTopicCreateAcl',
      ],
      BootstrapControllersIntegrationTest: ['testPutBrokersInBootstrapControllersConfig'],
      ConsumerGroupHeartbeatRequestTest: ['testEmptyConsumerGroupId'],
      ConsumerGroupHeartbeatRequestTest$WithAssignmentBatchingDisabledTest: ['testEmptyConsumerGroupId'],
      ConsumerProtocolMigrationTest: ['testOnlineMigrationWithNonEmptyUserDataInAssignment'],
      ConsumerProtocolMigrationTest$WithAssignmentBatchingDisabledTest: [
        'testOnlineMigrationWithNonEmptyUserDataInAssignment',
      ],
      DeleteGroupsRequestTest: ['testDeleteGroupsWithOldConsumerGroupProtocol'],
      DescribeConsumerGroupTest: ['testDescribeNonExistingGroup'],
      DescribeGroupsRequestTest: ['testDescribeGroupsWithOldConsumerGroupProtocol'],
      DescribeStreamsGroupTest: ['testDescribeNonExistingStreamsGroup'],
      DescribeUserScramCredentialsRequestTest: ['testDescribeSameUserTwice', 'testUnknownUser'],
      FeatureCommandTest: ['testDowngradeMetadataVersionWithKRaft', 'testUpgradeWithReleaseVersion'],
      KRaftClusterTest: ['testOverlyLargeCreateTopics', 'testUnregisterControllerError'],
      PlaintextAdminIntegrationTest: [
        'testConsumerGroupsDeprecatedConsumerGroupState',
        'testCreatePartitions',
        'testDescribeGroups',
        'testElectPreferredLeaders',
        'testIncrementalAlterAndDescribeGroupConfigs',
        'testInvalidAlterPartitionReassignments',
        'testInvalidIncrementalAlterConfigs',
        'testNullConfigs',
        'testShareGroups',
        'testValidIncrementalAlterConfigs',
      ],
      ProduceRequestTest: ['testProduceWithTimestampTooNew', 'testProduceWithTimestampTooOld'],
      ShareGroupDescribeRequestTest: ['testShareGroupDescribeIsInAccessibleWhenConfigsDisabled'],
      ShareGroupHeartbeatRequestTest: ['testShareGroupHeartbeatIsInAccessibleWhenConfigsDisabled'],
      ShareGroupHeartbeatRequestTest$WithAssignmentBatchingDisabledTest: [
        'testShareGroupHeartbeatIsInAccessibleWhenConfigsDisabled',
      ],
      StreamsGroupHeartbeatRequestTest: [
        'testEmptyStreamsGroupId',
        'testInvalidMemberEpoch',
        'testStreamsGroupHeartbeatIsAccessibleWhenNewGroupCoordinatorIsEnabledTopicNotExistFirst',
        'testStreamsGroupHeartbeatIsInaccessibleWhenDisabledByFeatureConfig',
        'testStreamsGroupHeartbeatIsInaccessibleWhenDisabledByStaticGroupCoordinatorProtocolConfig',
      ],
      StreamsGroupHeartbeatRequestTest$WithAssignmentBatchingDisabledTest: [
        'testEmptyStreamsGroupId',
        'testInvalidMemberEpoch',
        'testStreamsGroupHeartbeatIsAccessibleWhenNewGroupCoordinatorIsEnabledTopicNotExistFirst',
        'testStreamsGroupHeartbeatIsInaccessibleWhenDisabledByFeatureConfig',
        'testStreamsGroupHeartbeatIsInaccessibleWhenDisabledByStaticGroupCoordinatorProtocolConfig',
      ],
      StreamsGroupTopologyDescriptionNoPluginRequestTest: [
        'testStreamsGroupTopologyDescriptionUpdateReturnsUnsupportedVersionWhenNoPluginConfigured',
      ],
      StreamsGroupTopologyDescriptionRequestTest: ['testStreamsGroupTopologyDescriptionUpdateValidationErrors'],
    },
  },
  {
    kind: 'wording',
    reason: "The test searches a list of errors for Kafka's message.",
    error: /Failed to find expected error ApiError\(error=INVALID_CONFIG, message=Unknown topic config/,
    tests: {
      KRaftClusterTest: ['testIncrementalAlterConfigs'],
    },
  },
  {
    kind: 'wording',
    reason: "The test looks for a part of Kafka's message.",
    error: /expected message to end with 'does not support this feature'/,
    tests: {
      BootstrapControllersIntegrationTest: ['testUpdateFeatures', 'testUpdateFeaturesByControllers'],
    },
  },
  {
    kind: 'wording',
    reason: "The test looks for a part of Kafka's message.",
    error: /Expected message .*InvalidRequestException: .* to contain/,
    tests: {
      ClientQuotasRequestTest: [
        'testAlterClientQuotasBadIp',
        'testAlterClientQuotasInvalidEntityCombination',
        'testDescribeClientQuotasInvalidFilterCombination',
      ],
    },
  },
  {
    kind: 'wording',
    reason: "The tool reports the refusal, and the test searches its output for Kafka's message.",
    error: /ConfigCommandIntegrationTest\.java:(322|406|441|478|353) |as they need a restart/,
    tests: {
      ConfigCommandIntegrationTest: [
        'testAlterStreamsGroupHeartbeatInterval',
        'testAlterStreamsGroupNumOfStandbyReplicas',
        'testAlterStreamsGroupNumWarmupReplicas',
        'testAlterStreamsGroupSessionTimeout',
        'testAlterStreamsGroupTaskOffsetInterval',
        'testExitWithNonZeroStatusOnUpdatingUnallowedConfig',
      ],
    },
  },
  {
    kind: 'wording',
    reason: "The tool reports the refusal, and the test searches its output for Kafka's message.",
    error: /FeatureCommandTest\.java:(350|390) /,
    tests: {
      FeatureCommandTest: ['testDowngradeMetadataVersionWithKRaft', 'testDowngradeWithReleaseVersion'],
    },
  },
  {
    kind: 'wording',
    reason: 'The test compares the messages that the tool prints.',
    error: /but was: <Error reassigning partition\(s\): bar-0: The partition has a replication factor/,
    tests: {
      ReassignPartitionsCommandTest: ['testDisallowReplicationFactorChange'],
    },
  },
  {
    kind: 'wording',
    reason: "The test looks for a part of Kafka's message.",
    error: /Unexpected error message: streams\.assignor\.name is/,
    tests: {
      StreamsGroupHeartbeatRequestTest: ['testAlterStreamsAssignorNameGroupConfig'],
      StreamsGroupHeartbeatRequestTest$WithAssignmentBatchingDisabledTest: ['testAlterStreamsAssignorNameGroupConfig'],
    },
  },
  {
    kind: 'wording',
    reason: "The member expires, but the test waits for Kafka's text in the UNKNOWN_MEMBER_ID response.",
    error: /Member should have been expired because of the timeout/,
    tests: {
      StreamsGroupHeartbeatRequestTest: ['testMemberJoiningAndExpiring'],
      StreamsGroupHeartbeatRequestTest$WithAssignmentBatchingDisabledTest: ['testMemberJoiningAndExpiring'],
    },
  },
  {
    kind: 'wording',
    reason: "The test looks for a part of Kafka's message.",
    error: /Unexpected message: The preferred replica is offline/,
    tests: {
      PlaintextAdminIntegrationTest: ['testElectPreferredLeaders'],
    },
  },
  {
    kind: 'wording',
    reason: "The test looks for a part of Kafka's message.",
    error: /PlaintextConsumerAssignorsTest\.scala:260 /,
    tests: {
      PlaintextConsumerAssignorsTest: ['testRemoteAssignorInvalid'],
    },
  },
  {
    kind: 'hash order',
    reason: 'The test expects the same members, topics or partitions in the order of a Java hash map.',
    error: /^\[order\] /,
    tests: {
      ConsumerGroupDescribeRequestTest: ['testConsumerGroupDescribeWithNewGroupCoordinator'],
      ListGroupsRequestTest: ['testListGroupsWithNewConsumerGroupProtocol'],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: 'The test calls a method of an object inside the broker.',
    error: /UnsupportedOperationException: JVM only/,
    tests: {
      BootstrapControllersIntegrationTest: [
        'testIncrementalAlterConfigs',
        'testIncrementalAlterConfigsByAllControllersWithDynamicQuorum',
        'testIncrementalAlterConfigsByControllers',
        'testIncrementalAlterConfigsBySingleControllerWithDynamicQuorum',
      ],
      ClientQuotasRequestTest: ['testAlterIpQuotasRequest'],
      DeleteTopicTest: ['testDeleteTopicWithCleaner'],
      DescribeLogDirsRequestTest: ['testDescribeLogDirsRequest'],
      ProducerIdExpirationTest: ['testDynamicProducerIdExpirationMs'],
      DynamicConfigChangeTest: [
        'testClientIdQuotaConfigChange',
        'testConfigChange',
        'testDefaultClientIdQuotaConfigChange',
        'testDefaultUserClientIdQuotaConfigChange',
        'testDefaultUserQuotaConfigChange',
        'testDynamicGroupConfigChange',
        'testDynamicShareGroupConfigChange',
        'testDynamicTopicConfigChange',
        'testIpQuotaConfigChange',
        'testIpQuotaInitialization',
        'testUserClientIdQuotaChange',
        'testUserQuotaConfigChange',
      ],
      DynamicConnectionQuotaTest: [
        'testDynamicConnectionQuota',
        'testDynamicIpConnectionRateQuota',
        'testDynamicListenerConnectionCreationRateQuota',
        'testDynamicListenerConnectionQuota',
      ],
      GroupCoordinatorIntegrationTest: [
        'testCoordinatorFailoverAfterCompactingPartitionWithConsumerGroupDeleted',
        'testCoordinatorFailoverAfterCompactingPartitionWithConsumerGroupMemberJoiningAndLeaving',
        'testCoordinatorFailoverAfterCompactingPartitionWithStreamsGroupDeleted',
        'testCoordinatorFailoverAfterCompactingPartitionWithStreamsGroupMemberJoiningAndLeaving',
        'testCoordinatorFailoverAfterCompactingPartitionWithUpgradedConsumerGroup',
        'testCoordinatorFailoverAfterCompactingPartitionWithUpgradedConsumerGroupAndTombstoneRemoved',
        'testCoordinatorFailoverAfterCompactingPartitionWithUpgradedSimpleConsumerGroup',
        'testCoordinatorFailoverAfterCompactingPartitionWithUpgradedSimpleStreamsGroup',
        'testCoordinatorFailoverAfterCompactingPartitionWithUpgradedStreamsGroup',
        'testCoordinatorFailoverAfterCompactingPartitionWithUpgradedStreamsGroupAndTombstoneRemoved',
        'testCoordinatorFailoverCompactingPartitionWithManualOffsetCommitsAndConsumerGroupMemberUnsubscribingAndResubscribing',
        'testCoordinatorFailoverCompactingPartitionWithStreamsGroupMemberLeavingAndRejoining',
        'testGroupCoordinatorPropagatesOffsetsTopicCompressionCodec',
      ],
      KRaftClusterTest: [
        'testAbandonedFutureReplicaRecovered_mainReplicaInOfflineLogDir',
        'testAbandonedFutureReplicaRecovered_mainReplicaInOnlineLogDir',
        'testCreateClusterAndPerformReassignment',
        'testDescribeQuorumRequestToControllers',
      ],
      LeaderEpochIntegrationTest: ['shouldAddCurrentLeaderEpochToMessagesAsTheyAreWrittenToLeader'],
      LogDirFailureTest: [
        'testIOExceptionDuringCheckpoint',
        'testLogDirNotificationTimeout',
        'testProduceErrorFromFailureOnCheckpoint',
        'testReplicaFetcherThreadAfterLogDirFailureOnFollower',
      ],
      LogManagerIntegrationTest: [
        'testIOExceptionOnLogSegmentCloseResultsInRecovery',
        'testRestartBrokerNoErrorIfMissingPartitionMetadata',
      ],
      LogOffsetTest: [
        'testFetchOffsetByTimestampForMaxTimestampAfterTruncate',
        'testFetchOffsetByTimestampForMaxTimestampWithEmptyLog',
        'testFetchOffsetByTimestampForMaxTimestampWithUnorderedTimestamps',
        'testGetOffsetsAfterDeleteRecords',
        'testGetOffsetsBeforeEarliestTime',
        'testGetOffsetsBeforeLatestTime',
      ],
      LogRecoveryTest: ['testHWCheckpointNoFailuresSingleLogSegment'],
      MinInSyncReplicasConfigTest: ['testDefaultKafkaConfig'],
      RaftClusterSnapshotTest: ['testSnapshotsGenerated'],
      ReplicationQuotasTest: [
        'shouldBootstrapTwoBrokersWithFollowerThrottle',
        'shouldBootstrapTwoBrokersWithLeaderThrottle',
        'shouldThrottleOldSegments',
      ],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: "The test uses an object that exists only inside Apache Kafka's broker.",
    error: /NullPointerException: .* because the return value of "kafka\.server\.\w+\.\w+\(\)" is null/,
    tests: {
      AlterReplicaLogDirsRequestTest: ['testAlterReplicaLogDirsRequestErrorCode'],
      DynamicConfigChangeTest: [
        'testBrokerIdConfigChangeAndDelete',
        'testDefaultAndBrokerIdConfigChange',
        'testDefaultBrokerIdConfigChangeAndDelete',
      ],
      KRaftClusterTest: ['testRegisteredControllerEndpoints', 'testSnapshotCount'],
      PlaintextAdminIntegrationTest: ['testGroupConfigEvaluatedAfterBrokerRestart'],
      TransactionsTest: ['testRecoveryFromEpochOverflow'],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: 'After the response has passed its checks, the test reads a JMX metric.',
    error: /ProduceRequestTest\.java:191 /,
    tests: {
      ProduceRequestTest: ['testCorruptLz4ProduceRequest'],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: "The test waits for a dynamic setting to appear in the broker's KafkaConfig object.",
    error: /Timeout waiting for topic config propagating to broker/,
    tests: {
      ConfigCommandIntegrationTest: ['testUpdateBrokerConfigNotAffectedByInvalidConfig'],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: "The test casts the controller to Apache Kafka's implementation.",
    error: /cannot be cast to class org\.apache\.kafka\.controller\.QuorumController/,
    tests: {
      KRaftClusterTest: ['testControllerFailover', 'testTimedOutHeartbeats'],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: 'The test compares a JMX metric, and passes its other checks.',
    error: /^\[metric\] /,
    tests: {
      ShareConsumerTest: [
        'testRenewAcknowledgementInvalidStateRecord',
        'testRenewAcknowledgementNoResultInPoll',
        'testRenewAcknowledgementOnCommitSync',
        'testRenewAcknowledgementOnPoll',
      ],
      UncleanLeaderElectionTest: [
        'testTopicUncleanLeaderElectionEnableWithAlterTopicConfigsClassic',
        'testTopicUncleanLeaderElectionEnableWithAlterTopicConfigsConsumer',
        'testUncleanLeaderElectionDisabledByTopicOverrideClassic',
        'testUncleanLeaderElectionDisabledByTopicOverrideConsumer',
        'testUncleanLeaderElectionDisabledClassic',
        'testUncleanLeaderElectionDisabledConsumer',
        'testUncleanLeaderElectionEnabledByTopicOverrideClassic',
        'testUncleanLeaderElectionEnabledByTopicOverrideConsumer',
        'testUncleanLeaderElectionEnabledClassic',
        'testUncleanLeaderElectionEnabledConsumer',
      ],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: 'The test waits for the thread pool of a controller object.',
    error: /KRaftClusterTest\.java:1500 /,
    tests: {
      KRaftClusterTest: ['testStartupWithNonDefaultKControllerDynamicConfiguration'],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: 'The start fails as it should, but the test expects a Java exception or a call of Exit.halt.',
    error: /Ottla did not start: .*(no controller|No controller|malformed content)/,
    tests: {
      ServerShutdownTest: [
        'testCleanShutdownAfterFailedStartup',
        'testNoCleanShutdownAfterFailedStartupDueToCorruptLogs',
      ],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: "The test waits for a dynamic setting to appear in the broker's KafkaConfig object.",
    error:
      /Timed out waiting for change to log\.cleaner\.delete\.retention\.ms|DynamicConfigChangeTest\.scala:(482|506) .*expected: <2097152> but was: <1048588>/,
    tests: {
      DynamicConfigChangeTest: ['testDynamicGroupCoordinatorConfigChange', 'testDynamicShareCoordinatorConfigChange'],
      PlaintextAdminIntegrationTest: ['testCreateTopicsReturnsConfigs'],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: 'The test replaces a log directory with a file, and then calls roll() on a log object inside the broker.',
    error: /LogDirFailureTest\.scala:228 .*None\.get/,
    tests: {
      LogDirFailureTest: ['testIOExceptionDuringLogRoll', 'testProduceErrorFromFailureOnLogRoll'],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: 'The test reads the JMX metrics that count logins.',
    error: /No successful authentications|Too few authentications: 0 /,
    tests: {
      GssapiAuthenticationTest: ['testRequestIsAReplay'],
      SaslScramSslEndToEndAuthorizationTest: ['testAuthentications'],
    },
  },
  {
    kind: 'deviation',
    reason: 'Not implemented: custom Java classes.',
    error: /Ottla did not start: .* Java class/,
    tests: {
      ConsumerIntegrationTest: ['testRackAwareAssignment'],
      KRaftClusterTest: [
        'testAuthorizerFailureFoundInControllerStartup',
        'testReconfigureControllerAuthorizer',
        'testReconfigureControllerClientQuotas',
      ],
      StreamsGroupHeartbeatRequestTest: [
        'testAlterStreamsAssignorNameGroupConfigWithCustomAssignor',
        'testDescribeStreamsAssignorNameGroupConfigFallsBackToAssignorName',
      ],
      StreamsGroupHeartbeatRequestTest$WithAssignmentBatchingDisabledTest: [
        'testAlterStreamsAssignorNameGroupConfigWithCustomAssignor',
        'testDescribeStreamsAssignorNameGroupConfigFallsBackToAssignorName',
      ],
    },
  },
  {
    kind: 'deviation',
    reason: 'Not implemented: two-phase commit. The test enables unstable APIs, and expects InitProducerId v6.',
    error: /API key 22\. ==> expected: <6> but was: <5>|InitProducerId\(22\): 0 to 6/,
    tests: {
      ApiVersionsRequestTest: [
        'testApiVersionsRequestIncludesUnreleasedApis',
        'testApiVersionsRequestMetadataClusterCheckPass',
      ],
      BrokerApiVersionsCommandTest: ['testBrokerApiVersionsCommandOutput'],
      ClusterToolTest: ['testApiVersionsCommandOutputUsingBrokerServer'],
      SaslApiVersionsRequestTest: [
        'testApiVersionsRequestBeforeSaslHandshakeRequest',
        'testApiVersionsRequestWithUnsupportedVersion',
      ],
    },
  },
  {
    kind: 'deviation',
    reason: 'Settings: with --bootstrap-controller, Ottla accepts any value for cordoned.log.dirs.',
    error: /CordonedLogDirsIntegrationTest\.java:316 /,
    tests: {
      CordonedLogDirsIntegrationTest: ['testUpdateCordonedDirsViaController'],
    },
  },
  {
    kind: 'deviation',
    reason: "Settings: logger names are Ottla's own.",
    error: /Invalid broker logger/,
    tests: {
      ConfigCommandIntegrationTest: ['testBrokerLoggerConfigUpdate'],
    },
  },
  {
    kind: 'deviation',
    reason: "Settings: logger names are Ottla's own.",
    error: /Failed to find expected error ApiError\(error=NONE/,
    tests: {
      KRaftClusterTest: ['testSetLog4jConfigurations'],
    },
  },
  {
    kind: 'deviation',
    reason: 'Not implemented: unstable versions. The test expects the unreleased metadata.version 34.',
    error: /expected: <FinalizedVersionRange\[min_version_level:34/,
    tests: {
      BootstrapControllersIntegrationTest: ['testDescribeFeatures', 'testDescribeFeaturesByControllers'],
    },
  },
  {
    kind: 'deviation',
    reason: 'Not implemented: uploads to tiered storage, for which these tests wait.',
    error: /Condition not met within timeout .* result not match/,
    tests: {
      GetOffsetShellTest: [
        'testGetOffsetsByEarliestLocalSpec',
        'testGetOffsetsByEarliestTieredSpec',
        'testGetOffsetsByLatestTieredSpec',
      ],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: "Looks for the RemoteLogManager object in the broker's JVM.",
    error: /RemoteLogManager should be initialized/,
    tests: { KRaftClusterTest: ['testRemoteLogManagerInstantiation'] },
  },
  {
    kind: 'deviation',
    reason: 'Startup, topics and connections: Metadata that creates a topic waits for it and returns it.',
    error: /expected: <UNKNOWN_TOPIC_OR_PARTITION> but was: <(NONE|null)>/,
    tests: {
      MetadataRequestTest: ['testAutoCreateTopicWithInvalidReplicationFactor', 'testAutoTopicCreation'],
    },
  },
  {
    kind: 'deviation',
    reason: 'Produce and fetch: a response ends before a batch that does not fit, and not with a part of it.',
    error: /FetchRequestTest\.scala:598 .*expected: <190>/,
    tests: {
      FetchRequestTest: ['testBrokerRespectsPartitionsOrderAndSizeLimits'],
    },
  },
  {
    kind: 'deviation',
    reason: "Settings: logger names are Ottla's own.",
    error:
      /PlaintextAdminIntegrationTest\.scala:(3789|3806) .*Config\.get\(String\)" is null|PlaintextAdminIntegrationTest\.scala:3945 .*InvalidConfigurationException|There is no logger named kafka/,
    tests: {
      PlaintextAdminIntegrationTest: [
        'testDescribeConfigsForLog4jLogLevels',
        'testIncrementalAlterConfigsForLog4jLogLevels',
        'testIncrementalAlterConfigsForLog4jLogLevelsCanResetLoggerToCurrentRoot',
        'testIncrementalAlterConfigsForLog4jLogLevelsDoesNotWorkWithInvalidConfigs',
      ],
    },
  },
  {
    kind: 'deviation',
    reason:
      'Produce and fetch: recent records are served from memory, so a fetch does not meet the damage that the test has done to their file.',
    error: /PlaintextAdminIntegrationTest\.scala:1514 .*nothing was thrown/,
    tests: {
      PlaintextAdminIntegrationTest: ['testDeleteRecordsAfterCorruptRecords'],
    },
  },
  {
    kind: 'deviation',
    reason:
      'What an application can notice: int64 fields are clamped to 2^53-1. The test expects a token to expire at Long.MAX_VALUE.',
    error: /SaslSslAdminIntegrationTest\.scala:(655 .*but was: <9007199254740991>|662 .*but was: <false>)/,
    tests: {
      SaslSslAdminIntegrationTest: ['testCreateTokenWithOverflowTimestamp', 'testExpireTokenWithOverflowTimestamp'],
    },
  },
  {
    kind: 'race in the test',
    reason:
      "The test asks any broker for the leader as soon as the election has responded. The controller's log shows the election.",
    error: /LeaderElectionCommandTest\.java:451 .*expected: <1> but was: <2>/,
    isIntermittent: true,
    tests: {
      LeaderElectionCommandTest: ['testPreferredReplicaElection'],
    },
  },
  {
    kind: 'race in the test',
    reason:
      'The test begins to create a topic and then waits for its absence, so it passes only if the creation is slower than the check.',
    error: /ProducerFailureHandlingTest\.java:227 /,
    isIntermittent: true,
    tests: {
      ProducerFailureHandlingTest: ['testCannotSendToInternalTopic'],
    },
  },
  {
    kind: 'race in the test',
    reason:
      'The test allows 100 ms for the creation of __consumer_offsets. On a busy machine, Apache Kafka misses that too.',
    error: /PlaintextConsumerTest\.java:866 .*expected: <4> but was: <3>/,
    isIntermittent: true,
    tests: {
      PlaintextConsumerTest: ['testAsyncConsumerListTopics', 'testClassicConsumerListTopics'],
    },
  },
  {
    kind: 'race in the test',
    reason:
      'The test allows 30 s for 2,000 replicated writes, one at a time. On a busy machine, Apache Kafka misses that too.',
    error: /ShareConsumerTest\.java:2552 .*did not close!/,
    isIntermittent: true,
    tests: {
      ShareConsumerTest: ['testComplexShareConsumer'],
    },
  },
  {
    kind: 'race in the test',
    reason:
      "The test leaves auto-commit on, so after 5 s the consumer's position replaces the offset that it committed.",
    error: /PlaintextConsumerTest\.java:710 .*expected: <5> but was: <10>/,
    isIntermittent: true,
    tests: {
      PlaintextConsumerTest: ['testClassicConsumerInterceptors'],
    },
  },
  {
    kind: 'race in the test',
    reason:
      'The join can write each of its three results twice, on Apache Kafka too, and the test stops reading once it has three records.',
    error:
      /KTableKTableForeignKeyJoinDistributedTest\.java:197 .*but was: <\[(?:KeyValue\(lhsValue(\d), \(lhsValue\1\|rhs\1,rhsValue\1\)\)(?:, )?){2}\]>/,
    isIntermittent: true,
    tests: {
      KTableKTableForeignKeyJoinDistributedTest: ['shouldBeInitializedWithDefaultSerde'],
    },
  },
  {
    kind: 'fails on Kafka too',
    reason:
      'After a broker restarts, the client of 4.4.0 reports a NetworkException, which the test of 4.3.1 does not expect.',
    error: /ShareConsumerTest\.java:(1315|1359|1408) .*but was: <[\w.]+NetworkException>/,
    tests: {
      ShareConsumerTest: [
        'testLeaderRestartWithoutLeadershipChangeExplicitAcknowledgementAsync',
        'testLeaderRestartWithoutLeadershipChangeExplicitAcknowledgementSync',
        'testLeaderRestartWithoutLeadershipChangeImplicitAcknowledgement',
      ],
    },
  },
  {
    kind: 'fails on Kafka too',
    reason: 'With the streams protocol, Streams 4.4.0 closes one store fewer than the test of 4.3.1 expects.',
    error: /RestoreIntegrationTest\.java:597 .*Expected: <3> but: was <2>/,
    tests: {
      RestoreIntegrationTest: ['shouldRecycleStateFromStandbyTaskPromotedToActiveTaskAndNotRestore-1'],
    },
  },
  {
    kind: 'fails on Kafka too',
    reason: 'Streams 4.4.0 refuses a query of a local store with another exception than the test of 4.3.1 expects.',
    error: /IQv2StoreIntegrationTest\.java:801 .*UNKNOWN_QUERY_TYPE/,
    // The test shuffles its cases, so the failing ones have no fixed numbers.
    isIntermittent: true,
    tests: {
      IQv2StoreIntegrationTest: ['verifyStore'],
    },
  },
  {
    kind: 'inspects the JVM',
    reason: "The test reads a metric of the group coordinator in the broker's JVM.",
    error: /ConsumerIntegrationTest\.java:391 .*NullPointerException/,
    tests: {
      ConsumerIntegrationTest: ['testSingleCoordinatorOwnershipAfterPartitionReassignment'],
    },
  },
  {
    kind: 'wording',
    reason: 'With the streams protocol, the broker words the error for topics that are not copartitioned.',
    error: /KStreamRepartitionIntegrationTest\.java:204 /,
    tests: {
      KStreamRepartitionIntegrationTest: [
        'shouldThrowAnExceptionWhenNumberOfPartitionsOfRepartitionOperationDoNotMatchSourceTopicWhenJoining-2',
        'shouldThrowAnExceptionWhenNumberOfPartitionsOfRepartitionOperationDoNotMatchSourceTopicWhenJoining-4',
      ],
    },
  },
];
