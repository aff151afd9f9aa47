import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { isDiskError, isShortage, UnsupportedFormatError } from '../../../src/log/storage-error.ts';
import { errorOf, thrownInThread } from '../../../src/log/workers/worker-error.ts';

/** Returns the error as the other thread receives it. */
const received = (error: unknown): Error => errorOf(structuredClone(thrownInThread(error)));

describe('an error from a worker thread', () => {
  test('is still recognized as a full disk, which is temporary', () => {
    const full = Object.assign(new Error('ENOSPC: no space left on device, write'), {
      code: 'ENOSPC',
      syscall: 'write',
    });
    expect(isShortage(received(full))).toBe(true);
    expect(received(full).message).toBe(full.message);
  });

  test('is still recognized as a disk failure', () => {
    const path = mkdtempSync(join(tmpdir(), 'ottla-thrown-'));
    rmdirSync(path);
    let thrown: unknown = null;
    try {
      rmdirSync(path);
    } catch (error) {
      thrown = error;
    }
    expect([isDiskError(received(thrown)), isShortage(received(thrown))]).toEqual([true, false]);
  });

  test("is not a disk problem if it concerns a file's format or is not an Error", () => {
    expect(received(new UnsupportedFormatError('old'))).toBeInstanceOf(UnsupportedFormatError);
    expect([isDiskError(received('what')), isShortage(received('what'))]).toEqual([false, false]);
  });
});
