// Assigns every test file to `npm test` or to `npm run test:compat`. `npm test` needs only Node.js and should take four minutes
// on two 2 GHz cores. It runs the unit and golden tests, with the exceptions below.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { SHARDS } from './shards.ts';

/** `npm test` also runs one unmodified client. */
const QUICK_CLIENT_FILE = 'test/compat/kafkajs.test.ts';

/** Unit tests that take more than a few seconds, so `npm run test:compat` runs them. */
const SLOW_UNIT_FILES = [
  'test/unit/apis/large-batches.test.ts',
  'test/unit/cli/client/administration.test.ts',
  'test/unit/cli/client/logins.test.ts',
  'test/unit/cli/client/records.test.ts',
  'test/unit/code-caches.test.ts',
  'test/unit/client/admin/group-overviews.test.ts',
  'test/unit/client/browse/paging.test.ts',
  'test/unit/client/filter/records.test.ts',
  'test/unit/control-api/explain/explain.test.ts',
  'test/unit/control-api/remote/connect.test.ts',
  'test/unit/control-api/reset/dead-clients.test.ts',
  'test/unit/control-api/reset/full-disk.test.ts',
  'test/unit/control-api/reset/processes.test.ts',
  'test/unit/control-api/reset/restarts.test.ts',
  'test/unit/schema-registry/verdicts/verdicts.test.ts',
  'test/unit/coordinator/group/compacted-log-model.test.ts',
  'test/unit/emulation/front-ends.test.ts',
  'test/unit/local/kerberos.test.ts',
  'test/unit/log/compaction-model.test.ts',
  'test/unit/log/crash-points.test.ts',
  'test/unit/log/decompressed-size.test.ts',
  'test/unit/log/faults.test.ts',
  'test/unit/node/new-topics.test.ts',
  'test/unit/node/replica-moves.test.ts',
  'test/unit/package.test.ts',
  'test/unit/raft/raft-simulation.test.ts',
  'test/unit/schema-registry/host/cluster.test.ts',
  'test/unit/security/handler-access.test.ts',
  'test/unit/share-delivery/share-requests.test.ts',
  'test/unit/suites.test.ts',
];

/** The slowest files, which start first. */
export const SLOWEST_FILES = [
  'test/compat/tools/tools.test.ts',
  'test/compat/java/handover.test.ts',
  'test/compat/readme/readme.test.ts',
  'test/crash/cluster.test.ts',
  'test/simulation/sim.test.ts',
  'test/compat/kafka-suite.test.ts',
  'test/compat/java/mixed-cluster.test.ts',
  'test/compat/install/npm.test.ts',
  'test/compat/differential/differential.test.ts',
  'test/compat/java/connect.test.ts',
  'test/compat/java/quorum.test.ts',
  'test/compat/java/streams.test.ts',
  'test/compat/java/clients.test.ts',
  'test/compat/security/authorization.test.ts',
  'test/crash/kill-nine.test.ts',
  'test/compat/clients/python.test.ts',
  'test/crash/transactional-copy.test.ts',
  'test/cost/cost.test.ts',
  'test/release/stored-data.test.ts',
];

/**
 * A file that patches or measures its process must not share that process with other files. Vitest restores spies after each file,
 * so only those on `process` count, which would also see the warnings of other files.
 */
const USES_PROCESS_STATE = [
  /\bvi\.(spyOn\(process\b|useFakeTimers\(|setSystemTime\(|stub\w+\()/,
  /\bprocess\.(memoryUsage|chdir|on|once)\b|\bprocess\.env\S+ = /,
  /\/proc\/self|node:v8|syncBuiltinESMExports/,
];
export const MOCKS_MODULES = /\bvi\.(mock|doMock)\(/;

export interface Suites {
  /** Unit tests that share worker processes. Importing the broker again for every file would take longer than the tests. */
  readonly shared: string[];
  /** Unit tests that replace modules, each in a new process that loads the source through Vite. */
  readonly mocking: string[];
  /** The other files of `npm test`, each in a new process. */
  readonly isolated: string[];
  /** The log's tests, which the core runs a second time on disks that ignore case. */
  readonly caseInsensitive: string[];
  /** The slow unit tests that share worker processes. */
  readonly slowShared: string[];
  readonly compat: string[];
}

/** Paths are relative to `root` and use forward slashes. */
export function findSuites(root: string): Suites {
  const files = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
    .map((path) => `test/${path.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith('.test.ts') && !path.includes('/node_modules/'))
    .sort();
  const suites: Suites = { shared: [], mocking: [], isolated: [], caseInsensitive: [], slowShared: [], compat: [] };
  for (const path of files) {
    const isQuick = /^test\/(unit|golden)\//.test(path) ? !SLOW_UNIT_FILES.includes(path) : path === QUICK_CLIENT_FILE;
    const text = readFileSync(join(root, path), 'utf8');
    const canShare = path.startsWith('test/unit/') && !USES_PROCESS_STATE.some((pattern) => pattern.test(text));
    if (isQuick && MOCKS_MODULES.test(text)) suites.mocking.push(path);
    else if (canShare) (isQuick ? suites.shared : suites.slowShared).push(path);
    else (isQuick ? suites.isolated : suites.compat).push(path);
    const isRepeated = !SHARDS.some(({ caseInsensitive }) => caseInsensitive?.includes(path));
    if (/^test\/unit\/log\/[^/]+$/.test(path) && isRepeated) suites.caseInsensitive.push(path);
  }
  return suites;
}

/** Every file that the lists above name, so that a test can find entries that are out of date. */
export const listedFiles: readonly string[] = [QUICK_CLIENT_FILE, ...SLOW_UNIT_FILES, ...SLOWEST_FILES];
