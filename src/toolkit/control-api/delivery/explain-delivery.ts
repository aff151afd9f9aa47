/** Collects what the brokers saw of the records that violate a guarantee. */

import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import type { DeliveryHistory, RecordPath } from '../../client/delivery/record-path.ts';
import { untestedBy } from '../../client/delivery/untested.ts';
import type { KafkaEvent } from '../../public/events.ts';
import { reusedSequenceNotes } from '../advice/cluster-advice.ts';
import { askAll, nullIfRefused } from '../broker-insight.ts';
import { latestRun } from '../chaos/cluster-chaos.ts';
import { readEvents } from '../events/node-events.ts';
import type { ClusterLinks } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';
import { byTime, OBSERVATIONS_MAX, type Observation, readHistory, readTransactionEnds } from './history.ts';
import { timelineOf } from './timeline.ts';

export async function untestedNotes({ cluster, caller }: Session): Promise<string[]> {
  if (!cluster.home.permissionsOf(caller).allowsSilently('ALTER', 'CLUSTER', CLUSTER_RESOURCE_NAME)) return [];
  return untestedBy(await latestRun(cluster).catch(nullIfRefused));
}

export async function explainDelivery(
  session: Session,
  paths: readonly RecordPath[],
  hidesEvent?: (event: KafkaEvent) => boolean,
): Promise<DeliveryHistory> {
  const { cluster, caller } = session;
  const permissions = cluster.home.permissionsOf(caller);
  if (!permissions.allowsSilently('ALTER', 'CLUSTER', CLUSTER_RESOURCE_NAME)) {
    return { timelines: [], notes: ['The history of these records needs the Alter permission on the cluster.'] };
  }

  // The violation must be reported even if the brokers cannot be asked about it.
  const run = await latestRun(cluster).catch(nullIfRefused);
  if (run === null) return { timelines: [], notes: [] };

  const filter = { kind: ['rebalance', 'member-timed-out'], since: run.startTime } as const;
  const [histories, pages] = await Promise.all([
    askAll(cluster, readHistory, { runId: run.id, paths }),
    askAll(cluster, readEvents, { caller, filter, after: null, limit: null }),
  ]);

  const groupEvents = pages.flatMap((page) => page?.events ?? []).filter((event) => !hidesEvent?.(event));

  const isVisible = ({ group, transaction }: Observation): boolean =>
    (group === undefined || permissions.allowsSilently('DESCRIBE', 'GROUP', group)) &&
    (transaction === undefined ||
      permissions.allowsSilently('DESCRIBE', 'TRANSACTIONAL_ID', transaction.transactionalId));
  const timelines = paths.map(async ({ outputs }, index) => {
    const observations = histories.flatMap((history) => history?.byPath[index] ?? []).filter(isVisible);
    const ends = await transactionEnds(cluster, observations);
    return timelineOf({ observations, ends, groupEvents, run, isLost: outputs.length === 0 });
  });

  const notes = [`Times count from the start of chaos with seed ${run.seed}. Nothing outside that run was recorded.`];
  notes.push(...(await reusedSequenceNotes(session)));
  if (histories.some((history) => history?.hasDropped)) {
    notes.push(`The history is incomplete, because a broker keeps only its last ${OBSERVATIONS_MAX} observations.`);
  }
  const isBrokerMissing = histories.filter((history) => history !== null).length < cluster.home.image().brokers.size;
  if (isBrokerMissing || pages.some((page) => page?.dropped)) {
    notes.push('The history may be incomplete, because a broker has lost events or did not respond.');
  }

  return { timelines: await Promise.all(timelines), notes };
}

/** A transaction ends on its coordinator, which need not be the broker that saw the write or the commit. */
async function transactionEnds(
  cluster: ClusterLinks,
  all: readonly Observation[],
): Promise<Map<Observation, Observation>> {
  const observations = all.filter(({ transaction }) => transaction !== undefined);
  const results = observations.length === 0 ? [] : await askAll(cluster, readTransactionEnds, observations);
  const ends = new Map<Observation, Observation>();
  for (const [index, observation] of observations.entries()) {
    const [end] = results.flatMap((result) => result?.[index] ?? []).sort(byTime);
    if (end !== undefined) ends.set(observation, end);
  }
  return ends;
}
