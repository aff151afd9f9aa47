/**
 * The base class of a segment's three indexes. Their fixed-size entries are kept in memory and written out when the
 * segment becomes inactive, while the log is idle, at a clean shutdown and after recovery.
 *
 * At other times, the file may be stale. That is safe because the active segment is always recovered after a crash,
 * which rebuilds its indexes. The entries of an existing index are loaded on first use.
 */
import type { FileSystem } from '../../io/file-system.ts';
import type { SegmentPlace } from '../log-files.ts';
import { CorruptIndexError } from '../storage-error.ts';

const FIRST_CAPACITY_ENTRIES = 8;
const NO_ENTRIES = Buffer.alloc(0);

export abstract class IndexFile {
  protected readonly place: SegmentPlace;
  readonly #fileSystem: FileSystem;
  readonly #suffix: string;
  readonly #entrySize: number;
  /** Null while the entries are not loaded from the file. */
  #entries: Buffer | null;
  #count = 0;
  /** The number of entries that are also in the file, or -1 if the file must be rewritten. */
  #persistedCount = 0;
  /** Whether the file may have one entry more than `#persistedCount`, which `withdrawLast` left there. */
  #hasWithdrawnEntry = false;

  /** `onDisk` says whether an index file may exist. It is false for a new segment. */
  constructor(fileSystem: FileSystem, place: SegmentPlace, suffix: string, entrySize: number, onDisk: boolean) {
    this.place = place;
    this.#fileSystem = fileSystem;
    this.#suffix = suffix;
    this.#entrySize = entrySize;
    this.#entries = onDisk ? null : NO_ENTRIES;
    // Kafka creates index files together with the segment. Ottla creates them when they are first persisted.
    if (!onDisk) this.#persistedCount = -1;
  }

  get path(): string {
    return this.place.path(this.#suffix);
  }

  get entryCount(): number {
    this.loaded();
    return this.#count;
  }

  get sizeInBytes(): number {
    return this.entryCount * this.#entrySize;
  }

  /** Returns the size of the file, which may be stale, without loading the entries. */
  fileSize(): number {
    const { path } = this;
    return this.#fileSystem.exists(path) ? this.#fileSystem.stat(path).size : 0;
  }

  /** Throws CorruptIndexError if the entries are invalid. */
  protected abstract check(entries: Buffer, count: number): void;

  /**
   * Whether an entry is padding. Kafka preallocates its index files, so a killed Kafka broker leaves them padded with
   * zeros. A subclass overrides this if an all-zero entry can be valid.
   */
  protected isPadding(entries: Buffer, index: number): boolean {
    const start = index * this.#entrySize;
    for (let i = start; i < start + this.#entrySize; i++) if (entries[i] !== 0) return false;
    return true;
  }

  /** Returns the entry buffer, loading it from the file if necessary. It may be longer than the entries in use. */
  protected loaded(): Buffer {
    if (this.#entries !== null) return this.#entries;
    const { path } = this;
    const bytes = this.#fileSystem.exists(path) ? this.#fileSystem.readFile(path) : NO_ENTRIES;
    if (bytes.length % this.#entrySize !== 0) {
      throw new CorruptIndexError(`${path}: ${bytes.length} bytes are not a multiple of ${this.#entrySize}`);
    }
    let count = bytes.length / this.#entrySize;
    while (count > 0 && this.isPadding(bytes, count - 1)) count--;
    this.check(bytes, count);
    this.#entries = bytes;
    this.#count = count;
    this.#persistedCount = count * this.#entrySize === bytes.length ? count : -1;
    return bytes;
  }

  /**
   * Reads only the last entry of the file. Returns null if the index is already loaded, or if the last entry cannot be
   * found without loading the whole file, as when the file ends with padding.
   */
  protected readLastEntry(): Buffer | null {
    const size = this.#entries === null ? this.fileSize() : 0;
    if (size === 0 || size % this.#entrySize !== 0) return null;
    const entry = Buffer.alloc(this.#entrySize);
    using handle = this.#fileSystem.open(this.path, 'read');
    handle.readSync(entry, 0, entry.length, size - entry.length);
    return entry.some((byte) => byte !== 0) ? entry : null;
  }

  /** Adds space for one entry and returns its position. The caller must write the entry immediately. */
  protected extend(): number {
    let entries = this.loaded();
    const position = this.#count * this.#entrySize;
    if (position === entries.length) {
      const grown = Buffer.alloc(Math.max(entries.length * 2, FIRST_CAPACITY_ENTRIES * this.#entrySize));
      grown.set(entries.subarray(0, position));
      this.#entries = entries = grown;
    }
    this.#count++;
    return position;
  }

  protected truncateToCount(count: number): void {
    this.loaded();
    if (count >= this.#count && !this.#hasWithdrawnEntry) return;
    this.#count = count;
    this.#persistedCount = -1;
    this.#hasWithdrawnEntry = false;
  }

  /** Drops the last entry of a persisted index from memory only. The next entry overwrites it in the file. */
  withdrawLast(): void {
    this.#count--;
    this.#persistedCount = this.#count;
    this.#hasWithdrawnEntry = true;
  }

  /** Discards all entries in memory. The file keeps its old entries until `persist` is called. */
  reset(): void {
    this.#entries = NO_ENTRIES;
    this.#count = 0;
    this.#persistedCount = -1;
  }

  /**
   * Writes the entries to the file without syncing it. Returns whether the file needs a sync. If `evenWhenEmpty` is
   * true, the file is created even for an empty index. Callers set it for every index except the transaction index.
   *
   * A new, empty file has no content to lose, so the sync of its folder is enough. An existing file always needs a
   * sync, because a killed broker may have emptied it without one.
   */
  persist(evenWhenEmpty: boolean): boolean {
    if (this.#entries === null || this.#persistedCount === this.#count) return false;
    const { path } = this;
    const isNewAndEmpty = this.#count === 0 && !this.#fileSystem.exists(path);
    if (isNewAndEmpty && !evenWhenEmpty) {
      this.#persistedCount = 0;
      return false;
    }
    const handle = this.#fileSystem.open(path, 'write');
    try {
      const from = Math.max(0, this.#persistedCount) * this.#entrySize;
      const to = this.#count * this.#entrySize;
      if (to > from) handle.writevSync([this.#entries.subarray(from, to)], from);
      if (this.#persistedCount < 0) handle.truncate(to);
    } finally {
      handle.close();
    }
    this.#persistedCount = this.#count;
    return !isNewAndEmpty;
  }

  /** Whether there are changes that are not in the file yet. */
  get isUnwritten(): boolean {
    return this.#entries !== null && this.#persistedCount !== this.#count;
  }

  /** Drops the entries from memory if the file is up to date. */
  unload(): void {
    if (this.#entries !== null && this.#persistedCount === this.#count) this.#entries = null;
  }
}
