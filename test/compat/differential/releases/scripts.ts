// Chooses the scripts for the comparisons with releases before 4.0.

import { LAST_PATCHES, usesZooKeeper } from '../../../../src/releases/emulation/tables/releases.ts';
import { type Release, startRelease } from '../../../support/clusters/releases.ts';
import type { Reference } from '../reference.ts';
import type { Script } from '../script.ts';
import { scripts } from '../scripts/index.ts';
import { adapted, isOldStep } from './adapt.ts';
import { emulationScripts } from './emulation.ts';
import { oldFormatScripts } from './old-formats.ts';

export const properties = {
  'auto.leader.rebalance.enable': 'false',
  'group.min.session.timeout.ms': '100',
  'log.dirs': '<data>,<data>-second',
};

const NOT_APPLICABLE = [
  // These need features of Kafka 4.
  /^(consumer-group|share|streams|strangers|release|config-rules|list-config|zombie-(consumers|protocols|filters))/,
  // Neither the controller nor changes of feature levels are emulated.
  /^(controller|fake|raft|describe-quorum|features|unregister)/,
  // These wait for background tasks or quotas, and timing is not emulated.
  /^(storage|throttled|transactions-retention)/,
  // This restores the cluster-wide min.insync.replicas that only Kafka 4 starts with.
  /^dynamic-broker-configs/,
  // Two versions with topic ids are enough.
  /^fetch-session-(v1[4-68]|mixed)/,
];

const NOT_WITH_ZOOKEEPER = [
  // These probe the KRaft controller's validation. ZooKeeper mode accepts much of their bad input, so the brokers' states diverge.
  /^(create-|delete-topics|(incremental-)?alter-configs|elect-leaders|(re)?assignments|scram|metadata)|quota/,
  // Kafka 2.8 accepts writes outside a transaction (KIP-890), with the same effect.
  /^(transactions|zombie)/,
  // Kafka 2.8 lists every topic in DescribeLogDirs, including those of other scripts.
  /log-dirs$/,
  // Fetch has no topic ids yet.
  /^fetch-session-v1[37]/,
];

function applicable(release: Release): Script[] {
  const excluded = usesZooKeeper(release) ? [...NOT_APPLICABLE, ...NOT_WITH_ZOOKEEPER] : NOT_APPLICABLE;
  return [...scripts, ...oldFormatScripts]
    .filter(({ name }) => !excluded.some((pattern) => pattern.test(name)))
    .map((script) => adapted(script, release))
    .filter(({ steps }) => steps.some((step) => 'api' in step && !step.setup));
}

export function scriptsOfOldVersions(): Script[] {
  return applicable('3.9').filter(({ steps }) =>
    steps.some((step) => 'api' in step && isOldStep(`${step.api} v${step.version}`)),
  );
}

/** Its scripts include `scriptsOfOldVersions`, so the comparison of old versions needs no recording of its own. */
export function referenceOf(release: Release): Reference {
  return {
    name: `release-${release}`,
    testFile: 'test/compat/emulation/differential.test.ts',
    kafkaVersion: LAST_PATCHES[release],
    scripts: [...applicable(release), ...emulationScripts(release)],
    properties,
    isBefore4: true,
    start: (_java, options) => startRelease(release, options),
  };
}
