// An in-memory disk whose asynchronous syncs and writes can be blocked until the test releases them.

import type { FileHandle, OpenMode } from '../../../src/io/file-system.ts';
import { MemoryFileSystem } from '../../../src/io/memory-file-system.ts';

class Gate {
  passed: Promise<void> = Promise.resolve();
  open = (): void => {};

  close(): void {
    this.passed = new Promise((resolve) => {
      this.open = resolve;
    });
  }
}

export class SlowDisk extends MemoryFileSystem {
  readonly #syncs = new Gate();
  readonly #writes = new Gate();

  constructor() {
    super({ nowMs: () => 0 });
  }

  holdSyncs(): void {
    this.#syncs.close();
  }

  letSyncs(): void {
    this.#syncs.open();
  }

  holdWrites(): void {
    this.#writes.close();
  }

  letWrites(): void {
    this.#writes.open();
  }

  override open(path: string, mode: OpenMode): FileHandle {
    const handle = super.open(path, mode);
    const sync = handle.sync.bind(handle);
    const writev = handle.writev.bind(handle);
    handle.sync = async () => {
      await this.#syncs.passed;
      await sync();
    };
    handle.writev = async (buffers, position) => {
      await this.#writes.passed;
      await writev(buffers, position);
    };
    return handle;
  }
}
