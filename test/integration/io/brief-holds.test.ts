// A scanner on Windows opens each newly written temporary file for a moment, so the first attempt to rename it fails.
import { expect, onTestFinished, test, vi } from 'vitest';
import { NodeFileSystem } from '../../../src/io/node-file-system.ts';
import { append, batchOf, defaultLogConfig, openLogDirectory, TOPIC_ID } from '../../support/disks/logs.ts';
import { temporaryFolder } from '../../support/processes.ts';

vi.mock('node:fs', async (original) => {
  const fs = await original();
  const scanned = new Set();
  return {
    ...fs,
    openSync(path, ...rest) {
      if (path.endsWith('.tmp')) scanned.add(path);
      return fs.openSync(path, ...rest);
    },
    renameSync(from, to) {
      if (scanned.delete(from)) throw Object.assign(new Error('EBUSY'), { code: 'EBUSY', syscall: 'rename' });
      fs.renameSync(from, to);
    },
  };
});

test('a brief hold postpones neither a deletion of records nor a recreated log', async () => {
  const { path, remove } = temporaryFolder('brief-holds');
  onTestFinished(remove);
  const directory = openLogDirectory(Object.assign(new NodeFileSystem(), { protectsOpenFiles: true }), { path });
  onTestFinished(() => directory.close({ brokerEpoch: 0 }));
  await directory.loadLogs(() => null);
  const create = () => directory.createLog({ topic: 't', partition: 0, topicId: TOPIC_ID, config: defaultLogConfig });
  const log = create();
  await append(log, batchOf(['a', 'b']));
  log.advanceLogStartOffset(1);
  await log.saveLogStartOffset();
  expect(log.savedLogStartOffset).toBe(1);

  directory.deleteLog('t', 0);
  expect(create().logEndOffset).toBe(0);
});
