// Runs Maven on a project that depends on the built Java packages.

import { existsSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { useOwnBuild } from '../../.ci/own-build.ts';
import { builtPackages, environmentWithoutNode } from './packages.ts';
import { runOrThrow, temporaryFolder } from './processes.ts';

/** Runs `mvn` in a copy of a project, and returns its output. */
export type Maven = (project: string, args: readonly string[]) => Promise<string>;

/**
 * Maven never fetches a release again once it is in the local repository, so it would keep using an earlier build of
 * Ottla. This local repository shares everything else with the user's, which saves the downloads.
 */
function repositoryWithout(group: string, path: string): string {
  let shared = join(homedir(), '.m2', 'repository');
  let local = path;
  for (const name of ['com', 'io', 'net', 'org']) mkdirSync(join(shared, name), { recursive: true });
  for (const part of group.split('.')) {
    mkdirSync(local);
    const names = existsSync(shared) ? readdirSync(shared) : [];
    for (const name of names) if (name !== part) symlinkSync(join(shared, name), join(local, name));
    [shared, local] = [join(shared, part), join(local, part)];
  }
  return path;
}

/** Builds the Java packages, and returns Maven with them. */
export async function builtMaven(): Promise<Maven> {
  return mavenWith({ repository: join(await builtPackages('java'), 'maven'), group: 'dev.ottla' });
}

/** A project finds the folder `repository` at the URL in the property `ottla.repository`. */
export function mavenWith(packages: { repository: string; group: string; env?: NodeJS.ProcessEnv }): Maven {
  const built = pathToFileURL(packages.repository);
  const folder = temporaryFolder('maven').path;
  const local = repositoryWithout(packages.group, join(folder, 'repository'));
  const env = {
    MAVEN_OPTS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC',
    ...environmentWithoutNode(),
    OTTLA_CACHE_DIR: join(folder, 'cache'),
    ...packages.env,
  };
  const options = ['-B', '--no-transfer-progress', `-Dmaven.repo.local=${local}`, `-Dottla.repository=${built}`];
  return async (project, args) => {
    useOwnBuild(project, packages.group);
    return runOrThrow('mvn', [...options, ...args], { cwd: project, env, timeoutMs: 900_000 });
  };
}
