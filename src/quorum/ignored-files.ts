/**
 * Keeps a broker's files out of Git in a directory that Ottla did not create, and that may hold a project's own files.
 * Git does not track folders, so a partition is covered by the names of its files. A pattern for the folder would also
 * match the project's `2024-01/`.
 */
import type { FileSystem } from '../io/file-system.ts';
import { GITIGNORE, IGNORE_EVERYTHING } from '../io/make-directory.ts';
import { NodeFileSystem } from '../io/node-file-system.ts';
import { LOCK_FILE, LOG_FOLDER_PATTERNS, SAVED_RECORDS_FOLDER } from '../log/log-files.ts';
import { BROKER_FILES, KEYTAB_FILE } from './directory-contents.ts';

const HEADING = '# The records, keys and passwords of Ottla';
const KEYTAB_PATTERN = 'ottla-*.keytab';

/** Call this when `directory` is formatted. It never throws. */
export function ignoreBrokerFiles(fileSystem: FileSystem, directory: string): void {
  // A name with a prefixed alternative, such as client.properties, may be the project's until Ottla creates the file.
  const files = [...BROKER_FILES].filter((name) => !BROKER_FILES.has(`ottla-${name}`));
  addPatterns(fileSystem, directory, [
    ...[...files, KEYTAB_PATTERN, 'unfinished-seeds.json'].flatMap(withTemporaryName),
    LOCK_FILE,
    `${LOCK_FILE}.*`,
    `${SAVED_RECORDS_FOLDER}/`,
    ...LOG_FOLDER_PATTERNS.map((pattern) => `*-[0-9]*/${pattern}`),
  ]);
}

/** Ignores the files that `write` creates, also in a directory that Apache Kafka formatted or whose data is committed. */
export function ignoringNewSecrets(directory: string, write: () => void): void {
  const fileSystem = new NodeFileSystem();
  const before = new Set(fileSystem.list(directory));
  try {
    write();
  } finally {
    const created = fileSystem.list(directory).filter((name) => !before.has(name));
    const names = created.filter((name) => BROKER_FILES.has(name));
    if (created.some((name) => KEYTAB_FILE.test(name))) names.push(KEYTAB_PATTERN);
    addPatterns(fileSystem, directory, names.flatMap(withTemporaryName));
  }
}

function withTemporaryName(name: string): string[] {
  return [name, `${name}.tmp`];
}

function addPatterns(fileSystem: FileSystem, directory: string, patterns: readonly string[]): void {
  if (!(fileSystem instanceof NodeFileSystem)) return;
  const path = `${directory}/${GITIGNORE}`;
  try {
    const hasFile = fileSystem.list(directory).includes(GITIGNORE);
    // Git does not follow such a link, and its target may be any file.
    if (hasFile && fileSystem.stat(path).isLink) return;
    // In Latin-1, the length of the text is that of the file.
    const text = hasFile ? fileSystem.readFile(path).toString('latin1') : '';
    if (text === IGNORE_EVERYTHING) return;

    const lines = new Set(text.split(/\r?\n/));
    const missing = patterns.map((pattern) => `/${pattern}`).filter((line) => !lines.has(line));
    if (missing.length === 0) return;
    const separator = text === '' || text.endsWith('\n') ? '' : '\n';
    const added = lines.has(HEADING) ? missing : [HEADING, ...missing];
    const file = fileSystem.open(path, 'write');
    try {
      file.writevSync([Buffer.from(`${separator}${added.join('\n')}\n`)], text.length);
    } finally {
      file.close();
    }
  } catch {
    // The directory is missing, and will ignore itself. Or it is unusable, which the caller's own writes report.
  }
}
