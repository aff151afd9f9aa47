// Runs Maven on a project that depends on the built Java packages.
import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { builtPackages, environmentWithoutNode } from './packages.ts';
import { runOrThrow, temporaryFolder } from './processes.ts';

/** Runs `mvn` in a project's folder, and returns its output. */
export type Maven = (project: string, args: readonly string[]) => Promise<string>;

/**
 * Maven never fetches a release again once it is in the local repository, so it would keep using an earlier build of
 * dev.ottla. This local repository shares everything else with the user's, which saves the downloads.
 */
function repositoryWithoutOttla(path: string): string {
  const shared = join(homedir(), '.m2', 'repository');
  for (const group of ['com', 'io', 'net', 'org']) mkdirSync(join(shared, group), { recursive: true });
  mkdirSync(path);
  for (const name of readdirSync(shared)) if (name !== 'dev') symlinkSync(join(shared, name), join(path, name));
  return path;
}

/** Builds the Java packages. A project finds them at the URL in the property `ottla.repository`. */
export async function builtMaven(): Promise<Maven> {
  const built = pathToFileURL(join(await builtPackages('java'), 'maven'));
  const folder = temporaryFolder('maven').path;
  const local = repositoryWithoutOttla(join(folder, 'repository'));
  const env = {
    MAVEN_OPTS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC',
    ...environmentWithoutNode(),
    OTTLA_CACHE_DIR: join(folder, 'cache'),
  };
  const options = ['-B', '--no-transfer-progress', `-Dmaven.repo.local=${local}`, `-Dottla.repository=${built}`];
  return (project, args) => runOrThrow('mvn', [...options, ...args], { cwd: project, env, timeoutMs: 900_000 });
}
