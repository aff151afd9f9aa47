/** The rule that finds the Vitest files of a checkout that use only the public interface. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

/** The library, and the helper that runs the CLI in the test's process. The current build replaces both. */
export const ENTRY_POINT = /^src\/index\.ts$|^test\/support\/(clients\/)?client-cli\.ts$/;
const STARTS_CLI = /\bmain\.cjs\b/;
/**
 * With these, a test assembles a node or a command from its parts, or reads a node's storage. Its other imports from src/, such as the wire
 * codec for its raw client, stay those of the release.
 */
const INTERNAL_PARTS = /^(scripts|bench)\/|^src\/(node\.ts|node\/(?!node-clients)|cli\/|local\/|io\/|raft\/)/;
/** The layout of the bundle, its classes and tables, its calls to Node.js and the repository's own commands are not public. */
const USES_INTERNALS =
  /dist\/(src|scripts)\/|load\.cjs|syncBuiltinESMExports|supportedFeatures\[|\bvi\.(mock|doMock)\(|spyOn\(\w+\.prototype|'(npm|git)'/;
const NEEDS_OTHER_TOOLS =
  /\b(prepare[A-Z]\w*|firstMissing|builtPackages)\(|'playwright-core'|\/(support|clients)\/browser\.ts'/;
/** These generate load or inputs for minutes, or are the release tests themselves. */
const OTHER_SUITES = /^test\/(cost|fuzz|release|compat\/(bench|released))\//;
const IS_LONG_RUN = /\b[A-Z]+_ROUNDS\b/;
const IMPORT = /^(?:import|export) (type )?[^;=]*?from '(\.[^']*)';/gm;

/** Returns each file's path, with its text and then those of its helpers outside test/support. */
export function publicTests(root: string): Map<string, string[]> {
  const read = (path: string): string => (existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : '');
  const tests = new Map<string, string[]>();
  for (const name of readdirSync(join(root, 'test'), { recursive: true, encoding: 'utf8' }).sort()) {
    const file = `test/${name}`;
    if (!file.endsWith('.test.ts') || OTHER_SUITES.test(file)) continue;
    const reached = new Set([file]);
    for (const path of reached) {
      if (!path.startsWith('test/') || ENTRY_POINT.test(path)) continue;
      for (const [, isType, target] of read(path).matchAll(IMPORT)) {
        if (!isType) reached.add(posix.join(path, '..', target!));
      }
    }
    const paths = [...reached];
    if (!paths.some((path) => ENTRY_POINT.test(path) || STARTS_CLI.test(read(path)))) continue;
    if (paths.some((path) => INTERNAL_PARTS.test(path))) continue;
    const texts = paths.filter((path) => /^test\/(?!support\/)/.test(path)).map(read);
    if (texts.some((text) => [USES_INTERNALS, NEEDS_OTHER_TOOLS, IS_LONG_RUN].some((rule) => rule.test(text))))
      continue;
    // A test of the manual also depends on the pages of its checkout.
    tests.set(file, file.startsWith('test/compat/readme/') ? [...texts, root] : texts);
  }
  return tests;
}
