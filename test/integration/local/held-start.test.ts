import { expect, onTestFinished, test, vi } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { NodeFileSystem } from '../../../src/io/node-file-system.ts';
import { temporaryFolder } from '../../support/processes.ts';

test('a start that cannot open a checkpoint suspects another program', async () => {
  const { path: dataDir, remove } = temporaryFolder('held-start');
  onTestFinished(remove);
  await (await Broker.start({ port: 0, dataDir, topics: ['orders'] })).stop();
  const { readFile } = NodeFileSystem.prototype;
  const spy = vi.spyOn(NodeFileSystem.prototype, 'readFile').mockImplementation(function (path, ...rest) {
    if (!path.endsWith('replication-offset-checkpoint')) return readFile.call(this, path, ...rest);
    throw Object.assign(new Error(`EBUSY: resource busy or locked, open '${path}'`), {
      code: 'EBUSY',
      syscall: 'open',
    });
  });
  onTestFinished(() => spy.mockRestore());
  await expect(Broker.start({ port: 0, dataDir })).rejects.toThrow(/checkpoint'\. Another program.*Close/);
});
