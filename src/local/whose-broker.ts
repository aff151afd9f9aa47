/** Decides whether a broker that a command reaches without an address belongs to the current directory's project. */
import { dirname, resolve } from 'node:path';
import { pathOutside } from '../io/path-outside.ts';
import { attempt } from '../io/process-identity.ts';
import { repositoryRoot } from '../io/repository-root.ts';

/** The project is the Git repository. Without one, it is the current directory with its parents and its subfolders. */
export function isInThisProject(startedIn: string): boolean {
  // The paths cannot be compared if the working directory was deleted.
  const isInside = attempt(() => {
    const root = repositoryRoot('.');
    return root === null
      ? pathOutside('.', startedIn) === null || isWithin(startedIn)
      : pathOutside(root, startedIn) === null;
  });
  return isInside === true;
}

/** Whether the directory is the current one or one of its parents. */
export function isWithin(directory: string): boolean {
  return attempt(() => pathOutside(directory, '.') === null) === true;
}

/** Whether a broker was started in a parent directory, and none of the other `brokerParents` is nearer. */
export function isNearestParent(startedIn: string, brokerParents: readonly string[]): boolean {
  return isWithin(startedIn) && brokerParents.every((parent) => pathOutside(parent, startedIn) === null);
}

export function parentDirectories(): string[] {
  const parents: string[] = [];
  attempt(() => {
    for (let path = resolve('.'); path !== dirname(path); path = dirname(path)) parents.push(dirname(path));
  });
  return parents;
}
