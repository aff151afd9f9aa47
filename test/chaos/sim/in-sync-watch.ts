/**
 * Who is in sync, or eligible to lead (KIP-966), as the committed metadata has it, has all that is committed: it may be the leader
 * any moment. Looked at when the one or the other changes, also of nodes that do not run.
 *
 * The in-sync replicas that a leader goes by are never fewer than those that are committed, for it counts with those that it asked
 * for, and is told later when some are taken out. Who lost power where records are not synced has whatever it has, until it has
 * registered again, which takes it out. Who has registered without the directory of a replica stays eligible, for the disk may come back,
 * and is not elected meanwhile: that would make it one of those in sync, which are looked at.
 */
import { isOnlineDirectory } from '../../../src/metadata/directory-id.ts';
import * as header from '../../../src/wire/records/record-batch.ts';
import type { SimulatedDisk } from '../../support/disks/simulated-disk.ts';
import { LOSSY_TOPIC } from './administrator.ts';
import { logOf } from './history.ts';
import type { PartitionModel } from './metadata-watch.ts';
import type { SimulatedCluster } from './simulated-cluster.ts';

export class InSyncWatch {
  readonly #cluster: SimulatedCluster;
  readonly #committedEndOffset: (log: string) => number;
  readonly #isCurrent: (partition: PartitionModel) => boolean;
  readonly #violated: (text: string) => void;
  readonly #changed = new Set<PartitionModel>();
  readonly #forgetful = new Set<number>();
  /** By node, as it has registered them. */
  readonly #logDirs = new Map<number, readonly string[]>();

  constructor(options: {
    readonly cluster: SimulatedCluster;
    readonly committedEndOffset: (log: string) => number;
    /** Not of a topic that is gone. */
    readonly isCurrent: (partition: PartitionModel) => boolean;
    readonly violated: (text: string) => void;
  }) {
    this.#cluster = options.cluster;
    this.#committedEndOffset = options.committedEndOffset;
    this.#isCurrent = options.isCurrent;
    this.#violated = options.violated;
  }

  /** Its replicas, or what is committed. */
  changed(partition: PartitionModel): void {
    if (partition.topic !== LOSSY_TOPIC) this.#changed.add(partition);
  }

  hasForgotten(nodeId: number): void {
    this.#forgetful.add(nodeId);
  }

  registered(nodeId: number, logDirs: readonly string[]): void {
    this.#logDirs.set(nodeId, logDirs);
    this.#forgetful.delete(nodeId);
  }

  get hasChanges(): boolean {
    return this.#changed.size > 0;
  }

  /** To be called while all of the committed metadata is known. */
  check(): void {
    for (const partition of this.#changed) if (this.#isCurrent(partition)) this.#check(partition);
    this.#changed.clear();
  }

  #check(partition: PartitionModel): void {
    const { isr, replicas, directories } = partition;
    const elr = partition.elr.filter((nodeId) =>
      isOnlineDirectory(directories[replicas.indexOf(nodeId)]!, this.#logDirs.get(nodeId) ?? []),
    );
    const log = logOf(partition);
    const committed = this.#committedEndOffset(log);
    for (const nodeId of [...isr, ...elr]) {
      if (this.#forgetful.has(nodeId)) continue;
      const endOffset = this.#endOffsetOf(nodeId, partition);
      if (endOffset >= committed) continue;
      const role = isr.includes(nodeId) ? 'in sync' : 'eligible';
      this.#violated(`${log}: node ${nodeId} is ${role} and ends at ${endOffset}, ${committed} is committed`);
    }
  }

  #endOffsetOf(nodeId: number, { topic, topicId, partition }: PartitionModel): number {
    const found = this.#cluster.running.get(nodeId)?.broker?.partitions.find(topic, partition);
    if (typeof found === 'object' && found.topicId === topicId) return found.log.writtenEndOffset;
    const disk = this.#cluster.diskOf(nodeId);
    const paths = this.#cluster.logPathsOf(nodeId, `${topic}-${partition}`);
    return Math.max(0, ...paths.map((path) => endOffsetOnDisk(disk, path)));
  }
}

/** Of whole batches. */
function endOffsetOnDisk(disk: SimulatedDisk, directory: string): number {
  const segment = disk
    .list(directory)
    .filter((name) => name.endsWith('.log'))
    .at(-1);
  if (segment === undefined) return 0;
  const bytes = disk.readFile(`${directory}/${segment}`);
  let endOffset = Number.parseInt(segment, 10);
  for (let position = 0; position + header.RECORD_BATCH_OVERHEAD <= bytes.length; ) {
    const size = header.sizeInBytes(bytes, position);
    if (size < header.RECORD_BATCH_OVERHEAD || position + size > bytes.length) break;
    endOffset = header.nextOffset(bytes, position);
    position += size;
  }
  return endOffset;
}
