/**
 * `npm run bench -- --profile <name>` runs only Ottla, with V8's profilers enabled in each broker process. They write a .cpuprofile and a
 * .heapprofile when the process exits.
 */
import { mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { repositoryPath } from '../../test/support/processes.ts';
import { resultsPath } from '../report/results.ts';

let folder: string | null = null;

export function isProfiling(): boolean {
  return folder !== null;
}

/** Enables profiling for every Ottla process that starts later, and returns the folder of the profiles. */
export function startProfiling(bench: string): string {
  folder = join(resultsPath, 'profiles', bench);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  return folder;
}

/** Returns the Node.js options for profiling, or an empty list if profiling is off. */
export function profileArguments(): string[] {
  if (folder === null) return [];
  return ['--cpu-prof', '--heap-prof', `--cpu-prof-dir=${folder}`, `--heap-prof-dir=${folder}`];
}

export function printProfiles(): void {
  if (folder === null) return;
  console.log('\nOpen in the Performance and Memory panels of Chrome’s developer tools, or in speedscope.app:');
  const profiles = readdirSync(folder).filter((name) => name.endsWith('profile'));
  for (const name of profiles.sort()) console.log(`  ${relative(repositoryPath, join(folder, name))}`);
}
