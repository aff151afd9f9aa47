import type { Field, LinkedFile, MessageType } from './linked-file.ts';

/** The messages and extensions of some files and of all that they import, which an Any, a record or an option may name. */
export class Catalog {
  readonly #messages = new Map<string, MessageType>();
  /** The keys are a message's full name, a space, and an extension's number or key. */
  readonly #extensions = new Map<string, Field>();

  /** If two files define the same name, the earlier one wins. */
  constructor(roots: readonly LinkedFile[]) {
    const files = new Set<LinkedFile>();
    for (const root of roots) {
      const reached = new Set([root]);
      for (const file of reached) {
        files.add(file);
        for (const imported of file.imports) reached.add(imported.file);
      }
    }
    for (const { types, fields } of [...files].reverse()) {
      for (const type of types.values()) this.#messages.set(type.fullName, type);
      for (const field of fields.values()) {
        if (field.extendee === null) continue;
        for (const id of [field.number, field.key]) this.#extensions.set(`${field.extendee.fullName} ${id}`, field);
      }
    }
  }

  message(fullName: string): MessageType | undefined {
    return this.#messages.get(fullName);
  }

  /** Whether the message is in these files, and need not be looked up elsewhere. */
  has(fullName: string): boolean {
    return this.#messages.has(fullName);
  }

  /** Returns a field or an extension. */
  fieldNumbered(type: MessageType, number: number): Field | undefined {
    return type.fields.get(number) ?? this.#extension(type, number);
  }

  /** `key` is the name of a field, or the full name of an extension in square brackets. */
  fieldNamed(type: MessageType, key: string): Field | undefined {
    const member = type.members.get(key);
    return member?.kind === 'field' && member.extendee === null ? member : this.#extension(type, key);
  }

  extension(key: string): Field | undefined {
    return this.#extensions.get(key);
  }

  #extension(type: MessageType, id: number | string): Field | undefined {
    if (type.node.extensions.length === 0 || (typeof id === 'string' && !id.startsWith('['))) return undefined;
    return this.extension(`${type.fullName} ${id}`);
  }
}

/** The catalog of one record, which adds the catalogs in which the types of its Any fields are found. */
export class ExpandingCatalog extends Catalog {
  readonly #own: Catalog;
  readonly #find: (fullName: string) => Catalog | undefined;
  readonly #used: Set<Catalog>;

  constructor(own: Catalog, find: (fullName: string) => Catalog | undefined) {
    super([]);
    this.#own = own;
    this.#find = find;
    this.#used = new Set([own]);
  }

  override message(fullName: string): MessageType | undefined {
    const catalog = fullName === '' || this.has(fullName) ? this.#own : this.#find(fullName);
    if (catalog !== undefined) this.#used.add(catalog);
    return catalog?.message(fullName);
  }

  override has(fullName: string): boolean {
    return this.#own.has(fullName);
  }

  override extension(key: string): Field | undefined {
    for (const catalog of this.#used) {
      const field = catalog.extension(key);
      if (field !== undefined) return field;
    }
    return undefined;
  }
}
