/** Decides whether a broker that a command reaches without an address belongs to the current directory's project. */
import { pathOutside } from '../io/path-outside.ts';
import { attempt } from '../io/process-identity.ts';
import { repositoryRoot } from '../io/repository-root.ts';

/** The project is the Git repository. Without one, it is the current directory with its parents and its subfolders. */
export function isInThisProject(startedIn: string): boolean {
  // The paths cannot be compared if the working directory was deleted.
  const isInside = attempt(() => {
    const root = repositoryRoot('.');
    if (root !== null) return pathOutside(root, startedIn) === null;
    return pathOutside('.', startedIn) === null || pathOutside(startedIn, '.') === null;
  });
  return isInside === true;
}
