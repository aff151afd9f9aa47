// Assigns every test file to `npm test` or to `npm run test:compat`. `npm test` needs only Node.js and should take a few minutes
// on two cores. A new file belongs to `npm test` unless it is under test/compat/.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SHARDS } from './shards.ts';

/** Files under test/compat/ that are quick and need only Node.js, so `npm test` runs them. */
const QUICK_COMPAT_FILES = [
  'test/compat/config/server-properties.test.ts',
  'test/compat/coordinator-settings.test.ts',
  'test/compat/differential/normalise.test.ts',
  'test/compat/fake-timers.test.ts',
  'test/compat/java/comparison.test.ts',
  'test/compat/kafkajs.test.ts',
  'test/compat/limits.test.ts',
  'test/compat/platformatic.test.ts',
  'test/compat/policies.test.ts',
  'test/compat/producer-expiration.test.ts',
  'test/compat/wide-values.test.ts',
];

/** Files outside test/compat/ that `npm run test:compat` runs. */
const OTHER_COMPAT_FILES = [
  // These need Java, Python or Go.
  'test/chaos/process/cluster.test.ts',
  'test/chaos/process/kill-nine.test.ts',
  'test/chaos/process/transactional-copy.test.ts',
  // These need only Node.js, but are slow.
  'test/chaos/process/broker-command.test.ts',
  'test/chaos/process/cluster-refusals.test.ts',
  'test/chaos/process/compaction-thread.test.ts',
  'test/chaos/process/ephemeral-memory.test.ts',
  'test/chaos/process/garbage-collection.test.ts',
  'test/chaos/process/quorum.test.ts',
  'test/chaos/process/real-configurations.test.ts',
  'test/chaos/process/recovery-threads.test.ts',
  'test/chaos/process/stop.test.ts',
  'test/chaos/process/terminal.test.ts',
  'test/chaos/sim/sim.test.ts',
  'test/cost/slow-cases-even.test.ts',
  'test/cost/slow-cases-odd.test.ts',
  'test/release/stored-data.test.ts',
];

/** The slowest files, which start first. */
export const SLOWEST_FILES = [
  'test/compat/tools/tools.test.ts',
  'test/compat/java/handover.test.ts',
  'test/compat/readme/readme.test.ts',
  'test/chaos/process/cluster.test.ts',
  'test/chaos/sim/sim.test.ts',
  'test/compat/kafka-suite.test.ts',
  'test/compat/java/mixed-cluster.test.ts',
  'test/compat/install/npm.test.ts',
  'test/compat/differential/differential.test.ts',
  'test/compat/java/connect.test.ts',
  'test/compat/java/quorum.test.ts',
  'test/compat/java/streams.test.ts',
  'test/compat/java/clients.test.ts',
  'test/compat/security/authorization.test.ts',
  'test/chaos/process/kill-nine.test.ts',
  'test/compat/clients/python.test.ts',
  'test/chaos/process/transactional-copy.test.ts',
  'test/cost/cost.test.ts',
];

/** A file that patches or measures its process must not share that process with other files. */
const USES_PROCESS_STATE =
  /\bvi\.(spyOn|useFakeTimers|setSystemTime|mock|doMock|stub\w+)\(|\bprocess\.(memoryUsage|chdir|on|once)\b|\bprocess\.env\S+ = |\/proc\/self|node:v8/;

export interface Suites {
  /** Unit tests that share worker processes. Importing the broker again for every file would take longer than the tests. */
  readonly shared: string[];
  /** The other files of `npm test`, each in a new process. */
  readonly isolated: string[];
  /** The log's tests, which `npm test` runs a second time on disks that ignore case. */
  readonly caseInsensitive: string[];
  readonly compat: string[];
}

/** Paths are relative to `root` and use forward slashes. */
export function findSuites(root: string): Suites {
  const files = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
    .map((path) => `test/${path.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith('.test.ts') && !path.includes('/node_modules/'))
    .sort();
  const suites: Suites = { shared: [], isolated: [], caseInsensitive: [], compat: [] };
  for (const path of files) {
    if (path.startsWith('test/compat/') ? !QUICK_COMPAT_FILES.includes(path) : OTHER_COMPAT_FILES.includes(path)) {
      suites.compat.push(path);
      continue;
    }
    const canShare = path.startsWith('test/unit/') && !USES_PROCESS_STATE.test(readFileSync(join(root, path), 'utf8'));
    (canShare ? suites.shared : suites.isolated).push(path);
    const isRepeated = !SHARDS.some(({ caseInsensitive }) => caseInsensitive?.includes(path));
    if (/^test\/unit\/log\/[^/]+$/.test(path) && isRepeated) suites.caseInsensitive.push(path);
  }
  return suites;
}

/** Every file that the lists above name, so that a test can find entries that are out of date. */
export const listedFiles: readonly string[] = [...QUICK_COMPAT_FILES, ...OTHER_COMPAT_FILES, ...SLOWEST_FILES];
