// Rewrites the scripts, which are written for Kafka 4.4, for the versions of a release before 4.0.

import { releaseTable } from '../../../../src/releases/emulation/tables/release-table.ts';
import { schemaOf, versionsOf } from '../../../support/clients/raw-client.ts';
import type { Release } from '../../../support/clusters/releases.ts';
import { oldVersionsOf } from '../../../support/old-versions.ts';
import type { Script, Step } from '../script.ts';
import { newProtocol } from '../scripts/transactions.ts';

/** Collections that only releases before 4.0 keep in a hash table. */
const UNORDERED: Readonly<Record<string, readonly string[]>> = {
  Metadata: ['topics.*.partitions'],
  OffsetCommit: ['topics.*.partitions', 'topics'],
  OffsetDelete: ['topics.*.partitions', 'topics'],
  OffsetFetch: ['topics.*.partitions', 'topics', 'groups.*.topics.*.partitions', 'groups.*.topics'],
};

/** Returns -1 if the release lacks the API. */
export function newestIn(release: Release, api: string): number {
  return releaseTable(release).apis.get(schemaOf(`${api}Request`).apiKey!)?.max ?? -1;
}

/** A request for each version gets the release's range, old versions included. Any other gets the nearest version that the release has. */
export function adapted(script: Script, release: Release): Script {
  const steps = script.steps.flatMap((step): Step[] => {
    if (!('api' in step)) return [step];
    const { api, version, inVersion } = step;
    const newest = newestIn(release, api);
    if (newest < 0 || step.listener === 'controller' || newProtocol.includes(step)) return [];
    if (version > versionsOf(api).at(-1)!) return [step];
    if (inVersion === undefined) return [{ ...step, version: Math.min(version, newest) }];
    if (version > newest) return [];
    const older = version === versionsOf(api)[0] ? oldVersionsOf(api) : [];
    return [...older.map((old) => ({ ...step, ...inVersion(old), version: old })), step];
  });
  return { ...script, steps: steps.map(withOldExpectations) };
}

function withOldExpectations(step: Step): Step {
  if (!('api' in step)) return step;
  const unordered = [...(UNORDERED[step.api] ?? []), ...(step.unordered ?? [])];
  const groups = step.body?.['groups'] as readonly unknown[] | undefined;
  // Kafka 3.9 never responds to an OffsetFetch without groups.
  const isSilent = step.api === 'OffsetFetch' && step.version >= 8 && !groups?.length;
  return { ...step, unordered, ...(isSilent ? { silent: true } : {}) };
}

/** Whether a step's title, such as '3 at the end Fetch v2', names a version that Kafka 4.0 removed. */
export function isOldStep(title: string): boolean {
  const [, api = '', version] = /(\w+) v(\d+)(?: \(answer\))?$/.exec(title) ?? [];
  return oldVersionsOf(api).includes(Number(version));
}
