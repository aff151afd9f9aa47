/** Resolves the `from` option of `Broker.start`. */
import { errorMessage } from '../base/error-text.ts';
import { NodeFileSystem } from '../io/node-file-system.ts';
import { CopyMarker } from '../node/copy-marker.ts';
import { StartError } from '../node/public-errors.ts';
import { contentOf, type StoredSnapshot, snapshotHandle } from '../toolkit/control-api/reset/stored-snapshot.ts';
import { fittedTo } from '../toolkit/control-api/snapshots/copy-snapshot.ts';
import { importSnapshot, isExported } from '../toolkit/control-api/snapshots/exported-snapshot.ts';
import { downloadOf } from '../toolkit/public/snapshot-origins.ts';
import type { ExportedSnapshot, Snapshot } from '../toolkit/public/snapshots.ts';
import { invalidOption } from './checked-options.ts';
import { isFormatted } from './formatted-directory.ts';
import { loadSnapshotFile } from './snapshot-file.ts';

/** Returns the content to copy into brokers with these IDs. Rejects with StartError. */
export async function snapshotOption(
  from: Snapshot | ExportedSnapshot | string,
  brokers: { readonly count: number; readonly firstId: number },
): Promise<StoredSnapshot> {
  if (typeof from === 'string') return fittedTo(brokers, loadSnapshotFile(from).stored);
  const fitted = fittedTo(brokers, await storedSnapshot(from));
  // This registers the ID, so that the copy's `reset` accepts the original snapshot.
  if (!isExported(from)) snapshotHandle(from.id, fitted);
  return fitted;
}

async function storedSnapshot(from: Snapshot | ExportedSnapshot): Promise<StoredSnapshot> {
  if (isExported(from)) return imported(from);
  const content = contentOf(from);
  if (content !== undefined) return content;
  const download = downloadOf(from);
  if (download === undefined) {
    throw invalidOption(
      "'from' must be the object that snapshot() returned in this process, or a result of exportSnapshot(). A copy of " +
        'the first has only the ID, so use exportSnapshot() to hand a snapshot to another process',
    );
  }
  const exported = await download().catch((cause: unknown) => {
    throw new StartError(`The snapshot in 'from' could not be downloaded from its broker: ${errorMessage(cause)}`, {
      cause,
    });
  });
  return imported(exported);
}

/** Returns a directory that already has data. Throws StartError if that data is an unfinished copy. */
export function usedDirectory(directories: readonly string[]): string | undefined {
  for (const directory of directories) new CopyMarker(new NodeFileSystem(), directory).assertAbsent();
  return directories.find(isFormatted);
}

function imported(exported: ExportedSnapshot): StoredSnapshot {
  try {
    return importSnapshot("'from'", exported);
  } catch (error) {
    throw invalidOption(errorMessage(error));
  }
}
