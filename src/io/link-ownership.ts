/**
 * Decides whether the target of a symbolic link in a data directory is that directory's own. The directory may have come
 * with a cloned repository, so a link may lead anywhere, including into another project's data. Only an own target may
 * be changed or removed:
 *
 *     a partition's folder      holds the topic ID that the cluster metadata has for the partition
 *     the metadata log's folder is unused, or holds a metadata log and the data directory is formatted
 *     a cluster member's folder is unused, or is formatted with the cluster's ID
 *     a segment or an index     has the link's name, and is not in another log's folder
 *     anything else             is never own, which includes every leftover (`-delete`, `.swap`, `.tmp`, …)
 *
 * A segment has no topic ID, so a file of its name counts as moved there if its folder has neither partition.metadata nor
 * leader-epoch-checkpoint. A directory whose meta.properties is a copy of another's counts as the same broker.
 *
 * Files pass this check in node-file-system.ts. Folders pass it before they are opened and before they are emptied.
 */
import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathKey } from '../base/same-path.ts';
import { ONE_UUID, type Uuid } from '../base/uuid.ts';
import { readLimited } from './limited-read.ts';

/** What the caller takes the link for. */
export type LinkClaim =
  | { readonly kind: 'file' }
  | { readonly kind: 'partition'; readonly topicId: Uuid }
  | { readonly kind: 'metadata-log' }
  | { readonly kind: 'member'; readonly clusterId: string };

const SEGMENT_FILE = /^\d{20}\.(log|index|timeindex|txnindex)$/;
const PARTITION_FOLDER = /-\d+(\.[0-9a-f]{32}-\w+)?$/;
const LEFTOVER_FOLDER = /\.[0-9a-f]{32}-(delete|stray)$/;
const QUORUM_FILE = /^(quorum-state|\d{20}-\d{10}\.checkpoint)$/;
/** What a new volume, a file manager, Git or a start that failed early leaves in a folder that is otherwise unused. */
const PLACEHOLDER = /^(lost\+found|\.DS_Store|Thumbs\.db|desktop\.ini|\.(gitkeep|keep|gitignore)|\.lock(\..+)?)$/;
const ID_FILE_BYTES_MAX = 64 * 1024;

/** The data directories that the user named, with one entry for each start that uses them. */
const namedDirectories = new Set<readonly string[]>();

/** Lets these directories take their identity from a linked meta.properties, until the returned function is called. */
export function trustNamedDirectories(paths: readonly string[]): () => void {
  const entry = paths.map(pathKey);
  namedDirectories.add(entry);
  return () => void namedDirectories.delete(entry);
}

/** `link` must be a symbolic link whose target exists. */
export function ownsTarget(link: string, claim: LinkClaim): boolean {
  const target = fs.realpathSync.native(link);
  switch (claim.kind) {
    case 'file':
      return ownsSegment(link, target);
    case 'partition':
      return !LEFTOVER_FOLDER.test(link) && topicIdOf(target) === claim.topicId && !isInOtherNode(link, target);
    case 'metadata-log':
      return !isInOtherNode(link, target) && (isUnused(target) || (isFormatted(dirname(link)) && isQuorumLog(target)));
    case 'member':
      return isUnused(target) || propertyOf(target, 'cluster.id') === claim.clusterId;
  }
}

function ownsSegment(link: string, target: string): boolean {
  // A segment that retention has just renamed may still be synced.
  if (!SEGMENT_FILE.test(basename(target)) || basename(target) !== basename(link, '.deleted')) return false;
  const folder = dirname(target);
  const topicId = topicIdOf(folder);
  if (isFormatted(dirname(folder)) && (topicId !== null || PARTITION_FOLDER.test(folder))) return false;
  if (topicId === null) return !fs.existsSync(join(folder, 'leader-epoch-checkpoint'));
  // All metadata logs have the same topic ID, so it proves nothing.
  return topicId !== ONE_UUID && topicId === topicIdOf(dirname(link));
}

/**
 * Whether the target is in the data directory of another cluster or node. A known topic ID does not rule that out,
 * because the metadata log may itself have been copied from there through links. A linked meta.properties counts
 * only in a directory that the user named, because a clone that links to another project's files looks the same.
 */
function isInOtherNode(link: string, target: string): boolean {
  const [here, there] = [dirname(link), dirname(target)];
  if (!isFormatted(there)) return false;
  const properties = fs.lstatSync(join(here, 'meta.properties'), { throwIfNoEntry: false });
  if (properties?.isFile() !== true && !mayHaveMoved({ here, there })) return fs.realpathSync.native(here) !== there;
  return ['cluster.id', 'node.id'].some((id) => propertyOf(there, id) !== propertyOf(here, id));
}

/** A directory with a separate metadata log is another broker's, and not the place to which this one's files moved. */
function mayHaveMoved({ here, there }: Readonly<Record<'here' | 'there', string>>): boolean {
  const isNamed = [...namedDirectories].some((paths) => paths.includes(pathKey(here)));
  const logs = [here, there].map((directory) => join(directory, '__cluster_metadata-0'));
  const [own, other] = logs.map((log) => (fs.existsSync(log) ? fs.realpathSync.native(log) : null));
  return isNamed && (other === null || own === other);
}

/** Returns the formatted directory into which this one's metadata log is linked. A broker could start there too. */
export function linkedDataDirectory(directory: string): string | null {
  const log = join(directory, '__cluster_metadata-0');
  if (!fs.existsSync(log)) return null;
  const there = dirname(fs.realpathSync.native(log));
  const isElsewhere = there !== fs.realpathSync.native(directory) && isFormatted(there);
  return isElsewhere && ownsTarget(log, { kind: 'metadata-log' }) ? there : null;
}

function isQuorumLog(folder: string): boolean {
  const topicId = topicIdOf(folder);
  return topicId === null ? namesIn(folder)?.some((name) => QUORUM_FILE.test(name)) === true : topicId === ONE_UUID;
}

const isUnused = (folder: string): boolean => namesIn(folder)?.every((name) => PLACEHOLDER.test(name)) === true;
const isFormatted = (directory: string): boolean => fs.existsSync(join(directory, 'meta.properties'));
const namesIn = (path: string): string[] | null => (fs.statSync(path).isDirectory() ? fs.readdirSync(path) : null);

function topicIdOf(folder: string): Uuid | null {
  return /^topic_id: (\S{22})\s*$/m.exec(textOf(join(folder, 'partition.metadata')))?.[1] ?? null;
}

function propertyOf(directory: string, name: string): string | null {
  const line = new RegExp(`^\\s*${name}\\s*[=:]\\s*(.*)`, 'm').exec(textOf(join(directory, 'meta.properties')));
  return line?.[1]?.replace(/\\(.)/g, '$1') ?? null;
}

/** Returns an empty string unless the path is a regular file that is small enough to hold only IDs. */
function textOf(path: string): string {
  const stat = fs.existsSync(path) ? fs.statSync(path) : null;
  return stat?.isFile() && stat.size <= ID_FILE_BYTES_MAX ? readLimited(path, ID_FILE_BYTES_MAX).toString() : '';
}
