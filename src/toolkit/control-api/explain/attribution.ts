/**
 * Decides which fetches are a group's. A fetch names no group, so it counts only if no other group had a client with the
 * same ID and host on that partition at the time.
 */
import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { Claim, MemberNote } from '../../../apis/evidence/group-notes.ts';
import type { GroupMember } from '../../public/groups.ts';
import { libraryOf, mayIgnoreOffsets } from '../advice/libraries.ts';
import { type Evidence, highest, openUntilMs } from './evidence.ts';

export const READS_PER_CLIENT_MAX = 100;
const CONCURRENT_MS = 10_000;

export interface Attribution {
  readonly claims: readonly Claim[];
  /** The group's reads, in the order of their latest fetches. It is empty if a later one may also be the group's. */
  readonly reads: readonly Read[];
  /** The reads that are not known to be another group's. A finding that the group did not fetch must consider them all. */
  readonly possibleReads: readonly Read[];
  readonly isAmbiguous: boolean;
}

/** A client that resolves `localhost` may reach one broker over IPv4 and another over IPv6. */
export function identity({ clientId, host }: { readonly clientId: string; readonly host: string }): string {
  return `${/^(::1|(0:){7}1)$/.test(host) ? '127.0.0.1' : host} ${clientId}`;
}

export function attribute(
  evidence: Evidence,
  {
    group,
    name,
    topic,
    holder,
    members,
  }: {
    readonly group: string;
    readonly name: string;
    readonly topic: string;
    readonly holder: GroupMember | undefined;
    readonly members: ReadonlyMap<string, GroupMember>;
  },
): Attribution {
  const allClaims = evidence.claims.get(name) ?? [];
  const claimsByClient = Map.groupBy(allClaims, ({ client }) => identity(client));
  // Another group's member may read the partition without having left a claim, so its assignment counts too.
  const rivals = new Set(
    evidence.holders
      .get(name)
      ?.flatMap(({ memberId, clientId, clientHost }) =>
        members.has(memberId) ? [] : identity({ clientId, host: clientHost.slice(1) }),
      ),
  );

  const reads: Read[] = [];
  const possibleReads: Read[] = [];
  let sharedMs = 0;
  for (const [client, ofClient] of Map.groupBy(evidence.reads.get(name) ?? [], (read) => identity(read.client))) {
    const claims = claimsByClient.get(client) ?? [];
    const latest = ofClient.slice(-READS_PER_CLIENT_MAX);
    for (const read of latest) {
      const isOpen = read.fate.closedBy === null;
      // Successive tests reuse a client ID, so a claim can own a read only if their lifetimes overlap.
      const matches = claims.filter(
        ({ firstMs, lastMs, fates }) =>
          firstMs <= read.lastMs && read.firstMs <= Math.max(lastMs, highest(fates, openUntilMs)),
      );
      // The holders show whose read it is only while its connection is open.
      const owners = isOpen || matches.length > 0 ? matches : lateStarter(evidence, read, latest, topic);
      const isOwn =
        owners.some((owner) => owner.group === group) ||
        (isOpen && holder !== undefined && identity(holder) === client);
      const isOthers = owners.some((owner) => owner.group !== group) || (isOpen && rivals.has(client));

      // Saying what the group read needs certainty, while saying that it did not read must allow for every doubtful fetch.
      if (isOwn || !isOthers) possibleReads.push(read);
      if (isOwn && isOthers) sharedMs = Math.max(sharedMs, read.lastMs);
      else if (isOwn) reads.push(read);
    }
  }

  const last = reads.sort((a, b) => a.lastMs - b.lastMs).at(-1);
  // A group reads a partition on one connection at a time, so a second one belongs to a reader without a group.
  const isConcurrent = (read: Read): boolean =>
    last !== undefined &&
    read !== last &&
    identity(read.client) === identity(last.client) &&
    read.lastMs > last.firstMs &&
    last.lastMs - read.lastMs < CONCURRENT_MS;
  // Findings take the latest read for the group's position, which is wrong if a later shared one was also the group's.
  const isAmbiguous = sharedMs > (last?.lastMs ?? 0) || reads.some(isConcurrent);

  return {
    claims: allClaims.filter((claim) => claim.group === group),
    reads: isAmbiguous ? [] : reads,
    possibleReads,
    isAmbiguous,
  };
}

/** Returns when a client that does not read the partition last changed the group's offset there, or 0. */
export function seekTime({ outsideCommits, reads }: Evidence, group: string, name: string): number {
  const isReader = (client: Read['client']): boolean =>
    reads.get(name)?.some((read) => identity(read.client) === identity(client)) === true;
  return highest(outsideCommits.get(name) ?? [], (each) =>
    each.group === group && !isReader(each.client) ? each.timeMs : 0,
  );
}

const WITHOUT_LOOKUPS = new WeakMap<Evidence['members'], ReadonlyMap<string, readonly MemberNote[]>>();

/**
 * Returns the member that started at the end with this read and never looked up an offset, if no other client can have
 * done so. `ofClient` has all reads of the partition with the same client ID and host.
 */
function lateStarter(evidence: Evidence, read: Read, ofClient: readonly Read[], topic: string): MemberNote[] {
  if (read.latestMs === 0 || !mayIgnoreOffsets(libraryOf(read.client))) return [];
  const overlaps = ({ firstMs, lastMs, fate }: MemberNote, each: Read): boolean =>
    firstMs <= each.lastMs && each.firstMs <= Math.max(lastMs, openUntilMs(fate));

  // Without a claim, only membership links the read to a group, so all candidates must be of one group.
  const candidates = membersWithoutLookups(evidence).get(identity(read.client)) ?? [];
  const holders = candidates.filter((note) => note.heldTopics.includes(topic) && overlaps(note, read));
  const [first] = holders;
  if (first === undefined || holders.some(({ group }) => group !== first.group)) return [];

  // If a simultaneous read did not start at the end, either of the two could be the member's.
  return ofClient.some((each) => each.latestMs === 0 && overlaps(first, each)) ? [] : [first];
}

function membersWithoutLookups({ members, claimsByGroup }: Evidence): ReadonlyMap<string, readonly MemberNote[]> {
  if (!WITHOUT_LOOKUPS.has(members)) {
    const hasLookedUp = (group: string): boolean =>
      claimsByGroup.get(group)?.some(({ foundMs }) => foundMs > 0) === true;
    const notes = [...members].flatMap(([group, all]) => (hasLookedUp(group) ? [] : all));
    WITHOUT_LOOKUPS.set(
      members,
      Map.groupBy(notes, ({ client }) => identity(client)),
    );
  }
  return WITHOUT_LOOKUPS.get(members)!;
}
