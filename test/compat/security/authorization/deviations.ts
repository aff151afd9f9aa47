// The intended differences from Apache Kafka under an authorizer. The test fails on any other difference, and on an unused entry.

import type { Deviation } from '../../differential/deviations.ts';

export const deviations: readonly Deviation[] = [
  {
    script: /./,
    step: /ShareFetch|ShareAcknowledge/,
    path: /rrorMessage$/,
    apache: null,
    documented: 'ShareFetch and ShareAcknowledge explain an error in its message',
  },
  {
    script: /./,
    step: /DescribeClientQuotas|DescribeUserScramCredentials|ConsumerGroupHeartbeat|ShareGroupHeartbeat|StreamsGroupTopologyDescriptionUpdate|transaction.* Produce|(logger|broker) .*AlterConfigs/,
    path: /errorMessage$/,
    apache: null,
    documented: 'The message of an authorization error names the missing permission',
  },
  {
    script: /^mixed-topics$/,
    step: /(some|an invalid broker config|another broker) (Incremental)?AlterConfigs/,
    path: /^responses\[\d\]\.errorMessage$/,
    apache: null,
    ottla: 'The client needs the AlterConfigs permission on the cluster.',
    documented: 'The message of an authorization error names the missing permission',
  },
  {
    script: /^sessions$/,
    step: /in the session of another user/,
    path: /^(errorCode|sessionId|responses\.length)$/,
    documented: 'A fetch session belongs to the principal that opened it',
  },
  {
    script: /./,
    step: /on the controller DescribeDelegationToken/,
    path: /^(errorCode|tokens\.length)$/,
    documented: 'A controller serves DescribeDelegationToken',
  },
  {
    // Apache Kafka's controller advertises this API too, and has no handler for it.
    script: /./,
    step: /on the controller DescribeUserScramCredentials/,
    path: /^(errorCode|errorMessage|results)/,
    documented: 'A controller serves DescribeDelegationToken',
  },
  {
    script: /^(allowed|without-cluster|topic-only)$/,
    step: /of a new topic/,
    path: /^topics\[0\]\.(errorCode|partitions\.length)$/,
    documented: 'Metadata that creates a topic',
  },
];
