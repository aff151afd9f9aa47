/** Damages a partition's copy on the disk of a stopped node. The checkpoints of its log directory stay as they are. */
import type { SeededRandom } from '../fuzz/seeded-random.ts';
import type { SimulatedDisk } from '../support/disks/simulated-disk.ts';
import { segmentsIn } from './stored-records.ts';

export const DAMAGES = ['deleted copy', 'emptied copy', 'shortened copy', 'older copy'] as const;
export type Damage = (typeof DAMAGES)[number];

/** The files of a partition's directory, keyed by name. */
export type Backup = ReadonlyMap<string, Buffer>;

interface Copy {
  readonly disk: SimulatedDisk;
  readonly directory: string;
  readonly backup: Backup;
}

export function backUp(disk: SimulatedDisk, directory: string): Backup {
  const names = disk.exists(directory) ? disk.list(directory) : [];
  const files = names.filter((name) => !disk.stat(`${directory}/${name}`).isDirectory);
  return new Map(files.map((name) => [name, Buffer.from(disk.readFile(`${directory}/${name}`))]));
}

/** The damage is synced, so that a later power loss does not undo it. */
export function damage(kind: Damage, { disk, directory, backup }: Copy, random: SeededRandom): void {
  const segments = segmentsIn(disk, directory);
  switch (kind) {
    case 'deleted copy':
      disk.removeDirectory(directory);
      break;
    case 'emptied copy':
      for (const segment of segments) overwrite(disk, segment, Buffer.alloc(0));
      break;
    case 'shortened copy': {
      const segment = segments.findLast((path) => disk.stat(path).size > 0);
      if (segment === undefined) break;
      const bytes = disk.readFile(segment);
      overwrite(disk, segment, bytes.subarray(0, random.oneIn(2) ? -20 : random.nextInt(bytes.length)));
      break;
    }
    case 'older copy':
      disk.removeDirectory(directory);
      disk.makeDirectory(directory);
      for (const [name, bytes] of backup) overwrite(disk, `${directory}/${name}`, bytes);
      disk.syncDirectory(directory);
      break;
    default:
      kind satisfies never;
  }
  disk.syncDirectory(directory.slice(0, directory.lastIndexOf('/')));
}

function overwrite(disk: SimulatedDisk, path: string, bytes: Buffer): void {
  disk.writeFile(path, Buffer.from(bytes));
  const file = disk.open(path, 'write');
  file.syncSync();
  file.close();
}
