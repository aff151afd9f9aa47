/** Explains the initial rebalance delay, which a broker without shortcuts has on purpose. */
import { type DelayNote, DelayNotes } from '../../../apis/evidence/delay-notes.ts';
import { abbreviatedList, quoted } from '../../../base/phrases.ts';
import type { Permissions } from '../../../security/authorization/permissions.ts';
import type { Finding } from '../../public/explain.ts';
import { askAll } from '../broker-insight.ts';
import type { ClusterLinks, NodeOperation } from '../link/cluster-links.ts';

const WITHOUT_DELAY: Record<DelayNote['source'], string> = {
  classic: "group.initial.rebalance.delay.ms=0 in the test broker's config",
  streams: "group.streams.initial.rebalance.delay.ms=0 in the test broker's config",
  'streams-group': "streams.initial.rebalance.delay.ms=0 in the group's config",
};

export const readDelayNotes: NodeOperation<null, readonly DelayNote[]> = {
  name: 'explain.delays',
  worksWhileDown: true,
  run: (node) => [...node.lasting(DelayNotes).byGroup.values()],
};

/** Covers the delays since the last reset. If `named` is null, it covers every group that the caller may describe. */
export async function initialDelays(
  cluster: ClusterLinks,
  permissions: Permissions,
  named: readonly string[] | null,
): Promise<Finding[]> {
  const isShown = ({ groupId, isCleared }: DelayNote): boolean =>
    !isCleared && (named?.includes(groupId) ?? true) && permissions.allowsSilently('DESCRIBE', 'GROUP', groupId);
  return [...(await delaysByKind(cluster, isShown)).values()];
}

/** Groups with the same delay share a finding, which names the latest ones. */
export async function delaysByKind(
  cluster: ClusterLinks,
  isShown: (note: DelayNote) => boolean = () => true,
): Promise<Map<string, Finding>> {
  const notes = (await askAll(cluster, readDelayNotes, null)).flatMap((ofBroker) => ofBroker ?? []).filter(isShown);
  notes.sort((a, b) => b.timeMs - a.timeMs);
  const kinds = Map.groupBy(notes, ({ source, delayMs }) => `${source} ${delayMs}`);
  return new Map([...kinds].map(([kind, ofKind]) => [kind, findingOf(ofKind)]));
}

function findingOf(notes: readonly DelayNote[]): Finding {
  const { groupId, source, delayMs } = notes[0]!;
  const names = [...new Set(notes.map((note) => quoted(note.groupId)))];
  const groups = `${names.length === 1 ? 'group' : 'groups'} ${abbreviatedList(names)}`;
  return {
    cause: 'initial-rebalance-delay',
    problem: false,
    message: `Ottla delayed the first assignment of ${groups} by at least ${delayMs} ms on purpose, to wait for more members; this may be the cause of a failure.`,
    remedy: `Kafka also delays a new or empty group, by 3000 ms by default. Let the test wait longer, or set ${WITHOUT_DELAY[source]}.`,
    ...(names.length === 1 && { group: groupId }),
  };
}
