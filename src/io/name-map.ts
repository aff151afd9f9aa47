/**
 * The entries of a directory in memory. In case-insensitive mode, each name keeps its original case, as on APFS, NTFS
 * and exFAT.
 */
export class NameMap<Entry> {
  readonly #entries = new Map<string, { readonly name: string; readonly entry: Entry }>();
  readonly ignoresCase: boolean;

  constructor(ignoresCase: boolean) {
    this.ignoresCase = ignoresCase;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(name: string): Entry | undefined {
    return this.#entries.get(this.#key(name))?.entry;
  }

  set(name: string, entry: Entry): void {
    this.#entries.set(this.#key(name), { name, entry });
  }

  delete(name: string): void {
    this.#entries.delete(this.#key(name));
  }

  keys(): string[] {
    return Array.from(this.#entries.values(), ({ name }) => name);
  }

  *[Symbol.iterator](): IterableIterator<[name: string, entry: Entry]> {
    for (const { name, entry } of this.#entries.values()) yield [name, entry];
  }

  #key(name: string): string {
    return this.ignoresCase ? name.toLowerCase() : name;
  }
}
