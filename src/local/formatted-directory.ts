import { NodeFileSystem } from '../io/node-file-system.ts';
import { META_PROPERTIES } from '../log/directory/directory-files.ts';
import { CLUSTER_FILE } from '../quorum/directory-contents.ts';

/** Whether the directory already belongs to a broker or to a local cluster. */
export function isFormatted(path: string): boolean {
  const fileSystem = new NodeFileSystem();
  return [META_PROPERTIES, CLUSTER_FILE].some((name) => fileSystem.exists(`${path}/${name}`));
}
