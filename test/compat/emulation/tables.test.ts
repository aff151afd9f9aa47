// Compares the committed tables with the real releases. The table of 3.9 is the sum of the changes since 2.8.

import { describe, expect, it } from 'vitest';
import { readRelease } from '../../../scripts/generate-releases/read-release.ts';
import { releaseTable } from '../../../src/releases/emulation/tables/release-table.ts';
import { prepareJava, suiteTitle } from '../../support/toolchain.ts';

const java = await prepareJava();

describe.skipIf(java.kind === 'missing')(suiteTitle('the tables of the releases', java), () => {
  it.each(['2.8', '3.9'] as const)('equal Apache Kafka %s', { timeout: 600_000 }, async (release) => {
    expect(releaseTable(release)).toEqual(await readRelease(release));
  });
});
