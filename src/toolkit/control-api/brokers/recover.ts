/** Brings back every broker of a local cluster, and waits until the cluster is whole. */
import { pause } from '../../../base/abortable-waits.ts';
import { errorMessage } from '../../../base/error-text.ts';
import { OttlaError } from '../../../base/ottla-error.ts';
import { unlessUnreachable } from '../../client/request-errors.ts';
import { TestkitError } from '../../public/errors.ts';
import { listFaults, removeFault } from '../faults/cluster-faults.ts';
import type { ClusterLinks, NodeOperation } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';
import type { BrokerControl } from './broker-control.ts';

/** The clients of the HTTP API wait 120 s for a response. */
const TIMEOUT_MS = 100_000;
const CALL_TIMEOUT_MS = 3000;
const POLL_MS = 50;

/** Returns what is missing according to one broker's metadata, or else the ID of the active controller. */
export const checkWhole: NodeOperation<null, string | number> = {
  name: 'brokers.checkWhole',
  run(node) {
    const { brokers, topicsByName } = node.image();
    for (const [nodeId, { fenced }] of brokers) if (fenced) return `broker ${nodeId} is fenced`;
    for (const [topic, { partitions }] of topicsByName) {
      for (const [index, { leader, isr, replicas }] of partitions) {
        if (leader < 0) return `${topic}-${index} has no leader`;
        if (isr.length < replicas.length) return `${topic}-${index} has replicas outside its ISR`;
      }
    }
    if (node.quorum.isJoining) return `controller ${node.nodeId} is not a voter yet`;
    return node.quorum.leaderId ?? 'there is no active controller';
  },
};

/** Every broker must agree, because one that was just healed still has the metadata from before it was fenced. */
async function problemOf(cluster: ClusterLinks): Promise<string | undefined> {
  const calls = cluster.memberIds().map(async (nodeId) => {
    const view = await cluster.call(nodeId, checkWhole, null, CALL_TIMEOUT_MS).catch(unlessUnreachable);
    return view ?? `broker ${nodeId} does not respond`;
  });
  const views = await Promise.all(calls);
  const problem = views.find((view) => typeof view === 'string');
  return problem ?? (new Set(views).size > 1 ? 'the brokers disagree about the active controller' : undefined);
}

export async function recover(session: Session, control: BrokerControl): Promise<null> {
  const { cluster, clock } = session;
  const failed = new AbortController();
  // A broker serves only once a majority of the controllers runs, so the changes overlap.
  for (const nodeId of cluster.memberIds()) {
    control.change(nodeId, 'recover').catch((cause: unknown) => {
      const code = cause instanceof OttlaError ? cause.code : 'OTTLA_CLUSTER_FAILED';
      // The supervisor refuses a broker whose process it is already starting.
      if (code !== 'OTTLA_NOT_RUNNING') failed.abort(new TestkitError(code, errorMessage(cause), { cause }));
    });
  }
  for (const deadlineMs = clock.monotonicMs() + TIMEOUT_MS; ; await pause(session, POLL_MS)) {
    failed.signal.throwIfAborted();
    const nodeId = cluster.memberIds().find((each) => control.stateOf(each) !== 'running');
    const problem = nodeId === undefined ? await problemOf(cluster) : `broker ${nodeId} has not started`;
    if (problem === undefined) return null;
    if (clock.monotonicMs() > deadlineMs) {
      const message = `The cluster did not recover in ${TIMEOUT_MS / 1000} s: ${problem}. See its events and its log.`;
      throw new TestkitError('OTTLA_TIMEOUT', message);
    }
    // Only disk faults affect replication. One without a hit is not the cause, and verifyFaults must still report it.
    const blocking = (await listFaults(session)).filter(({ rule, hits }) => rule.disk !== undefined && hits > 0);
    await Promise.allSettled(blocking.map(({ id }) => removeFault(session, { id })));
  }
}
