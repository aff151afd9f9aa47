// The known, intentional differences from Apache Kafka. Each is also in docs/reference/deviations.md. The test fails on a difference that is not
// listed here, and on a listed one that no longer occurs.

import type { Difference } from './compare.ts';

export interface Deviation {
  readonly script: RegExp;
  readonly step: RegExp;
  readonly path: RegExp;
  /** The expected values, for when the path alone is not specific enough. */
  readonly apache?: unknown;
  readonly ottla?: unknown;
  /** Text from docs/reference/deviations.md, which has the reason. */
  readonly documented: string;
}

const UNKNOWN_SERVER_ERROR = -1;
const INVALID_TOPIC_EXCEPTION = 17;
const INVALID_REQUEST = 42;

export const deviations: readonly Deviation[] = [
  {
    script: /^config-rules-record-size$/,
    step: /Produce/,
    path: /errorMessage$/,
    apache: null,
    documented: 'a compressed record above `max.decompressed.message.bytes`',
  },
  {
    script: /^share-fetch/,
    step: /./,
    path: /rrorMessage$/,
    apache: null,
    documented: 'ShareFetch and ShareAcknowledge explain an error in its message',
  },
  {
    script: /^share-fetch-v/,
    step: /released and new records/,
    path: /records$/,
    documented: 'ShareFetch sends only the batches that contain acquired records',
  },
  {
    script: /^share-fetch-sessions$/,
    step: /unknown acquire mode/,
    path: /^errorCode$/,
    apache: UNKNOWN_SERVER_ERROR,
    ottla: INVALID_REQUEST,
    documented: 'ShareFetch with an unknown acquire mode',
  },
  {
    script: /^metadata$/,
    step: /neither name nor id/,
    path: /errorCode$/,
    apache: UNKNOWN_SERVER_ERROR,
    ottla: INVALID_REQUEST,
    documented: 'Metadata v12+, a topic with neither name nor id',
  },
  {
    script: /^metadata$/,
    step: / creates Metadata/,
    path: /^topics/,
    documented: 'Metadata that creates a topic',
  },
  {
    script: /^describe-topic-partitions$/,
    step: /name ''/,
    path: /errorCode$/,
    apache: UNKNOWN_SERVER_ERROR,
    ottla: INVALID_TOPIC_EXCEPTION,
    documented: 'DescribeTopicPartitions, an empty topic name',
  },
  {
    script: /^describe-topic-partitions$/,
    step: /name ''/,
    path: /topicAuthorizedOperations$/,
    documented: 'DescribeTopicPartitions, an empty topic name',
  },
  {
    script: /^streams-(unusable-topologies|group-input)$/,
    step: /@malformed-|a negative topology epoch|a tag twice/,
    path: /^errorMessage$/,
    apache: null,
    documented: 'a malformed streams topology',
  },
  {
    script: /^streams-(unusable-topologies|group-input)$/,
    step: /@malformed-|a negative topology epoch|a tag twice/,
    path: /^errorCode$/,
    apache: UNKNOWN_SERVER_ERROR,
    ottla: INVALID_REQUEST,
    documented: 'a malformed streams topology',
  },
  {
    script: /^fake-follower$/,
    step: /follower: has /,
    path: /(highWatermark|lastStableOffset)$/,
    documented: "the high watermark in the response to a follower's fetch",
  },
  {
    script: /^fetch$/,
    step: /negative bytes|unknown isolation/,
    path: /errorCode$/,
    apache: UNKNOWN_SERVER_ERROR,
    ottla: INVALID_REQUEST,
    documented: 'Fetch with negative size limits',
  },
  {
    script: /^list-offsets$/,
    step: /unknown isolation/,
    path: /errorCode$/,
    apache: UNKNOWN_SERVER_ERROR,
    ottla: INVALID_REQUEST,
    documented: 'an unknown isolation level',
  },
  {
    script: /^fetch$/,
    step: /a batch and a half/,
    path: /records$/,
    documented: 'a size limit that falls within a batch',
  },
  {
    script: /^describe-configs$/,
    step: /all there is/,
    path: /documentation$/,
    documented: "The documentation strings in DescribeConfigs are Ottla's own",
  },
  {
    script: /^(describe|controller)-configs$/,
    step: / logger /,
    path: /value$/,
    documented: 'Logger names (BROKER_LOGGER)',
  },
  {
    script: /^controller-configs$/,
    step: /root=null/,
    path: /^responses\[0\]\.error/,
    documented: 'a log level of null at a controller',
  },
  {
    script: /^transactions-bad$/,
    step: / no transactions AddPartitionsToTxn/,
    path: /^$/,
    apache: 'silence',
    documented: 'AddPartitionsToTxn v4+ without transactions',
  },
  {
    script: /^zombie-consumers$/,
    step: /s joins as i again/,
    path: /./,
    documented: 'A static member that rejoins with its current member id',
  },
  {
    script: /^(group-life-v|consumer-group-migration$|zombie-protocols$)/,
    step: /(the rebalance|the other describe|the classic group) DescribeGroups/,
    path: /memberAssignment$/,
    ottla: '',
    documented: 'KAFKA-21648',
  },
  {
    script: /^config-rules$/,
    step: /deadletterqueue.topic.name=no prefix/,
    path: /^responses\[0\]\.error/,
    documented: 'an illegal topic name for a dead-letter queue',
  },
  {
    script: /^streams-group-input$/,
    step: /another topology in the same epoch/,
    path: /^errorCode$/,
    apache: INVALID_REQUEST,
    documented: 'KAFKA-21370',
  },
  {
    script: /^streams-partition-counts$/,
    step: /@specified-elsewhere/,
    path: /partitions(\.length)?$/,
    documented: 'copartitioned repartition topics',
  },
];

export function isListed(deviation: Deviation, difference: Difference): boolean {
  return (
    deviation.script.test(difference.script) &&
    deviation.step.test(difference.step) &&
    deviation.path.test(difference.path) &&
    (deviation.apache === undefined || deviation.apache === difference.apache) &&
    (deviation.ottla === undefined || deviation.ottla === difference.ottla)
  );
}
