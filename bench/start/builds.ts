// The builds that benchmarks compare: the working tree, and each release as its own lock file and build script make it.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryPath, run, runOrThrow } from '../../test/support/processes.ts';
import { cached } from '../../test/support/toolchain.ts';

export interface Build {
  readonly name: string;
  /** The folder that holds package.json and dist/. */
  readonly root: string;
}

export const WORKING_TREE: Build = { name: 'working tree', root: repositoryPath };

/** A start may take at most a quarter longer than it did in this release. */
export const BASELINE = '95cfd12';

const RELEASES: readonly string[] = [
  '95cfd122f35fbd4a1d02cf32d5434faaef57e356',
  '35aa0e6200975cf5a58c77d5c30353a4211f1dbf',
];

class MissingCommitError extends Error {}

export const mainOf = ({ root }: Build): string => join(root, 'dist', 'bundle', 'main.cjs');

async function buildRelease(commit: string, root: string): Promise<void> {
  if ((await run('git', ['cat-file', '-e', `${commit}^{commit}`])).exitCode !== 0) throw new MissingCommitError();
  console.error(`Building a release in ${root}. Later runs reuse it.`);
  const archive = join(root, 'source.tar');
  const options = { cwd: root, timeoutMs: 600_000 };
  await runOrThrow('git', ['archive', '--output', archive, commit]);
  await runOrThrow('tar', ['-xf', archive], options);
  rmSync(archive);
  await runOrThrow('npm', ['ci', '--include=dev', '--ignore-scripts', '--no-audit', '--no-fund'], options);
  await runOrThrow(process.execPath, [join('scripts', 'build.js')], options);
}

/** Returns the releases that are cached or can be built, and prints a message for each of the others. */
export async function releasedBuilds(commits: readonly string[] = RELEASES): Promise<Build[]> {
  const builds: Build[] = [];
  for (const commit of commits) {
    const name = commit.slice(0, BASELINE.length);
    try {
      // A build includes V8's code cache, which is valid for only one version of Node.js.
      const root = await cached(`release-${name}`, [commit, process.version], (path) => buildRelease(commit, path));
      builds.push({ name, root });
    } catch (error) {
      if (!(error instanceof MissingCommitError)) throw error;
      console.error(
        `Release ${name} is not measured, because git cannot find that commit. Use a full clone, or run "git fetch --unshallow".`,
      );
    }
  }
  return builds;
}
