/** Reads the manual and the examples of the last release from git, as a user has them after the changelog's upgrade steps. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { LAST_RELEASE } from '../../support/last-release.ts';
import { repositoryPath, run, runOrThrow, temporaryFolder } from '../../support/processes.ts';

interface Upgrade {
  readonly path: string;
  readonly before: string;
  readonly after: string;
  /** Some words of the step in CHANGELOG.md that asks for this edit. */
  readonly step: string;
}

/** The examples that an upgrade step changes. */
const UPGRADES: readonly Upgrade[] = [];

/** Returns a folder with the files of the last release. It is removed after the tests of the file. */
export async function checkOutLastRelease(): Promise<string> {
  if ((await run('git', ['cat-file', '-e', `${LAST_RELEASE}^{commit}`])).exitCode !== 0) {
    throw new Error(
      `These tests read release ${LAST_RELEASE} from git, but git cannot find that commit here. ` +
        'Use a full clone, run "git fetch --unshallow", or give actions/checkout "fetch-depth: 0".',
    );
  }
  const { path: root, remove } = temporaryFolder(LAST_RELEASE);
  // Vitest kills a worker that takes more than half a second to exit, which is too short to remove a checkout.
  afterAll(remove);
  const paths = ['README.md', 'docs', 'examples', 'test/compat/readme/readme.test.ts'];
  await runOrThrow('git', ['archive', '-o', join(root, 'files.tar'), LAST_RELEASE, '--', ...paths]);
  await runOrThrow('tar', ['-xf', 'files.tar'], { cwd: root });

  const changelog = readFileSync(join(repositoryPath, 'CHANGELOG.md'), 'utf8');
  for (const { path, before, after, step } of UPGRADES) {
    const parts = readFileSync(join(root, path), 'utf8').split(before);
    if (parts.length === 1) throw new Error(`${path} of the last release does not contain "${before}".`);
    if (!changelog.includes(step)) throw new Error(`CHANGELOG.md has no upgrade step with "${step}".`);
    writeFileSync(join(root, path), parts.join(after));
  }
  return root;
}

/** Returns the folders from which to run `paths`: the working tree, and the last release if they have changed since. */
export async function versionsOf(...paths: string[]): Promise<[version: string, root: string][]> {
  const { exitCode } = await run('git', ['diff', '--quiet', LAST_RELEASE, '--', ...paths]);
  const current: [string, string] = ['the working tree', repositoryPath];
  return exitCode === 0 ? [current] : [current, ['the last release', await checkOutLastRelease()]];
}
