/**
 * Returns the cluster to a snapshot while clients stay connected. No offset, epoch or ID goes back.
 *
 *     remove faults, hold clients -> subjects -> topics and configs -> dead clients -> logs
 *       -> followers, groups, events -> release clients
 *
 * Each step is one call to every broker. All steps are repeated if a broker dies or a leader changes between them.
 */

import { aside, joined, plain, text, unchecked } from '../../../base/event-text.ts';
import { counted, quoted } from '../../../base/phrases.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { Input } from '../../public/operations.ts';
import { resetChaos } from '../chaos/cluster-chaos.ts';
import { listParticipants, noticeClosedConnections } from '../clients/disconnected-clients.ts';
import { clearEvidence } from '../events/node-events.ts';
import { resetKdc } from '../kdc/cluster-kdc.ts';
import { callReachable, type NodeOperation, type TestkitNode } from '../link/cluster-links.ts';
import { resetLogins } from '../logins/cluster-logins.ts';
import { assertRegistryOn } from '../registry/call-registry.ts';
import { markNode, newMarkId } from '../report/marks.ts';
import { inSession, type Session } from '../session.ts';
import { hasUsedChaos } from './chaos-use.ts';
import { assertResetEnabled, ClientHold } from './client-hold.ts';
import { forgetRemovedMembers, removeDeadClients } from './dead-clients.ts';
import { finishReset } from './finish-reset.ts';
import { assertAllCoordinated, type HeldCluster, resultsOf, whileHeld } from './held-cluster.ts';
import { topicsToKeep } from './kept-topics.ts';
import { restoreLogs } from './restore-logs.ts';
import { restoreMetadata, type TopicChoices } from './restore-metadata.ts';
import { restoreSchemas } from './restore-schemas.ts';
import {
  findSnapshot,
  putSnapshot,
  SnapshotInTransit,
  SnapshotStore,
  STARTUP_ID,
  unknownSnapshot,
} from './snapshot-store.ts';
import { startupSnapshot } from './startup-snapshot.ts';
import { allFinished, notReady, STEP_TIMEOUT_MS } from './step-waits.ts';
import type { StoredSnapshot } from './stored-snapshot.ts';
import { continuedTopics, largestByTopic, type TopicReaders, topicReadersOn } from './topic-readers.ts';

const NAMED_GROUPS_MAX = 5;

export async function resetCluster(session: Session, input: Input<'reset'>): Promise<null> {
  const { snapshot: id = STARTUP_ID, deleteTopics = false, schemas = false } = input;
  const links = session.cluster;
  assertResetEnabled(links.home);
  if (schemas) assertRegistryOn(links.home);

  const registryTopic = links.home.config.registry.topic;
  const keepTopics = topicsToKeep([registryTopic, ...(input.keepTopics ?? [])]);
  let keptTopics: string[] | undefined;
  let restoresSchemas = schemas;
  const found = await findSnapshot(links, id);
  if (found === undefined && id !== STARTUP_ID) throw unknownSnapshot(id);

  // This comes first, because chaos may be restarting a broker.
  const [endsChaos] = await Promise.all([
    hasUsedChaos(links),
    callReachable(links, forgetRemovedMembers, null, STEP_TIMEOUT_MS),
  ]);
  if (endsChaos) await resetChaos(session);
  await resetKdc(links);
  await resetLogins(links);

  // The reset has a session of its own. It is completed even if its caller goes away, and it needs no further ACLs.
  await inSession({ cluster: links, caller: 'owner' }, (own) =>
    whileHeld(own, { action: 'reset the cluster', removesFaults: true, endsChaos, keepTopics }, async (cluster) => {
      const snapshot = found ?? (await startupSnapshot(cluster));
      // A topic that is missing is restored like any other, even if an attempt that failed has recreated it.
      // If there is nothing to restore, the registry's is kept, because a registration may create it at any moment.
      keptTopics ??= keepTopics.filter(
        (name) =>
          cluster.home.image().topicsByName.has(name) ||
          (name === registryTopic && !snapshot.topics.some((topic) => topic.name === name)),
      );

      const startup = id === STARTUP_ID ? cluster.home.startup() : undefined;
      const hasSchemas = (startup?.schemaEntries?.length ?? 0) > 0 || startup?.schemaExport !== undefined;
      // The seeds return with the ids of the startup's schemas, which a new registry would give to other schemas.
      restoresSchemas ||= hasSchemas && !cluster.home.image().topicsByName.has(registryTopic);

      const isRegistryKept = keptTopics.includes(registryTopic);
      // The subjects come first if they can, so that a registry that is read-only fails the reset before it deletes records.
      if (restoresSchemas && isRegistryKept) await restoreSchemas(own, snapshot, startup);
      await restore(own, cluster, snapshot, { snapshotId: id, deleteTopics, keptTopics });
      if (restoresSchemas && !isRegistryKept) await restoreSchemas(own, snapshot, startup);

      const participants = (await cluster.callAll(listParticipants, null)).flat();
      const members = participants.flatMap(({ participant }) => ('groupId' in participant ? participant : []));
      const emptiedGroups = new Set((await callReachable(links, clearEvidence, members)).flat());
      await callReachable(links, markNode, { id: newMarkId(own), kind: 'reset' });
      for (const { groupId } of members) emptiedGroups.delete(groupId);
      report(cluster.home, session, id, [...emptiedGroups].sort());
    }),
  );
  return null;
}

