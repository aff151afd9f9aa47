// Assigns the slow test files to shards.

/** A test file belongs to the first row that its path begins with, or else to the core. */
export const OWNERS = {
  'test/compat/bench/': 'benchmarks',
  'test/compat/check-libraries/verdicts.test.ts': 'check',
  'test/compat/check-shapes/verdicts.test.ts': 'check',
  'test/compat/cloud-logins/': 'client-libraries',
  'test/compat/commands/': 'console',
  'test/compat/config-limits/': 'tools',
  'test/compat/config/config-values.test.ts': 'tools',
  'test/compat/console/schemas.test.ts': 'schema-registry',
  'test/compat/console/shell.test.ts': 'core',
  'test/compat/console/': 'console',
  'test/compat/container/': 'image',
  'test/compat/control-api/from-file.test.ts': 'java-clients',
  'test/compat/control-api/state.test.ts': 'chaos',
  'test/compat/delivery/': 'chaos',
  'test/compat/emulation/': 'java-clients',
  'test/compat/explain-patterns/': 'explain',
  'test/compat/explain/': 'explain',
  'test/compat/first-deployment/': 'client-libraries',
  'test/compat/frameworks/': 'frameworks',
  'test/compat/front-ends/': 'platforms',
  'test/compat/gate.test.ts': 'manual',
  'test/compat/gradle/': 'frameworks',
  'test/compat/install/': 'manual',
  'test/compat/java/comparison.test.ts': 'core',
  'test/compat/java/damaged-copy.test.ts': 'mixed-clusters',
  'test/compat/java/handover.test.ts': 'mixed-clusters',
  'test/compat/java/mixed-cluster.test.ts': 'mixed-clusters',
  'test/compat/java/streams.test.ts': 'mixed-clusters',
  'test/compat/java/': 'java-clients',
  'test/compat/kafka-suite.test.ts': 'manual',
  'test/compat/kerberos/': 'client-libraries',
  'test/compat/local-cluster.test.ts': 'processes',
  'test/compat/maven-bundle.test.ts': 'platforms',
  'test/compat/old-clients/': 'client-libraries',
  'test/compat/packages/': 'packages',
  'test/compat/platforms/': 'platforms',
  'test/compat/readme/migrating.test.ts': 'mixed-clusters',
  'test/compat/readme/': 'manual',
  'test/compat/release-command.test.ts': 'platforms',
  'test/compat/released/1da28da8.test.ts': 'later-releases',
  'test/compat/released/35aa0e6.test.ts': 'later-releases',
  'test/compat/released/97fd4e46.test.ts': 'later-releases',
  'test/compat/released/a57bb463.test.ts': 'later-releases',
  'test/compat/released/rules.test.ts': 'core',
  'test/compat/released/': 'early-releases',
  'test/compat/remedies/': 'explain',
  'test/compat/runners/': 'frameworks',
  'test/compat/schemas/': 'schema-registry',
  'test/compat/security/mixed-cluster.test.ts': 'java-clients',
  'test/compat/security/tokens.test.ts': 'java-clients',
  'test/compat/shortcuts/': 'client-libraries',
  'test/compat/spark-flink/': 'frameworks',
  'test/compat/testcontainers/': 'frameworks',
  'test/compat/tools/cluster-tools.test.ts': 'core',
  'test/compat/tools/': 'tools',
  'test/cost/slow-cases-': 'cost',
  'test/crash/broker-command.test.ts': 'processes',
  'test/crash/check/': 'check',
  'test/crash/cluster-refusals.test.ts': 'processes',
  'test/crash/compaction-thread.test.ts': 'processes',
  'test/crash/detach.test.ts': 'processes',
  'test/crash/ephemeral-memory.test.ts': 'simulation',
  'test/crash/file-limit.test.ts': 'processes',
  'test/crash/garbage-collection.test.ts': 'processes',
  'test/crash/kafka-quickstart.test.ts': 'tools',
  'test/crash/lost-quorum.test.ts': 'processes',
  'test/crash/memory-limit.test.ts': 'processes',
  'test/crash/project-lines.test.ts': 'processes',
  'test/crash/quorum.test.ts': 'processes',
  'test/crash/real-configurations.test.ts': 'processes',
  'test/crash/run.test.ts': 'processes',
  'test/crash/stand-in-recovery.test.ts': 'processes',
  'test/crash/terminal.test.ts': 'processes',
  'test/crash/transactional-copy.test.ts': 'processes',
  'test/crash/zookeeper-stand-in.test.ts': 'processes',
  'test/simulation/election-histories.test.ts': 'simulation',
  'test/simulation/sim.test.ts': 'simulation',
};

/** @type {(testFile: string) => string} */
export const ownerOf = (testFile) => Object.entries(OWNERS).find(([path]) => testFile.startsWith(path))?.[1] ?? 'core';

/** Returns the owners of the tests in whose folder a helper lies. @type {(helper: string) => string[]} */
export const ownersBeside = (helper) =>
  Object.entries(OWNERS).flatMap(([path, name]) => {
    const folder = path.slice(0, path.lastIndexOf('/') + 1);
    return folder !== 'test/compat/' && helper.startsWith(folder) ? [name] : [];
  });

/** An entry is a prefix, or a pattern whose `*` stands for a part of a file name. @type {(entry: string, file: string) => boolean} */
export function matches(entry, file) {
  const [prefix, suffix] = entry.split('*');
  if (!file.startsWith(prefix)) return false;
  return suffix === undefined || (file.endsWith(suffix) && !file.includes('/', prefix.length));
}
