/** A run of chaos as each broker sees it: it shows the director the requests that a fault could hit. */
import { setMaxListeners } from 'node:events';
import { pause } from '../../../base/abortable-waits.ts';
import { isOwnClient } from '../../../base/client-traits.ts';
import type { ConnectionContext } from '../../../wire/connection-context.ts';
import type { OffsetCommitRequest } from '../../../wire/schema/offset-commit.ts';
import { TestkitError } from '../../public/errors.ts';
import { CommitWatches } from '../advice/early-commits.ts';
import { clearHistory, startHistory, stopHistory } from '../delivery/history.ts';
import { ClientGate, type ClientRequest, type FaultPlan, type FaultSource } from '../faults/client-gate.ts';
import { subjectsOf, topicNameOf } from '../faults/request-subjects.ts';
import { callAll, type NodeOperation, type TestkitNode } from '../link/cluster-links.ts';
import { ChaosUse } from '../reset/chaos-use.ts';
import { type Agent, ChaosPlan } from './chaos-plan.ts';
import type { RunSettings } from './chaos-run.ts';
import { CrashWitness } from './crash-witness.ts';
import { GroupMembers, type KnownMember } from './group-members.ts';
import { allLanes } from './lanes.ts';
import { skippablePartitions } from './offset-reset.ts';
import type { Sighting } from './sighting.ts';
import { UntestedRanges } from './untested-ranges.ts';

export interface Assignment extends Pick<RunSettings, 'id' | 'clientId' | 'group' | 'topic' | 'intensity' | 'kinds'> {
  readonly directorId: number;
  readonly members: readonly KnownMember[];
}

const DIRECTOR_TIMEOUT_MS = 2000;
/** Reports keep the names of a request, so one with a longer name is spared. `fault()` has the same limit. */
const NAME_LENGTH_MAX = 1000;
const OFFSETS_MAX = 1000;

class BrokerAgent implements Agent, FaultSource {
  readonly node: TestkitNode;
  readonly runId: string;
  readonly hurriesFetches: boolean;
  readonly members: GroupMembers;
  readonly witness = new CrashWitness();
  readonly #memberConnections = new WeakSet<ConnectionContext>();
  readonly #assignment: Assignment;
  readonly #apis = new Set(allLanes().flatMap(({ apis }) => apis));
  readonly #ended = new AbortController();

