import { describe, expect, test, vi } from 'vitest';
import type { FileHandle, FileSystem, LockState } from '../../../src/io/file-system.ts';
import { MemoryFileSystem } from '../../../src/io/memory-file-system.ts';
import { LockFence } from '../../../src/log/directory/lock-fence.ts';
import { CLEAN_SHUTDOWN_MARKER } from '../../../src/log/log-files.ts';
import { VirtualTime } from '../../support/disks/logs.ts';

const TRUSTED_MS = 10;
const IDLE_CHECK_MS = 1000;
const FILE = '/data/file';
const MARKER = `/data/${CLEAN_SHUTDOWN_MARKER}`;
const NEW = [Buffer.from('new')];
const LOSS = expect.objectContaining({
  code: 'ENOLCK',
  syscall: 'lock',
  message: expect.stringContaining('/data/.lock'),
});

function setUp() {
  const time = new VirtualTime();
  const disk = new MemoryFileSystem();
  disk.makeDirectory('/data/folder');
  disk.writeFile(FILE, 'old');
  const lockState = vi.fn((): LockState => 'held');
  // The wall clock stands still, so the tests fail if the fence measures a duration with it.
  const clock = { nowMs: () => 0, monotonicMs: () => time.monotonicMs() };
  const options = { path: '/data', fileSystem: disk, clock, timer: time };
  const fence = new LockFence(options, lockState);
  return {
    time,
    disk,
    lockState,
    options,
    fence,
    fenced: fence.fileSystem,
    onLoss: vi.fn(),
    write: () => fence.fileSystem.writeFile(FILE, 'new'),
    /** Changes the lock, and lets the last check expire. */
    setLock(state: LockState): void {
      lockState.mockReturnValue(state);
      time.advance(TRUSTED_MS);
    },
  };
}

const contentsOf = (disk: FileSystem): string =>
  disk
    .list('/data')
    .map((name) => (disk.stat(`/data/${name}`).isDirectory ? name : `${name}=${disk.readFile(`/data/${name}`)}`))
    .join(' ');

describe.each<[string, (fenced: FileSystem, handle: FileHandle) => unknown, string]>([
  ['open for writing', (fenced) => fenced.open('/data/other', 'write'), 'file=old folder other='],
  ['writeFile', (fenced) => fenced.writeFile(FILE, 'new'), 'file=new folder'],
  ['makeDirectory', (fenced) => fenced.makeDirectory('/data/other'), 'file=old folder other'],
  ['rename', (fenced) => fenced.rename(FILE, '/data/other'), 'folder other=old'],
  ['remove', (fenced) => fenced.remove(FILE), 'folder'],
  ['removeAsync', (fenced) => fenced.removeAsync(FILE), 'folder'],
  ['removeDirectory', (fenced) => fenced.removeDirectory('/data/folder'), 'file=old'],
  ['writev', (_, handle) => handle.writev(NEW, 3), 'file=oldnew folder'],
  ['writevSync', (_, handle) => handle.writevSync(NEW, 3), 'file=oldnew folder'],
  ['truncate', (_, handle) => handle.truncate(1), 'file=o folder'],
])('%s', (name, change, changed) => {
  test.each(['held', 'missing'] as const)('changes the disk while the lock is %s', async (state) => {
    const { disk, fenced, setLock } = setUp();
    setLock(state);
    await change(fenced, fenced.open(FILE, 'write'));
    expect(contentsOf(disk)).toBe(changed);
  });

  test('fails and changes nothing once the lock is taken', async () => {
    const { disk, fenced, setLock } = setUp();
    const handle = fenced.open(FILE, 'write');
    setLock('taken');
    const isAsync = name === 'removeAsync' || name === 'writev';
    if (isAsync) await expect(change(fenced, handle)).rejects.toEqual(LOSS);
    else expect(() => change(fenced, handle)).toThrow(LOSS);
    expect(contentsOf(disk)).toBe('file=old folder');
  });
});

describe('an open file', () => {
  function openFile() {
    const { disk, fenced, setLock } = setUp();
    const inner = disk.open(FILE, 'write');
    vi.spyOn(disk, 'open').mockReturnValueOnce(inner);
    return { inner, handle: fenced.open(FILE, 'write'), setLock };
  }

  test('fails an asynchronous write during which the lock is taken', async () => {
    const { handle, setLock } = openFile();
    const writing = handle.writev(NEW, 0);
    setLock('taken');
    await expect(writing).rejects.toEqual(LOSS);
  });

  test('fails a synchronous write during which the lock is taken', () => {
    const { inner, handle, setLock } = openFile();
    vi.spyOn(inner, 'writevSync').mockImplementation(() => setLock('taken'));
    expect(() => handle.writevSync(NEW, 0)).toThrow(LOSS);
  });

  test('can be read after the loss', async () => {
    const { handle, setLock } = openFile();
    setLock('taken');
    const target = Buffer.alloc(3);
    expect([await handle.read(target, 0, 2, 1), handle.readSync(target, 2, 1, 0)]).toEqual([2, 1]);
    expect([handle.path, handle.size(), String(target)]).toEqual([FILE, 3, 'ldo']);
  });

  test.each(['sync', 'syncSync', 'close'] as const)('passes %s on after the loss', async (method) => {
    const { inner, handle, setLock } = openFile();
    const call = vi.spyOn(inner, method);
    setLock('taken');
    await handle[method]();
    expect(call).toHaveBeenCalledOnce();
  });
});

