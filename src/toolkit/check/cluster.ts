/** What a check needs of its brokers. */
import { groupDetails } from '../client/admin/groups.ts';
import type { ClientSession } from '../client/client-session.ts';
import type { Case } from '../client/delivery/ledger.ts';
import { Reader } from '../client/records/reader.ts';
import { assignorOf } from '../control-api/advice/libraries.ts';
import { expireDeadMembers } from '../control-api/chaos/agent.ts';
import { outlastedInterval, startChaos } from '../control-api/chaos/cluster-chaos.ts';
import type { Application } from '../control-api/chaos/workload.ts';
import { explainDelivery } from '../control-api/delivery/explain-delivery.ts';
import { explainGroups } from '../control-api/explain/explain.ts';
import { callReachable } from '../control-api/link/cluster-links.ts';
import { inSession, type Session } from '../control-api/session.ts';
import { expireMember } from '../control-api/time/expire-member.ts';
import type { ChaosExperimentName } from '../public/chaos.ts';
import { TestkitError } from '../public/errors.ts';
import type { KafkaEvent } from '../public/events.ts';
import type { Explanation } from '../public/explain.ts';
import type { GroupDetails } from '../public/groups.ts';
import type { Backend } from '../public/operations.ts';
import type { RecordData } from '../public/records.ts';

/** The broker may notice a closed connection only when it has responded to a request that it holds. */
export const DISCONNECT_MS = 10_000;

export interface CheckedCluster {
  /** It supplies the time, and the schemas with which records are compared. */
  readonly session: ClientSession;
  readonly backend: Backend;
  readonly brokerCount: number;
  /** Returns the records from these offsets on, by partition. */
  read(topic: string, offsets: ReadonlyMap<number, number>): Promise<RecordData[]>;
  /** The lag includes the records that the group has skipped by starting at the end. */
  group(id: string): Promise<GroupDetails>;
  /** Returns the run's ID. */
  startChaos(experiments: ChaosExperimentName[], application: Application): Promise<string>;
  /** Returns a clause with both durations, if the run held output for longer than the commit interval and saw no commit. */
  outlastedInterval(chaosId: string): Promise<string | null>;
  /** Removes the group members whose connections have closed. */
  removeDeadMembers(): Promise<unknown>;
  /** Removes a member that the check has killed. The broker records that as its own doing, and not as a missed timeout. */
  removeKilledMember(member: { group: string; memberId: string }): Promise<unknown>;
  /** Explains all groups, and quotes neither the listed events nor the check's own removals of members. */
  explain(listed: readonly KafkaEvent[], signal: AbortSignal): Promise<Explanation>;
  /** Returns what the brokers saw of a record during the latest run of chaos. */
  historyOf(record: Case): Promise<readonly string[]>;
  assignorOf(groups: readonly string[]): Promise<string | null>;
}

export function checkedCluster(session: Session, backend: Backend): CheckedCluster {
  // The removal of a killed member is no part of a record's history, unlike an earlier one by an experiment.
  const killedMs = new Map<unknown, number>();
  const followsKill = (event: KafkaEvent): boolean =>
    isOwnRemoval(event) && event.time >= (killedMs.get(event.details['member']) ?? Infinity);

  return {
    session,
    backend,
    brokerCount: session.cluster.memberIds().length,
    read: (topic, offsets) => readTopic(session, topic, offsets),
    group: (id) => groupDetails(session, id),
    startChaos: async (experiments, application) =>
      (await startChaos(session, { experiments, crash: true }, application)).id,
    outlastedInterval: (id) => outlastedInterval(session, id),
    removeDeadMembers: () => callReachable(session.cluster, expireDeadMembers, null, DISCONNECT_MS),
    removeKilledMember: (member) => {
      killedMs.set(member.memberId, session.clock.nowMs());
      return expireMember(session, { ...member, cause: 'chaos' });
    },
    explain: (listed, signal) => {
      const omitsEvent = (event: KafkaEvent): boolean =>
        isOwnRemoval(event) || listed.some(({ id }) => id === event.id);
      return inSession({ cluster: session.cluster, caller: 'owner', signal }, (owner) =>
        explainGroups(owner, null, { relevant: true, omitsEvent }),
      );
    },
    historyOf: async (record) => (await explainDelivery(session, [record], followsKill)).timelines[0]?.lines ?? [],
    assignorOf: (groups) => assignorOf(session, groups),
  };
}

export function ignoreMissing(error: unknown): [] {
  if (error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND') return [];
  throw error;
}

/** Whether the event is the check's own removal of a member, or the rebalance that follows it. */
export function isOwnRemoval({ details }: KafkaEvent): boolean {
  return details['cause'] === 'chaos';
}

async function readTopic(session: Session, topic: string, offsets: ReadonlyMap<number, number>): Promise<RecordData[]> {
  const reader = await Reader.open(session, { topic, from: { offsets } });
  const polls: RecordData[][] = [];
  while (!reader.isCaughtUp) polls.push(await reader.poll());
  return polls.flat();
}
