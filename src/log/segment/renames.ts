import type { FileSystem } from '../../io/file-system.ts';
import { replaceEvenIfOpen } from '../replace-open-file.ts';

/**
 * A series of renames that can be undone if Windows refuses one of them. They are undone in reverse order, so a crash
 * meanwhile leaves a state that the series itself has passed through.
 */
export class Renames {
  readonly #fileSystem: FileSystem;
  readonly #done: (readonly [from: string, to: string])[] = [];

  constructor(fileSystem: FileSystem) {
    this.#fileSystem = fileSystem;
  }

  /** Changes the suffix of those files that exist. It waits only briefly for another program to close one. */
  changeSuffix(paths: readonly string[], suffixes: { readonly from: string; readonly to: string }): void {
    for (const path of paths) {
      const [from, to] = [path + suffixes.from, path + suffixes.to];
      if (!this.#fileSystem.exists(from)) continue;
      // A segment that is compacted again replaces the `.deleted` files of its earlier version.
      replaceEvenIfOpen(this.#fileSystem, to, () => this.#fileSystem.rename(from, to, 'brief'));
      this.#done.push([from, to]);
    }
  }

  get newPaths(): string[] {
    return this.#done.map(([, to]) => to);
  }

  undo(): void {
    for (const [from, to] of this.#done.splice(0).reverse()) this.#fileSystem.rename(to, from);
  }
}
