/**
 * A file in the data directory that exists only while seeds are being written. If a start finds it, the previous start
 * was interrupted, and the topics that it lists may hold a part of their seeds.
 */
import * as v from 'valibot';
import { atomicWriteFile } from '../../io/atomic-write.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { TestkitError } from '../api/errors.ts';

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
    const text = this.#fileSystem.readFile(this.path).toString();
    const entry = v.object({
      name: v.string(),
      id: v.string(),
      partitions: v.number(),
      replicas: v.number(),
      configs: v.record(v.string(), v.string()),
    });
    try {
      return v.parse(v.object({ topics: v.array(entry) }), JSON.parse(text)).topics;
    } catch (cause) {
      const message = `${this.path} is corrupt. Delete it, and then delete any topic that has only a part of its seed.`;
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
