import type { SchemaVersion } from './schema-content.ts';

type Position = Pick<SchemaVersion, 'subject' | 'version'>;

/** Keeps lists of versions sorted by subject and then version, so that no response depends on the order of replay. */
export class VersionIndex {
  readonly #lists = new Map<string, SchemaVersion[]>();

  keys(): Iterable<string> {
    return this.#lists.keys();
  }

  get(key: string): readonly SchemaVersion[] {
    return this.#lists.get(key) ?? [];
  }

  /** Returns the last version of the position's subject that is not above the position. */
  floor(key: string, position: Position): SchemaVersion | undefined {
    const list = this.get(key);
    const found = list[indexAfter(list, position) - 1];
    return found?.subject === position.subject ? found : undefined;
  }

  /** Adds the version, or replaces the one at its position. */
  set(key: string, version: SchemaVersion): void {
    const list = this.#lists.get(key);
    if (list === undefined) {
      this.#lists.set(key, [version]);
      return;
    }
    const index = indexAfter(list, version);
    if (isAt(list[index - 1], version)) list[index - 1] = version;
    else list.splice(index, 0, version);
  }

  delete(key: string, position: Position): void {
    const list = this.#lists.get(key) ?? [];
    const index = indexAfter(list, position) - 1;
    if (isAt(list[index], position)) list.splice(index, 1);
    if (list.length === 0) this.#lists.delete(key);
  }
}

function isAt(entry: SchemaVersion | undefined, { subject, version }: Position): boolean {
  return entry?.version === version && entry.subject === subject;
}

function indexAfter(list: readonly SchemaVersion[], { subject, version }: Position): number {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const entry = list[middle]!;
    if (entry.subject === subject ? entry.version <= version : entry.subject < subject) low = middle + 1;
    else high = middle;
  }
  return low;
}
