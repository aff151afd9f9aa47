import type { Script } from '../script.ts';
import { administrationScripts } from './administration.ts';
import { clusterScripts } from './cluster.ts';
import { configRuleScripts } from './config-rules.ts';
import { configScripts } from './configs.ts';
import { consumerGroupScripts } from './consumer-groups.ts';
import { controllerListenerScripts } from './controller-listener.ts';
import { fakeBrokerScripts } from './fake-brokers.ts';
import { fakeFollowerScripts } from './fake-follower.ts';
import { groupScripts } from './groups.ts';
import { logDirScripts } from './log-dirs.ts';
import { offsetScripts } from './offsets.ts';
import { quorumScripts } from './quorum.ts';
import { quotaScripts } from './quotas.ts';
import { recordScripts } from './records.ts';
import { releaseScripts } from './release-4-4.ts';
import { securityScripts } from './security.ts';
import { shareFetchScripts } from './share-fetch.ts';
import { shareGroupScripts } from './share-groups.ts';
import { shareStateScripts } from './share-state.ts';
import { storageScripts } from './storage.ts';
import { strangerScripts } from './strangers.ts';
import { streamsGroupScripts } from './streams-groups.ts';
import { streamsTopologyScripts } from './streams-topologies.ts';
import { topicScripts } from './topics.ts';
import { transactionScripts } from './transactions.ts';
import { zombieScripts } from './zombies.ts';

/** The slowest scripts come first, so that the others fill the gaps. */
export const scripts: readonly Script[] = [
  ...topicScripts,
  ...storageScripts,
  ...configScripts,
  ...configRuleScripts,
  ...quotaScripts,
  ...recordScripts,
  ...offsetScripts,
  ...groupScripts,
  ...consumerGroupScripts,
  ...streamsGroupScripts,
  ...streamsTopologyScripts,
  ...transactionScripts,
  ...shareStateScripts,
  ...shareFetchScripts,
  ...shareGroupScripts,
  ...strangerScripts,
  ...zombieScripts,
  ...clusterScripts,
  ...administrationScripts,
  ...quorumScripts,
  ...releaseScripts,
  ...securityScripts,
  ...logDirScripts,
  ...controllerListenerScripts,
  ...fakeBrokerScripts,
  ...fakeFollowerScripts,
];
