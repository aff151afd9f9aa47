/** Finds the members that died in a crash. The new process would otherwise wait for their sessions to expire. */
import type { ConnectionContext } from '../../../wire/connection-context.ts';
import { listGroupsWithCoordinators } from '../../client/admin/list-groups.ts';
import { findGroup } from '../../client/admin/membership.ts';
import type { ClusterClient } from '../../client/cluster-client.ts';
import type { ChaosReport } from '../../public/chaos.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { remember } from './sighting.ts';

export interface KnownMember {
  readonly group: string;
  readonly memberId: string;
  readonly clientId: string;
}

const GROUPS_MAX = 100;

/** Returns the members that joined before a run. They may crash before their next heartbeat shows their connection. */
export async function existingMembers(
  client: ClusterClient,
  scope: Pick<ChaosReport, 'group' | 'clientId'>,
): Promise<KnownMember[]> {
  const groups = (await listGroupsWithCoordinators(client)).map(({ summary }) => summary);
  const active = groups.filter(({ id, state }) => state !== 'Empty' && (scope.group ?? id) === id).slice(0, GROUPS_MAX);
  const membersOf = async (group: string): Promise<KnownMember[]> =>
    (await findGroup(client, group))?.members.map(({ memberId, clientId }) => ({ group, memberId, clientId })) ?? [];
  const members = await Promise.all(active.map(({ id }) => membersOf(id)));
  return members.flat().filter(({ clientId }) => (scope.clientId ?? clientId) === clientId);
}

export class GroupMembers {
  readonly #node: TestkitNode;
  /** By member ID, the connections of which one is the member's. */
  readonly #members = new Map<string, { readonly group: string; readonly connections: readonly ConnectionContext[] }>();

  constructor(node: TestkitNode, existing: readonly KnownMember[]) {
    this.#node = node;
    const byClient = Map.groupBy(
      node.connections().map(({ peer }) => peer),
      ({ clientId }) => clientId,
    );
    for (const { group, memberId, clientId } of existing)
      remember(this.#members, memberId, { group, connections: byClient.get(clientId) ?? [] });
  }

  saw(group: string, memberId: string, connection: ConnectionContext): void {
    remember(this.#members, memberId, { group, connections: [connection] });
  }

  latestOf(group: string | undefined): string | undefined {
    return [...this.#members].findLast(([, member]) => member.group === group)?.[0];
  }

  /** A living member may have closed a connection too. It then rejoins, as after any expiry. */
  async expireDead(): Promise<void> {
    for (const [memberId, { group, connections }] of this.#members) {
      if (!connections.some(({ hasClientLeft }) => hasClientLeft === true)) continue;
      this.#members.delete(memberId);
      await this.#node.groups.expireMember(group, memberId, 'chaos');
    }
  }
}
