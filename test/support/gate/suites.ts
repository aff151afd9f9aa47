// A test's folder decides which command runs it, and its text decides whether it gets a process of its own.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The slowest files, which start first. */
export const SLOWEST_FILES = [
  'test/compat/platforms/windows-readme.test.ts',
  'test/compat/platforms/windows-guides.test.ts',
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

/** The tests of the commands that find a broker's process. The core repeats them with the mechanism of macOS. */
export const WITHOUT_PROC_FILES = [
  'test/crash/detach.test.ts',
  'test/crash/find-cluster.test.ts',
  'test/crash/terminal.test.ts',
  'test/crash/whose-broker.test.ts',
  'test/integration/cli/kafka-script-names.test.ts',
];

/**
 * A file that patches or measures its process must not share that process with other files. Vitest restores spies after each file,
 * so only those on `process` count, which would also see the warnings of other files.
 * A fixture's broker runs until its worker ends.
 */
const USES_PROCESS_STATE = [
  /\bvi\.(spyOn\(process\b|useFakeTimers\(|setSystemTime\(|stub\w+\()/,
  /\bprocess\.(memoryUsage|chdir|on|once)\b|\bprocess\.env\S+ = /,
  /\/proc\/self|node:v8|syncBuiltinESMExports/,
  /^import .* from 'ottla\/vitest';$/m,
];
export const MOCKS_MODULES = /\bvi\.(mock|doMock)\(/;

/** Paths are relative to `root` and use forward slashes. */
export function findSuites(root: string): Record<'quick' | 'integration' | 'compat' | 'log', string[]> {
  const files = readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' })
    .map((path) => `test/${path.replaceAll('\\', '/')}`)
    .filter((path) => path.endsWith('.test.ts') && !path.includes('/node_modules/'))
    .sort();
  const matching = (pattern: RegExp): string[] => files.filter((path) => pattern.test(path));
  return {
    quick: matching(/^test\/(unit|golden|e2e)\//),
    integration: matching(/^test\/integration\//),
    compat: matching(/^test\/(?!(unit|golden|e2e|integration)\/)/),
    log: matching(/^test\/(unit|integration)\/log\//),
  };
}

/** Most files share worker processes, because importing the broker again for every file would take longer than the tests. */
export function isolationOf(path: string): 'shared' | 'isolated' | 'mocking' {
  const text = readFileSync(path, 'utf8');
  if (MOCKS_MODULES.test(text)) return 'mocking';
  return USES_PROCESS_STATE.some((pattern) => pattern.test(text)) ? 'isolated' : 'shared';
}
