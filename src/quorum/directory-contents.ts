/** Distinguishes the files that a broker writes into a data directory from all other files. */
import { sep } from 'node:path';
import type { Logger } from '../base/logger.ts';
import { pathKey } from '../base/same-path.ts';
import { CLUSTER_METADATA_TOPIC } from '../base/topic-name.ts';
import type { FileSystem } from '../io/file-system.ts';
import { META_PROPERTIES } from '../log/directory/directory-files.ts';
import {
  CLEAN_SHUTDOWN_MARKER,
  CLEANER_OFFSET_CHECKPOINT,
  holdsLog,
  LOCK_FILE,
  LOG_START_OFFSET_CHECKPOINT,
  parseDirectoryName,
  RECOVERY_POINT_CHECKPOINT,
  REPLICATION_OFFSET_CHECKPOINT,
  SAVED_RECORDS_FOLDER,
} from '../log/log-files.ts';
import { BOOTSTRAP_CHECKPOINT } from './format.ts';

/** The file that marks the directory of a local cluster, just as `meta.properties` marks a broker's directory. */
export const CLUSTER_FILE = 'cluster.json';
/** The file in which a broker that met its cluster at the ZooKeeper stand-in remembers its peers. */
export const PEERS_FILE = 'ottla-peers.json';
/** The file that exists while a snapshot is being copied into the directory. */
export const COPY_MARKER_FILE = 'unfinished-copy.txt';

/**
 * The files that are generated for `--tls` and `--user`. The client settings are written to `client.properties`, or to
 * `ottla-client.properties` if that name is taken.
 */
export const CA_CERTIFICATE_FILE = 'ottla-ca.pem';
export const CA_KEY_FILE = 'ottla-ca.key';
export const BROKER_KEY_STORE_FILE = 'ottla-broker.pem';
export const CLIENT_PROPERTIES_FILES = ['client.properties', 'ottla-client.properties'] as const;

/** The files of `--kerberos`. Where there are two names, the second is used if the first is taken. */
export const KDC_STATE_FILE = 'ottla-kdc.json';
export const TICKET_CACHE_FILE = 'ottla-krb5.ccache';
export const CLI_PROPERTIES_FILE = 'ottla-cli.properties';
export const KRB5_CONF_FILES = ['krb5.conf', 'ottla-krb5.conf'] as const;
export const LIBRDKAFKA_FILES = ['librdkafka.properties', 'ottla-librdkafka.properties'] as const;
/** The first group is the user's name. */
export const KEYTAB_FILE = /^ottla-([\w.+-]+)(?:~\d+)?\.keytab$/;

/** The file in which a broker remembers which records were loaded or emptied. */
export const BOUNDARIES_FILE = 'ottla-boundaries.json';

/** The file that lists the logs which a broker has created. */
export const CREATED_LOGS_FILE = 'ottla-logs.txt';

/** The secret from which `--oidc` derives its signing key. */
export const OIDC_SECRET_FILE = 'ottla-oidc.key';

export const BROKER_FILES: ReadonlySet<string> = new Set([
  CA_CERTIFICATE_FILE,
  CA_KEY_FILE,
  BROKER_KEY_STORE_FILE,
  ...CLIENT_PROPERTIES_FILES,
  OIDC_SECRET_FILE,
  KDC_STATE_FILE,
  TICKET_CACHE_FILE,
  CLI_PROPERTIES_FILE,
  ...KRB5_CONF_FILES,
  ...LIBRDKAFKA_FILES,
  META_PROPERTIES,
  CLUSTER_FILE,
  PEERS_FILE,
  BOUNDARIES_FILE,
  CREATED_LOGS_FILE,
  COPY_MARKER_FILE,
  BOOTSTRAP_CHECKPOINT,
  CLEAN_SHUTDOWN_MARKER,
  CLEANER_OFFSET_CHECKPOINT,
  LOG_START_OFFSET_CHECKPOINT,
  RECOVERY_POINT_CHECKPOINT,
  REPLICATION_OFFSET_CHECKPOINT,
]);
/**
 * A directory that contains only these entries counts as empty. Such entries come from formatting a new volume, from
 * file managers, or from keeping an empty directory in git.
 */
const PLACEHOLDERS: ReadonlySet<string> = new Set([
  'lost+found',
  '.DS_Store',
  'Thumbs.db',
  '.gitkeep',
  '.keep',
  '.gitignore',
]);
const EXAMPLES_MAX = 3;

/** Whether the entry `name` of `directory` is one that a broker writes. */
export function isBrokerEntry(fileSystem: FileSystem, directory: string, name: string): boolean {
  const file = name.replace(/(\.tmp)+$/, '');
  if (BROKER_FILES.has(file) || KEYTAB_FILE.test(file) || name === LOCK_FILE || name.startsWith(`${LOCK_FILE}.`)) {
    return true;
  }
  if (name === SAVED_RECORDS_FOLDER) return true;
  const parsed = parseDirectoryName(name);
  if (parsed.kind === 'other') return false;
  try {
    const names = fileSystem.list(`${directory}/${name}`);
    return parsed.topic === CLUSTER_METADATA_TOPIC || names.length === 0 || holdsLog(names);
  } catch {
    // The entry is named like a partition directory, but it is a file or cannot be read.
    return false;
  }
}

/** Returns the entries of `directory` that no broker wrote. Entries that contain one of `ownPaths` are omitted. */
export function foreignEntries(fileSystem: FileSystem, directory: string, ownPaths: readonly string[]): string[] {
  const isOwn = (name: string): boolean =>
    ownPaths.some((path) => (pathKey(path) + sep).startsWith(pathKey(`${directory}/${name}`) + sep));
  try {
    return fileSystem
      .list(directory)
      .filter((name) => !PLACEHOLDERS.has(name) && !isOwn(name) && !isBrokerEntry(fileSystem, directory, name));
  } catch {
    // Either the directory does not exist yet, or it is unusable. If it is unusable, formatting will report the reason.
    return [];
  }
}

export const NON_EMPTY_WARNING =
  'formatting a directory that is not empty; its files are kept, but the broker writes its own beside them';

/**
 * Warns if `directory` contains files that no broker wrote, because many projects already use `./data` for something
 * else. Call this before `directory` is formatted.
 */
export function warnOfForeignEntries(
  { fileSystem, logger }: { readonly fileSystem: FileSystem; readonly logger: Logger },
  directory: string,
  ownPaths: readonly string[],
): void {
  const entries = foreignEntries(fileSystem, directory, ownPaths);
  if (entries.length === 0) return;
  logger.warn(`${NON_EMPTY_WARNING} (choose another with --data-dir, dataDir or log.dirs)`, {
    path: directory,
    entries: entries.length,
    examples: entries.slice(0, EXAMPLES_MAX),
  });
}
