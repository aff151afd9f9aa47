import { mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { isDiskError, isShortage, UnsupportedFormatError } from '../../../src/log/storage-error.ts';
import { errorOf, thrownInThread } from '../../../src/workers/worker-error.ts';

/** As the other thread gets it. */
const received = (error: unknown): Error => errorOf(structuredClone(thrownInThread(error)));

describe('an error from a thread', () => {
  test('still says that the disk is full, which passes', () => {
    const full = Object.assign(new Error('ENOSPC: no space left on device, write'), {
      code: 'ENOSPC',
      syscall: 'write',
    });
    expect(isShortage(received(full))).toBe(true);
    expect(received(full).message).toBe(full.message);
  });

  test('still says that the disk failed', () => {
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

  test('is neither where it is about what stands in a file, or no error at all', () => {
    expect(received(new UnsupportedFormatError('old'))).toBeInstanceOf(UnsupportedFormatError);
    expect([isDiskError(received('what')), isShortage(received('what'))]).toEqual([false, false]);
  });
});
