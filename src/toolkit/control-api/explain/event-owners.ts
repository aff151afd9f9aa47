/** Decides whose an event is if it names only a client. A client ID that several groups or principals share names none of them. */
import type { NotedClient } from '../../../apis/evidence/noted-client.ts';
import type { KafkaEvent } from '../../public/events.ts';
import { type Evidence, highest, openUntilMs } from './evidence.ts';

interface Presence {
  readonly group: string;
  readonly client: NotedClient;
  readonly firstMs: number;
  readonly untilMs: number;
  /** Null if they are unknown. */
  readonly topics: readonly string[] | null;
}

const PRESENCES = new WeakMap<Evidence['members'], ReadonlyMap<string, readonly Presence[]>>();

export function hasPrincipalOf({ details }: KafkaEvent, { principal }: Pick<NotedClient, 'principal'>): boolean {
  return principal === undefined || (details['principal'] ?? principal) === principal;
}

/** A client that has fetched is running, and no later run of it can be meant. */
export function isStaleFetch({ error, kind }: KafkaEvent): boolean {
  return kind === 'request-rejected' && (error === 'UNKNOWN_TOPIC_ID' || error === 'UNKNOWN_LEADER_EPOCH');
}

/** A `shared` event may be the group's, but that is not certain. */
export function ownershipOf(evidence: Evidence, id: string, event: KafkaEvent): 'own' | 'shared' | 'foreign' {
  const { group, clientId = '', topic, time, firstTime } = event;
  if (group !== undefined) return group === id ? 'own' : 'foreign';
  const sameId = presencesOf(evidence).get(clientId) ?? [];
  const candidates = sameId.filter(
    (each) => hasPrincipalOf(event, each.client) && (topic === undefined || (each.topics?.includes(topic) ?? true)),
  );
  // Successive tests reuse a client ID, so a group that has ended counts only if none was running.
  const running = candidates.filter(({ firstMs, untilMs }) => firstMs <= time && firstTime <= untilMs);
  const owners = new Set((running.length > 0 || isStaleFetch(event) ? running : candidates).map((each) => each.group));
  if (owners.size === 1 && owners.has(id)) return 'own';

  const isOwn = ({ group: other }: Presence): boolean => other === id;
  // The notes of a member may be lost, or be about a run with other topics.
  const isLone = sameId.every((each) => isOwn(each) && hasPrincipalOf(event, each.client));
  if (isLone && (sameId.length === 0 || !isStaleFetch(event))) return 'own';
  return candidates.some(isOwn) ? 'shared' : 'foreign';
}

function presencesOf({ members, claimsByGroup }: Evidence): ReadonlyMap<string, readonly Presence[]> {
  return PRESENCES.getOrInsertComputed(members, () => {
    const notes = [...members].flatMap(([group, all]) => {
      const claims = claimsByGroup.get(group) ?? [];
      // The topics of a client that has only looked for the coordinator are just those that it did not find.
      const hasJoined = claims.length > 0 || all.some(({ memberId }) => memberId !== '');
      return all
        .filter(({ memberId }) => memberId !== '' || !hasJoined)
        .map((note) => ({ ...note, untilMs: openUntilMs(note.fate), topics: hasJoined ? note.topics : null }));
    });
    const claims = [...claimsByGroup.values()]
      .flat()
      .map((claim) => ({ ...claim, untilMs: highest(claim.fates, openUntilMs), topics: [claim.topic] }));
    return Map.groupBy<string, Presence>([...notes, ...claims], ({ client }) => client.clientId);
  });
}
