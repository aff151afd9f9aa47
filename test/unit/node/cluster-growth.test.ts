import { expect, test } from 'vitest';
import { MemoryFileSystem } from '../../../src/io/memory-file-system.ts';
import { ClusterDirectory } from '../../../src/local/cluster-layout.ts';
import { seededRandom } from '../../support/disks/logs.ts';

test('a cluster does not grow for a start whose topic could not be created', async () => {
  const fileSystem = new MemoryFileSystem();
  const freePorts = async (count: number) => Array.from({ length: count }, (_, index) => 1 + index);
  const options = { fileSystem, path: '/c', freePorts, random: seededRandom() };
  const first = await ClusterDirectory.open({ ...options, brokers: 2 });
  first.formed();
  first.close();
  const before = fileSystem.readFile('/c/cluster.json');
  const topics = [{ name: 'a', replicationFactor: 5 }];
  await expect(ClusterDirectory.open({ ...options, brokers: 3, topics })).rejects.toThrow('"a" needs 5 replicas');
  expect(fileSystem.readFile('/c/cluster.json')).toEqual(before);
});
