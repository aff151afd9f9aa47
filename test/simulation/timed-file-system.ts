/**
 * A simulated disk (test/support/disks/simulated-disk.ts) whose asynchronous calls take virtual time. Synchronous calls take none, except
 * as `syncMs` says. Any call may fail, and a crash leaves writes in flight partly done.
 */
import type { FileHandle, FileStat, FileSystem, OpenMode, VolumeSize } from '../../src/io/file-system.ts';
import type { SeededRandom } from '../fuzz/seeded-random.ts';
import type { DiskFault, DiskOperation, PowerLoss, SimulatedDisk } from '../support/disks/simulated-disk.ts';
import type { Life, VirtualTime } from './virtual-time.ts';

const STALLS_ONE_IN = 50;
const STALL_FACTOR = 500;
/** A stall on a slow disk would take minutes, so the repaired cluster would not settle in time. Such a disk counts as failed. */
const DELAY_MAX_MS = 10_000;

interface Write {
  readonly file: FileHandle;
  readonly bytes: Buffer;
  readonly position: number;
}

export class TimedFileSystem implements FileSystem {
  readonly disk: SimulatedDisk;
  /** Multiplies every delay, to simulate a slow disk. */
  slowness = 1;
  /** The least time that a sync takes. A synchronous one blocks the process. */
  syncMs = 0;
  /** Applies only to the node's operations. Checks that read `disk` directly are not affected. */
  fault: ((operation: DiskOperation) => DiskFault | null) | null = null;
  readonly #time: VirtualTime;
  readonly #life: Life;
  readonly #name: string;
  readonly #random: SeededRandom;
  /** How many out of four checks report a backlog. */
  readonly #backlogsOfFour: number;
  readonly #writing = new Set<Write>();

  constructor(options: {
    readonly disk: SimulatedDisk;
    readonly time: VirtualTime;
    readonly life: Life;
    readonly name: string;
    readonly random: SeededRandom;
  }) {
    this.disk = options.disk;
    this.#time = options.time;
    this.#life = options.life;
    this.#name = options.name;
    this.#random = options.random;
    this.#backlogsOfFour = this.#random.pick([0, 1, 4]);
  }

  /** While this is true, small writes take time too. Depending on the node's incarnation, it is true never, sometimes or always. */
  hasBacklog(): boolean {
    return this.slowness > 1 || this.#random.nextInt(4) < this.#backlogsOfFour;
  }

  /** Whether a file under this path is being written. */
  isWriting(path: string): boolean {
    for (const { file } of this.#writing) if (file.path.startsWith(path)) return true;
    return false;
  }

  /** Returns the disk as the next start will find it. */
  crash(kind: 'kill' | 'power-loss', loss: PowerLoss): SimulatedDisk {
    for (const { file, bytes, position } of this.#writing) {
      const done = this.#random.nextInt(bytes.length + 1);
      try {
        if (done > 0) file.writevSync([bytes.subarray(0, done)], position);
      } catch {
        // The file was closed while the write was in flight.
      }
    }
    return this.disk.crashClone(kind, loss);
  }

  open(path: string, mode: OpenMode): FileHandle {
    const file = this.#do(() => this.disk.open(path, mode));
    return {
      path,
      size: () => file.size(),
      writev: async (buffers, position) => {
        const write = { file, bytes: Buffer.concat(buffers), position };
        this.#writing.add(write);
        await this.#delay('write', 0.02);
        this.#writing.delete(write);
        this.#do(() => file.writevSync([write.bytes], position));
      },
      writevSync: (buffers, position) => this.#do(() => file.writevSync(buffers, position)),
      read: async (target, targetStart, length, position) => {
        await this.#delay('read', 0.05);
        return this.#do(() => file.readSync(target, targetStart, length, position));
      },
      readSync: (target, targetStart, length, position) =>
        this.#do(() => file.readSync(target, targetStart, length, position)),
      truncate: (size) => this.#do(() => file.truncate(size)),
      sync: async () => {
        // A disk may sync at the start or at the end of the call, and the caller must not rely on either.
        const early = this.#random.nextInt(2) === 0;
        if (early) this.#do(() => file.syncSync());
        await this.#delay('sync', 1, this.syncMs);
        if (!early) this.#do(() => file.syncSync());
      },
      syncSync: () => this.#blockingSync(() => file.syncSync()),
      close: () => file.close(),
      [Symbol.dispose]: () => file.close(),
    };
  }

  exists(path: string): boolean {
    return this.disk.exists(path);
  }

  list(path: string): string[] {
    return this.#do(() => this.disk.list(path));
  }

  stat(path: string): FileStat {
    return this.#do(() => this.disk.stat(path));
  }

  readFile(path: string): Buffer {
    return this.#do(() => this.disk.readFile(path));
  }

  writeFile(path: string, data: Uint8Array | string): void {
    this.#do(() => this.disk.writeFile(path, data));
  }

  makeDirectory(path: string): void {
    this.#do(() => this.disk.makeDirectory(path));
  }

  rename(from: string, to: string): void {
    this.#do(() => this.disk.rename(from, to));
  }

  remove(path: string): void {
    this.#do(() => this.disk.remove(path));
  }

  async removeAsync(path: string): Promise<void> {
    await this.#delay('remove', 1);
    this.#do(() => this.disk.remove(path));
  }

  removeDirectory(path: string): void {
    this.#do(() => this.disk.removeDirectory(path));
  }

  syncDirectory(path: string): void {
    this.#blockingSync(() => this.disk.syncDirectory(path));
  }

  async syncDirectoryAsync(path: string): Promise<void> {
    await this.#delay('sync directory', 1, this.syncMs);
    this.#do(() => this.disk.syncDirectory(path));
  }

  volumeSize(): VolumeSize {
    return this.disk.volumeSize();
  }

  lock(path: string) {
    return this.#do(() => this.disk.lock(path));
  }

  #do<T>(call: () => T): T {
    this.disk.fault = this.fault;
    try {
      return call();
    } finally {
      this.disk.fault = null;
    }
  }

  #blockingSync(call: () => void): void {
    if (this.syncMs > 0) this.#life.block(this.#time.nowMs, this.syncMs);
    this.#do(call);
  }

  #delay(call: string, meanMs: number, minMs = 0): Promise<void> {
    // Occasionally the kernel has other data to write first.
    const luck = this.#random.oneIn(STALLS_ONE_IN) ? STALL_FACTOR : 0.25 + (this.#random.nextInt(1000) / 1000) ** 3 * 4;
    const delayMs = Math.min(meanMs * luck * this.slowness, DELAY_MAX_MS);
    return this.#time.wait(this.#life, minMs + delayMs, `${this.#name} ${call}`);
  }
}
