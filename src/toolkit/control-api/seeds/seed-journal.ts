/**
 * A file in the data directory that exists only while seeds are being written. If a start finds it, the previous start
 * was interrupted, and the topics that it lists may hold a part of their seeds.
 */
import * as v from 'valibot';
import { atomicWriteFile } from '../../../io/atomic-write.ts';
import type { FileSystem } from '../../../io/file-system.ts';
import { isTooLarge, readSmallFile } from '../../../io/limited-read.ts';
import { isDiskError } from '../../../log/storage-error.ts';
import { TestkitError } from '../../public/errors.ts';

/** This is enough for 100,000 topics. */
const JOURNAL_BYTES_MAX = 16 * 1024 * 1024;

/** What is needed to create the topic again. */
export interface JournalEntry {
  readonly name: string;
  readonly id: string;
  readonly partitions: number;
  readonly replicas: number;
  readonly configs: Readonly<Record<string, string>>;
}

export class SeedJournal {
  readonly path: string;
  readonly #fileSystem: FileSystem;
  readonly #directory: string;

  constructor(fileSystem: FileSystem, directory: string) {
    this.path = `${directory}/unfinished-seeds.json`;
    this.#fileSystem = fileSystem;
    this.#directory = directory;
  }

  get exists(): boolean {
    return this.#fileSystem.exists(this.path);
  }

  read(): JournalEntry[] {
    if (!this.exists) return [];
    const entry = v.object({
      name: v.string(),
      id: v.string(),
      partitions: v.number(),
      replicas: v.number(),
      configs: v.record(v.string(), v.string()),
    });
    try {
      const text = readSmallFile(this.#fileSystem, this.path, JOURNAL_BYTES_MAX);
      return v.parse(v.object({ topics: v.array(entry) }), JSON.parse(text)).topics;
    } catch (cause) {
      if (isDiskError(cause)) throw cause;
      const problem = isTooLarge(cause) ? cause.message : `${this.path} is corrupt`;
      const message = `${problem}. Delete it, and then delete any topic that has only a part of its seed.`;
      throw new TestkitError('OTTLA_START_FAILED', message, { cause });
    }
  }

  write(topics: readonly JournalEntry[]): void {
    atomicWriteFile(this.#fileSystem, this.path, `${JSON.stringify({ topics })}\n`);
  }

  /** The removal is synced. If a power loss restored the file, the next start would delete the clients' records. */
  remove(): void {
    this.#fileSystem.remove(this.path);
    this.#fileSystem.syncDirectory(this.#directory);
  }
}
