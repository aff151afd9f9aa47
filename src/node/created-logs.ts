/**
 * Lists the logs that this broker has created. A partition is in the metadata before it has a log, so only this list
 * tells a log that was deleted from one whose creation a stop or a crash interrupted.
 *
 * It only suppresses a warning. It is therefore not synced, and if it is unusable, every missing log counts as lost.
 */
import type { Uuid } from '../base/uuid.ts';
import type { FileSystem } from '../io/file-system.ts';
import { readSmallFile } from '../io/limited-read.ts';
import type { LogDirectories } from '../log/directory/log-directories.ts';
import type { MetadataImage, TopicImage } from '../metadata/metadata-image.ts';

const FORMAT = '1';
/** This is enough for a million lines. */
const FILE_BYTES_MAX = 32 * 1024 * 1024;
/** The file is rewritten without the deleted logs when it has doubled, and has grown by this many lines. */
const GROWTH_MIN = 1000;

type Partitions = readonly { readonly topic: TopicImage; readonly partition: number }[];

const lineOf = (topicId: Uuid, partition: number): string => `${topicId} ${partition}`;
const textOf = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

export class CreatedLogs {
  readonly #fileSystem: FileSystem;
  readonly #path: string;
  readonly #logs: Pick<LogDirectories, 'log'>;
  /** Null until the file has been written, and after a failed write. */
  #lines: Set<string> | null = null;
  #linesMax = 0;
  #isClosed = false;

  constructor(fileSystem: FileSystem, path: string, logs: Pick<LogDirectories, 'log'>) {
    this.#fileSystem = fileSystem;
    this.#path = path;
    this.#logs = logs;
  }

  /** Returns a test for the logs that the broker's previous run had not created. Call this before `update`. */
  readUncreated(): (topicId: Uuid, partition: number) => boolean {
    try {
      const [format, ...lines] = readSmallFile(this.#fileSystem, this.#path, FILE_BYTES_MAX).split(/\r?\n/);
      const isComplete = format === FORMAT && lines.at(-1) === '';
      const created = new Set(lines);
      return (topicId, partition) => isComplete && !created.has(lineOf(topicId, partition));
    } catch {
      return () => false;
    }
  }

  /** Call this whenever the broker has opened the logs of an image. It never throws. */
  update(image: MetadataImage, changed: Partitions): void {
    if (this.#isClosed) return;
    try {
      if (this.#lines === null || this.#lines.size > this.#linesMax) this.#rewrite(image);
      else this.#append(this.#lines, changed);
    } catch {
      this.#discard();
    }
  }

  close(): void {
    this.#isClosed = true;
  }

  #rewrite({ topicsById }: MetadataImage): void {
    const all = [...topicsById.values()].flatMap((topic) =>
      [...topic.partitions.keys()].map((partition) => ({ topic, partition })),
    );
    const lines = this.#linesOf(all);
    this.#fileSystem.writeFile(this.#path, textOf([FORMAT, ...lines]));
    this.#lines = new Set(lines);
    this.#linesMax = 2 * lines.length + GROWTH_MIN;
  }

  #append(known: Set<string>, changed: Partitions): void {
    const added = this.#linesOf(changed).filter((line) => !known.has(line));
    if (added.length === 0) return;
    const file = this.#fileSystem.open(this.#path, 'write');
    try {
      file.writevSync([Buffer.from(textOf(added))], file.size());
    } finally {
      file.close();
    }
    for (const line of added) known.add(line);
  }

  #linesOf(partitions: Partitions): string[] {
    return partitions
      .filter(({ topic, partition }) => this.#logs.log(topic.name, partition) !== undefined)
      .map(({ topic, partition }) => lineOf(topic.topicId, partition));
  }

  #discard(): void {
    this.#lines = null;
    try {
      this.#fileSystem.remove(this.#path);
    } catch {
      // The disk has failed, which the logs' own writes report.
    }
  }
}
