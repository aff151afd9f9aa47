/**
 * Every replica in the committed ISR or ELR (KIP-966) must have all committed records, because it can become leader at any moment. This is
 * checked whenever those sets or the committed records change, including for nodes that are down.
 *
 * The ISR that a leader uses is never smaller than the committed one: it counts the additions that it has requested, and learns of removals
 * later. A node that lost power with unsynced records is exempt until it registers again, which removes it from both sets. A node that
 * registered without a replica's directory stays in the ELR, because the disk may return. It is exempt too, but must not be elected
 * meanwhile: that would put it in the ISR, which is checked. A damaged copy is exempt until its broker is unfenced, because the broker
 * reports the damage after it has registered.
 */
import { isOnlineDirectory } from '../../src/metadata/directory-id.ts';
import * as header from '../../src/wire/records/record-batch.ts';
import type { SimulatedDisk } from '../support/disks/simulated-disk.ts';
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
  /** The damaged logs of each node. */
  readonly #damaged = new Map<number, Set<string>>();
  /** The log directories that each node has registered. */
  readonly #logDirs = new Map<number, readonly string[]>();

  constructor(options: {
    readonly cluster: SimulatedCluster;
    readonly committedEndOffset: (log: string) => number;
    /** False for a partition of a deleted topic. */
    readonly isCurrent: (partition: PartitionModel) => boolean;
    readonly violated: (text: string) => void;
  }) {
    this.#cluster = options.cluster;
    this.#committedEndOffset = options.committedEndOffset;
    this.#isCurrent = options.isCurrent;
    this.#violated = options.violated;
  }

  /** Called when the partition's replicas or its committed records change. */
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

  isDamaged(nodeId: number, log: string): void {
    this.#damaged.set(nodeId, (this.#damaged.get(nodeId) ?? new Set<string>()).add(log));
  }

  unfenced(nodeId: number): void {
    this.#damaged.delete(nodeId);
  }

  /** Returns the replicas whose logs reach the committed offset. */
  longEnough(partition: PartitionModel): number[] {
    const committed = this.#committedEndOffset(logOf(partition));
    return partition.replicas.filter((nodeId) => this.#endOffsetOf(nodeId, partition) >= committed);
  }

  get hasChanges(): boolean {
    return this.#changed.size > 0;
  }

  /** Must be called only while all committed metadata has been read. */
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
      if (this.#forgetful.has(nodeId) || this.#damaged.get(nodeId)?.has(log)) continue;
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

/** Counts only complete batches. */
function endOffsetOnDisk(disk: SimulatedDisk, directory: string): number {
  const segment = disk
    .list(directory)
    .filter((name) => name.endsWith('.log'))
    .at(-1);
  if (segment === undefined) return 0;
  const bytes = disk.readFile(`${directory}/${segment}`);
  let endOffset = Number.parseInt(segment, 10);
  for (let position = 0; position + header.RECORD_BATCH_OVERHEAD <= bytes.length;) {
    const size = header.sizeInBytes(bytes, position);
    if (size < header.RECORD_BATCH_OVERHEAD || position + size > bytes.length) break;
    endOffset = header.nextOffset(bytes, position);
    position += size;
  }
  return endOffset;
}
