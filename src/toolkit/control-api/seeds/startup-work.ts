/** Decides whether a start has seeds or schemas to load. A start that has none does not load the code for them. */

import type { Seeding } from './load-seeds.ts';
import type { StartupContent } from './startup-schemas.ts';

export function hasSeedingWork({ seeds, journal }: Pick<Seeding, 'seeds' | 'journal'>): boolean {
  return seeds.length > 0 || journal?.exists === true;
}

/** The topic of any seed may have a subject. */
export function needsRegistry({ schemaExport, schemas = [], seeds = [] }: StartupContent): boolean {
  return schemaExport !== undefined || schemas.length > 0 || seeds.some(({ encoding }) => encoding !== undefined);
}
