/// <reference lib="es2024.arraybuffer" />
/**
 * The content of one file in memory, stored as a list of pages. Growing the file copies at most one page, never the
 * whole file.
 *
 * Small pages are ordinary buffers. Large pages are resizable buffers, because shrinking a resizable buffer returns its
 * memory to the kernel immediately. An ordinary buffer stays resident until the next garbage collection, and an idle
 * broker never runs a garbage collection.
 */
const PAGE_SIZE = 1024 * 1024;
const SMALL_PAGE_SIZE_MIN = 512;
const SMALL_PAGE_SIZE_MAX = 65_536;

export type Page = Uint8Array<ArrayBuffer>;

/** Allocates, counts and frees the pages of all files in one file system. */
export class PageAllocator {
  #bytes = 0;
  /** Released pages that are waiting to be shrunk. */
  readonly #released: Page[] = [];
  readonly #nextIteration: ((action: () => void) => void) | undefined;

  constructor(nextIteration?: (action: () => void) => void) {
    this.#nextIteration = nextIteration;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Returns a page with the content of `page` and capacity for `size` bytes. Throws ENOSPC if allocation fails. */
  grow(page: Page | undefined, size: number): Page {
    const before = page?.length ?? 0;
    let capacity = Math.max(before, SMALL_PAGE_SIZE_MIN);
    while (capacity < size) capacity *= 2;
    let grown: Page;
    try {
      if (page?.buffer.resizable === true) {
        page.buffer.resize(capacity);
        grown = new Uint8Array(page.buffer, 0, capacity);
      } else {
        const options = capacity > SMALL_PAGE_SIZE_MAX ? { maxByteLength: PAGE_SIZE } : {};
        grown = new Uint8Array(new ArrayBuffer(capacity, options), 0, capacity);
        if (page !== undefined) grown.set(page);
      }
    } catch (cause) {
      throw Object.assign(new Error('ENOSPC: out of memory', { cause }), { code: 'ENOSPC', syscall: 'write' });
    }
    this.#bytes += capacity - before;
    return grown;
  }

  release(pages: readonly Page[]): void {
    const wasIdle = this.#released.length === 0;
    for (const page of pages) {
      this.#bytes -= page.length;
      if (page.buffer.resizable) this.#released.push(page);
    }
    if (wasIdle) this.#shrink();
  }

  /**
   * Frees one page per event-loop iteration. V8 zeroes memory before freeing it, so freeing a gigabyte at once would
   * block client requests.
   */
  #shrink(): void {
    do this.#released.pop()?.buffer.resize(0);
    while (this.#nextIteration === undefined && this.#released.length > 0);
    if (this.#released.length > 0) this.#nextIteration?.(() => this.#shrink());
  }
}

export class MemoryFile {
  readonly kind = 'file';
  size = 0;
  modifiedMs = 0;
  readonly #allocator: PageAllocator;
  /**
   * Only the last page can be shorter than PAGE_SIZE. That page starts small and doubles as the file grows, so that
   * thousands of tiny files use little memory.
   */
  readonly #pages: Page[] = [];
  /**
   * The reference count: one for the file's name and one for each open handle. As on a disk, a deleted file can be read
   * until it is closed.
   */
  #references = 1;

  constructor(allocator: PageAllocator) {
    this.#allocator = allocator;
  }

  retain(): void {
    this.#references++;
  }

  release(): void {
    if (--this.#references === 0) this.truncate(0);
  }

  write(data: Uint8Array, position: number): void {
    const end = position + data.length;
    this.#ensurePages(end);
    let done = 0;
    while (done < data.length) {
      const at = position + done;
      const offset = at % PAGE_SIZE;
      const count = Math.min(data.length - done, PAGE_SIZE - offset);
      this.#pages[(at - offset) / PAGE_SIZE]!.set(data.subarray(done, done + count), offset);
      done += count;
    }
    if (end > this.size) this.size = end;
  }

  #ensurePages(end: number): void {
    const pages = this.#pages;
    for (let index = Math.max(0, pages.length - 1); index * PAGE_SIZE < end; index++) {
      const size = Math.min(end - index * PAGE_SIZE, PAGE_SIZE);
      if ((pages[index]?.length ?? 0) >= size) continue;
      pages[index] = this.#allocator.grow(pages[index], index === 0 ? size : Math.max(size, 2 * SMALL_PAGE_SIZE_MAX));
    }
  }

  read(target: Buffer, targetStart: number, length: number, position: number): number {
    const total = Math.max(0, Math.min(length, this.size - position));
    let done = 0;
    while (done < total) {
      const at = position + done;
      const offset = at % PAGE_SIZE;
      const count = Math.min(total - done, PAGE_SIZE - offset);
      const page = this.#pages[(at - offset) / PAGE_SIZE]!;
      target.set(page.subarray(offset, offset + count), targetStart + done);
      done += count;
    }
    return total;
  }

  truncate(size: number): void {
    if (size < this.size) {
      this.#allocator.release(this.#pages.splice(Math.ceil(size / PAGE_SIZE)));
      // If a later write leaves a gap, the gap must read as zeros.
      if (size % PAGE_SIZE !== 0) this.#pages.at(-1)!.fill(0, size % PAGE_SIZE);
    } else {
      this.#ensurePages(size);
    }
    this.size = size;
  }

  content(): Buffer {
    const buffer = Buffer.allocUnsafe(this.size);
    this.read(buffer, 0, this.size, 0);
    return buffer;
  }
}