  constructor(node: TestkitNode, assignment: Assignment) {
    this.node = node;
    this.runId = assignment.id;
    this.hurriesFetches = assignment.intensity !== 'gentle';
    this.#assignment = assignment;
    this.members = new GroupMembers(node, assignment.members);
    setMaxListeners(0, this.#ended.signal);
  }

  match(request: ClientRequest): (() => Promise<FaultPlan>) | null {
    const { handler, body, context } = request;
    // The CLI supplies a test's input, as the control API does.
    if (isOwnClient(context.connection.clientSoftwareName)) return null;

    const { clientId, group, topic } = this.#assignment;
    if (clientId !== null && clientId !== (context.clientId ?? '')) return null;
    const { groupId, memberId } = body as { groupId?: string; memberId?: string };
    if (groupId && ((group ?? groupId) !== groupId || !context.permissions.allowsSilently('READ', 'GROUP', groupId)))
      return null;

    const api = handler.request.name.replace(/Request$/, '');
    if (groupId && memberId && groupId.length + memberId.length <= NAME_LENGTH_MAX) {
      if (api !== 'TxnOffsetCommit') this.#memberConnections.add(context.connection);
      this.members.saw(groupId, memberId, context.connection);
    }

    if (!this.#apis.has(api)) return null;
    const subjects = subjectsOf(handler.request, body, this.node).filter(
      (each) => topic === null || (each.topic ?? topic) === topic,
    );
    const [subject] = subjects;
    if (subject === undefined || (subject.partition === undefined && /Produce|Fetch|Commit/.test(api))) return null;

    const sighting: Sighting = {
      ...subject,
      api,
      clientId: context.clientId ?? '',
      nodeId: this.node.nodeId,
      sharesConnection: this.#memberConnections.has(context.connection),
      // The transactions of kafkajs commit offsets without naming their member.
      memberId: memberId || (api === 'TxnOffsetCommit' ? this.members.latestOf(groupId) : undefined),
      position: api === 'OffsetCommit' ? positionOf(body as object as OffsetCommitRequest) : undefined,
    };
    if (Object.values(sighting).some((value) => String(value).length > NAME_LENGTH_MAX)) return null;

    const offsets = api.endsWith('OffsetCommit')
      ? offsetsOf(body as object as OffsetCommitRequest, this.node)
      : undefined;
    const topics =
      api === 'Produce'
        ? [...new Set(subjects.map((each) => each.topic ?? ''))].filter((name) =>
            this.node.image().topicsByName.has(name),
          )
        : undefined;

    return async () => {
      const skippable = this.#assignment.kinds.includes('crash')
        ? await skippablePartitions(this.node, sighting)
        : undefined;
      return new ChaosPlan(this, request, { ...sighting, offsets, topics, skippable }, subjects);
    };
  }

  async ask<Args, Result>(
    step: NodeOperation<Args & { readonly id: string }, Result>,
    args: Args,
  ): Promise<Result | null> {
    if (this.#ended.signal.aborted || this.node.stopped.aborted) return null;
    try {
      return await this.node.cluster.call(
        this.#assignment.directorId,
        step,
        { ...args, id: this.runId },
        DIRECTOR_TIMEOUT_MS,
      );
    } catch (error) {
      if (!(error instanceof TestkitError)) throw error;
      // If the director still runs, it assigns the run again.
      this.end();
      return null;
    }
  }

  wait(delayMs: number): Promise<void> {
    return pause({ timer: this.node.timer, signal: this.#ended.signal }, delayMs).catch(() => undefined);
  }

  async expireDeadMembers(): Promise<void> {
    // On a broker that cannot be reached, the sessions expire by themselves.
    await callAll(this.node.cluster, expireDeadMembers, null, DIRECTOR_TIMEOUT_MS).catch(() => undefined);
  }

  async watchConnections(): Promise<void> {
    await callAll(this.node.cluster, watchConnections, 'start', DIRECTOR_TIMEOUT_MS).catch(() => undefined);
  }

  end(): void {
    this.#ended.abort();
    if (agentOf(this.node) !== this || this.node.stopped.aborted) return;
    this.node.service(ClientGate).chaos = null;
    stopHistory(this.node);
  }
}

function positionOf({ topics }: OffsetCommitRequest): number {
  return topics
    .flatMap(({ partitions }) => partitions)
    .reduce((sum, each) => sum + Math.max(0, Number(each.committedOffset)), 0);
}

function offsetsOf({ topics }: OffsetCommitRequest, node: TestkitNode): Sighting['offsets'] {
  const offsets: [string, number][] = [];
  for (const { name, topicId, partitions } of topics) {
    const topic = topicNameOf(name, topicId, node);
    if (!node.image().topicsByName.has(topic)) continue;
    for (const { partitionIndex, committedOffset } of partitions.slice(0, OFFSETS_MAX - offsets.length))
      offsets.push([`${topic}-${partitionIndex}`, Number(committedOffset)]);
  }
  return offsets;
}

function agentOf({ interception: { interceptor } }: TestkitNode): BrokerAgent | null {
  return interceptor instanceof ClientGate && interceptor.chaos instanceof BrokerAgent ? interceptor.chaos : null;
}

/** Lets a restarted broker take part in the run from its first request. */
class Participation {
  assignment: Assignment | null = null;

  resume(node: TestkitNode): void {
    const { assignment } = this;
    if (assignment === null || node.stopped.aborted || agentOf(node)?.runId === assignment.id) return;
    agentOf(node)?.end();
    node.service(ClientGate).chaos = new BrokerAgent(node, assignment);
    startHistory(node, assignment.id);
    // The connections of these members end with this incarnation.
    this.assignment = { ...assignment, members: [] };
  }
}

export const assignRun: NodeOperation<Assignment, null> = {
  name: 'chaos.assign',
  worksWhileDown: true,
  run(node, assignment) {
    node.lasting(ChaosUse).isUsed = true;
    const participation = node.lasting(Participation);
    participation.assignment = assignment;
    participation.resume(node);
    return null;
  },
};

/** Ends the broker's part in a run. With null, for a reset, it ends any run and forgets the history. */
export const leaveRun: NodeOperation<string | null, null> = {
  name: 'chaos.leave',
  worksWhileDown: true,
  run(node, id) {
    if (id === null || agentOf(node)?.runId === id) agentOf(node)?.end();
    const participation = node.lasting(Participation);
    if (id === null || participation.assignment?.id === id) participation.assignment = null;
    if (id === null) {
      clearHistory(node);
      node.lasting(CommitWatches).all = [];
      node.lasting(UntestedRanges).all = [];
    }
    return null;
  },
};

export const expireDeadMembers: NodeOperation<null, null> = {
  name: 'chaos.expireDeadMembers',
  async run(node) {
    await agentOf(node)?.members.expireDead();
    return null;
  },
};

export const watchConnections: NodeOperation<'start' | 'read', CrashWitness['state']> = {
  name: 'chaos.watchConnections',
  run(node, step) {
    const witness = agentOf(node)?.witness;
    if (step === 'start') witness?.start();
    return witness?.state ?? null;
  },
};
