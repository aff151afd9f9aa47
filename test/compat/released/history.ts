/** Reads the released commits from git. */
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { releases } from '../../release/fixture.ts';
import { run, runOrThrow, temporaryFolder } from '../../support/processes.ts';

for (const release of releases) {
  if ((await run('git', ['cat-file', '-e', `${release}^{commit}`])).exitCode === 0) continue;
  throw new Error(
    `These tests read release ${release} from git, but git cannot find that commit here. ` +
      'Use a full clone, run "git fetch --unshallow", or give actions/checkout "fetch-depth: 0".',
  );
}

export const newestFirst: string[] = (await runOrThrow('git', ['rev-list', '--no-walk', ...releases, '--']))
  .trim()
  .split('\n')
  .map((commit) => releases.find((release) => commit.startsWith(release))!);

/** Returns a folder with the files of a release. It is removed after the tests of the file. */
export async function checkOut(release: string, ...paths: string[]): Promise<string> {
  const { path, remove } = temporaryFolder(release);
  // Vitest kills a worker that takes more than half a second to exit, which is too short to remove a checkout.
  afterAll(remove);
  await runOrThrow('git', ['archive', '-o', join(path, 'files.tar'), release, '--', ...paths]);
  await runOrThrow('tar', ['-xf', 'files.tar'], { cwd: path });
  return path;
}
