/**
 * Attribution compares every read of a partition with every claim on it, for each group. This removes beforehand what
 * cannot change the result for the examined groups, so that the cost does not grow with the groups that are left out.
 */
import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { Claim } from '../../../apis/evidence/group-notes.ts';
import { identity, READS_PER_CLIENT_MAX } from './attribution.ts';
import { type Evidence, highest, openUntilMs } from './evidence.ts';

export function narrowedTo(evidence: Evidence, groupIds: readonly string[]): Evidence {
  const examined = new Set(groupIds);
  const notes = groupIds.flatMap((id) => [
    ...(evidence.members.get(id) ?? []),
    ...(evidence.claimsByGroup.get(id) ?? []),
  ]);
  const clients = new Set(notes.map(({ client }) => identity(client)));
  const [reads, claims] = [new Map(evidence.reads), new Map(evidence.claims)];
  for (const name of new Set([...reads.keys(), ...claims.keys()])) {
    const [allReads, allClaims] = [reads.get(name) ?? [], claims.get(name) ?? []];
    const others = Map.groupBy(
      allClaims.filter(({ group }) => !examined.has(group)),
      ({ client }) => identity(client),
    );
    const kept = new Set<Read | Claim>();
    for (const [client, ofClient] of Map.groupBy(allReads, (read) => identity(read.client))) {
      for (const read of ofClient.slice(-READS_PER_CLIENT_MAX)) {
        // One claim is enough to show that the read may be another group's.
        const rival = others.get(client)?.findLast((claim) => overlaps(claim, read));
        if (rival === undefined) kept.add(read);
        else if (clients.has(client)) kept.add(read).add(rival);
      }
    }
    reads.set(
      name,
      allReads.filter((read) => kept.has(read)),
    );
    claims.set(
      name,
      allClaims.filter((claim) => examined.has(claim.group) || kept.has(claim)),
    );
  }
  return { ...evidence, reads, claims };
}

function overlaps({ firstMs, lastMs, fates }: Claim, read: Read): boolean {
  return firstMs <= read.lastMs && read.firstMs <= Math.max(lastMs, highest(fates, openUntilMs));
}
