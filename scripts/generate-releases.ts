/**
 * Writes src/releases/emulation/tables/generated/ from the releases of Apache Kafka on Maven Central. It needs a JDK and Maven,
 * and starts a broker of each release. After a change of `LAST_PATCHES`, run:
 *
 *     node scripts/generate-releases.ts [RELEASE ...]
 *
 * With arguments, the other releases keep their tables. A new release compiles only once it has an entry in
 * generated/index.ts, for which `() => ({})` is enough.
 */

import { releaseTable } from '../src/releases/emulation/tables/release-table.ts';
import { allReleases, isRelease, LAST_PATCHES, type Release } from '../src/releases/emulation/tables/releases.ts';
import type { ReleaseTable } from '../src/releases/emulation/tables/table-types.ts';
import { readRelease } from './generate-releases/read-release.ts';
import { writeTables } from './generate-releases/write-tables.ts';

const selected = process.argv.slice(2);
const unknown = selected.find((text) => !isRelease(text));
if (unknown !== undefined) {
  console.error(`There is no release ${unknown}. The releases are ${allReleases().join(', ')}.`);
  process.exit(2);
}

const tables = new Map<Release, ReleaseTable>();
for (const release of allReleases()) {
  const isSelected = selected.length === 0 || selected.includes(release);
  if (isSelected) console.log(`reading Apache Kafka ${LAST_PATCHES[release]}`);
  tables.set(release, isSelected ? await readRelease(release) : releaseTable(release));
}
await writeTables(tables);