describe('the directory', () => {
  test('can be read after the loss', () => {
    const { fenced, setLock } = setUp();
    setLock('taken');
    expect(contentsOf(fenced)).toBe('file=old folder');
    expect([fenced.exists(FILE), fenced.open(FILE, 'read').size()]).toEqual([true, 3]);
  });

  test.each(['syncDirectory', 'syncDirectoryAsync', 'volumeSize'] as const)(
    'passes %s on after the loss',
    async (method) => {
      const { disk, fenced, setLock } = setUp();
      const call = vi.spyOn(disk, method);
      setLock('taken');
      await fenced[method]('/data');
      expect(call).toHaveBeenCalledWith('/data');
    },
  );

  test('lets a rename free space in the background', () => {
    const { disk, fenced } = setUp();
    const rename = vi.spyOn(disk, 'rename');
    fenced.rename(FILE, '/data/other', 'later');
    expect(rename).toHaveBeenCalledWith(FILE, '/data/other', 'later');
  });

  test.each([true, false])('reports protectsOpenFiles=%s as its disk does', (protectsOpenFiles) => {
    const { disk, options, lockState } = setUp();
    Object.assign(disk, { protectsOpenFiles });
    expect(new LockFence(options, lockState).fileSystem.protectsOpenFiles).toBe(protectsOpenFiles);
  });
});

describe('a check', () => {
  test('that finds the lock held is trusted for 10 ms, however often the broker writes', () => {
    const { time, lockState, write } = setUp();
    write();
    lockState.mockReturnValue('taken');
    time.advance(TRUSTED_MS - 1);
    write();
    expect(lockState).toHaveBeenCalledOnce();
    time.advance(1);
    expect(write).toThrow(LOSS);
  });

  test('that finds the lock missing is not trusted', () => {
    const { lockState, write } = setUp();
    lockState.mockReturnValueOnce('missing').mockReturnValue('taken');
    write();
    expect(write).toThrow(LOSS);
  });

  test.each(['held', 'missing'] as const)('that finds the lock taken is final, even if it is later %s', (state) => {
    const { lockState, setLock, write } = setUp();
    setLock('taken');
    expect(write).toThrow(LOSS);
    setLock(state);
    expect(write).toThrow(LOSS);
    expect(lockState).toHaveBeenCalledOnce();
  });
});

describe('the watch', () => {
  test.each(['held', 'missing'] as const)(
    'continues while the lock is %s, and reports a loss once without a write',
    (state) => {
      const { time, fence, lockState, onLoss } = setUp();
      lockState.mockReturnValue(state);
      fence.watch(onLoss);
      time.advance(3 * IDLE_CHECK_MS);
      lockState.mockReturnValue('taken');
      time.advance(IDLE_CHECK_MS - 1);
      expect(onLoss).not.toHaveBeenCalled();
      time.advance(1);
      expect(onLoss.mock.calls).toEqual([[LOSS]]);
      expect(time.scheduledCount).toBe(0);
    },
  );

  test('leaves no timer when it stops, and writes remain fenced', () => {
    const { time, fence, onLoss, setLock, write } = setUp();
    fence.watch(onLoss);
    time.advance(IDLE_CHECK_MS);
    fence.stopWatching();
    expect(time.scheduledCount).toBe(0);
    setLock('taken');
    expect(write).toThrow(LOSS);
  });
});

describe('a clean-shutdown marker without a lock', () => {
  test.each([false, true])("is another broker's if it appears after its removal (stopped since: %s)", (isStopped) => {
    const { disk, fence, setLock, write } = setUp();
    fence.markerRemoved();
    disk.writeFile(MARKER, '');
    setLock('missing');
    if (isStopped) fence.stopWatching();
    expect(write).toThrow(LOSS);
  });

  test("is the broker's own before its removal and after the watch", () => {
    const { disk, fence, fenced, onLoss, setLock, write } = setUp();
    disk.writeFile(MARKER, '');
    setLock('missing');
    fence.watch(onLoss);
    expect(() => fenced.remove(MARKER)).not.toThrow();
    fence.markerRemoved();
    fence.stopWatching();
    fenced.writeFile(MARKER, '');
    expect(write).not.toThrow();
  });
});

describe('a formatted directory', () => {
  const META = '/data/meta.properties';
  const DELETED = '/data was deleted';

  function formatted() {
    const context = setUp();
    context.disk.writeFile(META, '');
    context.fence.formatted();
    context.write();
    return context;
  }

  test.each(['held', 'missing'] as const)(
    'is lost for good with its meta.properties, while the lock is %s',
    (state) => {
      const { disk, setLock, write } = formatted();
      setLock(state);
      write();
      disk.remove(META);
      setLock(state);
      expect(write).toThrow(DELETED);
      disk.writeFile(META, '');
      expect(write).toThrow(DELETED);
    },
  );

  test('is not created again, even while the last check is trusted', () => {
    const { disk, fenced } = formatted();
    disk.removeDirectory('/data');
    expect(() => fenced.makeDirectory('/data/orders-0')).toThrow(DELETED);
    expect(disk.exists('/data')).toBe(false);
  });

  test.each(['EIO', 'EACCES', 'ESTALE'])('is not lost if the check fails with %s', (code) => {
    const { disk, fence } = formatted();
    vi.spyOn(disk, 'stat').mockImplementation(() => {
      throw Object.assign(new Error(code), { code });
    });
    expect(fence.checkNow()).toBeNull();
  });
});