/** Exempts what is restored from the policies, and reports what the other steps need to know about the broker. */
export const prepareReset: NodeOperation<
  { snapshotId: string; restoredTopics: readonly string[] },
  TopicReaders & { hasSnapshot: boolean; deletedEndOffsets: [string, number][] }
> = {
  name: 'reset.prepare',
  async run(node, { snapshotId, restoredTopics }) {
    node.service(ClientHold).exemptFromPolicies(restoredTopics);
    await noticeClosedConnections(node);
    return {
      hasSnapshot: node.service(SnapshotStore).get(snapshotId) !== undefined,
      deletedEndOffsets: [...node.partitions.deletedEndOffsets],
      ...topicReadersOn(node),
    };
  },
};

async function restore(
  { client }: Session,
  cluster: HeldCluster,
  snapshot: StoredSnapshot,
  { snapshotId, deleteTopics, keptTopics }: TopicChoices & { readonly snapshotId: string },
): Promise<void> {
  const { home, key, brokerIds } = cluster;
  const restoredTopics = [
    home.config.registry.topic,
    ...snapshot.topics.map(({ name }) => name).filter((name) => !keptTopics.includes(name)),
  ];
  const prepared = await cluster.callAll(prepareReset, { snapshotId, restoredTopics });
  const lacking = brokerIds.filter((_, index) => !prepared[index]!.hasSnapshot);
  const stored = { id: snapshotId, snapshot: new SnapshotInTransit(snapshot) };
  await allFinished(lacking.map((nodeId) => cluster.call(nodeId, putSnapshot, stored)));

  await restoreMetadata({ home, client }, snapshot, { deleteTopics, keptTopics });
  await removeDeadClients(cluster);
  const image = home.image();
  const exists = (topic: string): boolean => image.topicsByName.has(topic);
  const deleted = prepared.flatMap((broker) => broker.deletedEndOffsets).filter(([topic]) => exists(topic));
  const deletedEndOffsets = [...largestByTopic(deleted)];

  const metadataOffset = image.highestOffset;
  const step = { key, snapshotId, keptTopics };
  const logs = (await cluster.callAll(restoreLogs, { ...step, metadataOffset, deletedEndOffsets })).flat();
  const missed = logs.flatMap(({ isr }) => isr).find((nodeId) => !brokerIds.includes(nodeId));
  if (missed !== undefined) throw notReady(`Broker ${missed} is an in-sync replica, but cannot be reached.`);
  const byTopic = Map.groupBy(logs, ({ topic }) => topic);
  const topics = [...image.topicsByName.values()]
    .filter(({ name }) => !isInternalTopic(name) && !keptTopics.includes(name))
    .map((topic) => ({ name: topic.name, topicId: topic.topicId, logs: resultsOf(topic, byTopic.get(topic.name)) }));

  const continued = continuedTopics(prepared, exists);
  assertAllCoordinated(image, (await cluster.callAll(finishReset, { ...step, topics, continued })).flat());
}

/** A service that died in an earlier test leaves no other trace, because the reset removes its group and its events. */
function report({ events }: TestkitNode, { caller }: Session, id: string, emptiedGroups: readonly string[]): void {
  const target = id === STARTUP_ID ? 'its state at startup' : `snapshot ${id}`;
  const sentences = [plain(`The cluster was reset to ${target}, and earlier events were removed.`)];
  for (const group of emptiedGroups.slice(0, NAMED_GROUPS_MAX)) {
    sentences.push(
      aside(['GROUP', group], ` Group ${quoted(group)} had members at the previous reset, and has none now.`),
    );
  }
  const othersCount = emptiedGroups.length - NAMED_GROUPS_MAX;
  if (othersCount > 0)
    sentences.push(text` ${unchecked(`The same applies to ${counted(othersCount, 'more group')}.`)}`);

  events.report({
    kind: 'reset',
    message: 'reset the cluster',
    explanation: joined(sentences, ''),
    fields: { snapshot: id, principal: caller === 'owner' ? undefined : caller.principal },
  });
}
