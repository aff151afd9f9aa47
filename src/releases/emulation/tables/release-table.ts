/** Builds the table of a release from the generated changes, on first use. */

import { releaseChanges } from './generated/index.ts';
import { allReleases, isBefore, type Release } from './releases.ts';
import type { ReleaseTable } from './table-types.ts';

const tables: Partial<Record<Release, ReleaseTable>> = {};

export function releaseTable(release: Release): ReleaseTable {
  tables[release] ??= buildTable(release);
  return tables[release];
}

function buildTable(release: Release): ReleaseTable {
  const history = allReleases()
    .filter((other) => !isBefore(release, other))
    .map((other) => releaseChanges[other]());
  const apis = merged(history.map((changes) => changes.apis));
  return {
    apis: new Map([...apis].map(([apiKey, api]) => [Number(apiKey), api])),
    supportedFeatures: merged(history.map((changes) => changes.supportedFeatures)),
    finalizedFeatures: merged(history.map((changes) => changes.finalizedFeatures)),
    topicSettings: merged(history.map((changes) => changes.topicSettings)),
    brokerSettings: merged(history.map((changes) => changes.brokerSettings)),
    groupSettings: merged(history.map((changes) => changes.groupSettings)),
  };
}

/** An object enumerates integer keys in ascending order, which sorts the APIs. */
function merged<Row>(history: readonly (Readonly<Record<string, Row | null>> | undefined)[]): Map<string, Row> {
  const rows: Record<string, Row | null> = Object.assign({}, ...history);
  return new Map(Object.entries(rows).filter((entry): entry is [string, Row] => entry[1] !== null));
}
