// A torn `partition.metadata` makes its log a stray, so damage to a complete file must not look like a torn write.
import { expect, test } from 'vitest';
import { readPartitionMetadata } from '../../../src/log/directory/directory-files.ts';
import { SimulatedDisk } from '../../support/disks/simulated-disk.ts';

const COMPLETE = 'version: 0\ntopic_id: hloYyovRSj-Y0Z7LtQuJ3A';

function read(text: string) {
  const disk = new SimulatedDisk({ nowMs: () => 0 });
  disk.makeDirectory('/t-0');
  disk.writeFile('/t-0/partition.metadata', text);
  return readPartitionMetadata(disk, '/t-0');
}

test.each(['', COMPLETE.slice(0, 30), `${'\0'.repeat(20)}${COMPLETE.slice(20)}`, '\0'.repeat(512)])(
  'a power loss can leave a file without a topic id (%#)',
  (text) => expect(read(text)).toBeNull(),
);

test.each([`${COMPLETE}x\0y`, `${COMPLETE}xy`, 'a\0'.repeat(100)])('other damage is an error (%#)', (text) => {
  expect(() => read(text)).toThrow(/partition\.metadata: malformed content/);
});
