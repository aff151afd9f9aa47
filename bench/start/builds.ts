// The builds that benchmarks compare: the working tree, and the last release as its own lock file and build script make it.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { LAST_RELEASE } from '../../test/support/last-release.ts';
import { repositoryPath, run, runOrThrow } from '../../test/support/processes.ts';
import { cached } from '../../test/support/toolchain.ts';

export interface Build {
  readonly name: string;
  /** The folder that holds package.json and dist/. */
  readonly root: string;
}

export const WORKING_TREE: Build = { name: 'working tree', root: repositoryPath };

class MissingCommitError extends Error {}

export const mainOf = ({ root }: Build): string => join(root, 'dist', 'bundle', 'main.cjs');

async function buildRelease(root: string): Promise<void> {
  if ((await run('git', ['cat-file', '-e', `${LAST_RELEASE}^{commit}`])).exitCode !== 0) throw new MissingCommitError();
  console.error(`Building the last release in ${root}. Later runs reuse it.`);
  const archive = join(root, 'source.tar');
  const options = { cwd: root, timeoutMs: 600_000 };
  await runOrThrow('git', ['archive', '--output', archive, LAST_RELEASE]);
  await runOrThrow('tar', ['-xf', archive], options);
  rmSync(archive);
  await runOrThrow('npm', ['ci', '--include=dev', '--ignore-scripts', '--no-audit', '--no-fund'], options);
  await runOrThrow(process.execPath, [join('scripts', 'build.js')], options);
}

/** Returns the last release, or prints why it cannot be built and returns null. */
export async function releasedBuild(): Promise<Build | null> {
  try {
    // A build includes V8's code cache, which is valid for only one version of Node.js.
    const root = await cached(`release-${LAST_RELEASE}`, [process.version], buildRelease);
    return { name: LAST_RELEASE, root };
  } catch (error) {
    if (!(error instanceof MissingCommitError)) throw error;
    console.error(
      `Release ${LAST_RELEASE} is not measured, because git cannot find that commit. Use a full clone, or run "git fetch --unshallow".`,
    );
    return null;
  }
}
