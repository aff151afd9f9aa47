/** Adds, reads and removes faults on all brokers. Any broker can do this. */

import { pause } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import { NodeUnavailableError } from '../../../wire/node-client.ts';
import { suggestion } from '../../client/checked-input.ts';
import { defaultWaitMs } from '../../client/wait-timeouts.ts';
import { TestkitError } from '../../public/errors.ts';
import type { FaultRule, FaultStatus } from '../../public/faults.ts';
import type { ClusterLinks, NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import type { Session } from '../session.ts';
import {
  adoptFault,
  hasLostFaults,
  installFault,
  mergeCounts,
  releaseFaults,
  removeFaults,
  removeUnverified,
  reportFaults,
} from './broker-faults.ts';
import { type FaultReport, hitCount, matchLimit, mergedCounts } from './installed-fault.ts';
import { ruleText } from './matching.ts';
import { checkRule, hasEffect } from './rule.ts';

const ID_BYTES = 4;
const POLL_MS_MAX = 25;
const REPORTED_FAULTS_MAX = 10;

export async function addFault({ cluster, random }: Session, input: FaultRule): Promise<FaultStatus> {
  checkRule(input, cluster);
  const rule: FaultRule = Object.fromEntries(Object.entries(input).filter(([, value]) => value !== undefined));
  // The prefix keeps a command line or a YAML file from reading an ID as a number.
  const definition = { id: `f${random.bytes(ID_BYTES).toString('hex')}`, rule, nodeIds: cluster.memberIds() };
  const reports: FaultReport[] = [];
  try {
    // The order is ascending, so that no broker has the fault before the broker that counts its matches.
    for (const nodeId of definition.nodeIds) {
      reports.push(...(await callIfAlive(cluster, nodeId, installFault, definition)));
    }
    if (reports.every(({ isRemoved }) => isRemoved))
      throw new TestkitError('OTTLA_NOT_RUNNING', 'No broker is running.');
  } catch (error) {
    await Promise.allSettled(reports.map(({ nodeId }) => cluster.call(nodeId, removeFaults, definition.id)));
    throw error;
  }
  return statusOf(reports);
}

export async function listFaults(session: Session): Promise<FaultStatus[]> {
  return (await reportsByFault(session)).map(statusOf).filter(({ state }) => state !== 'removed');
}

/** This includes the faults that `untilRestart` has ended on every broker, and the removed ones that await verification. */
async function reportsByFault({ cluster }: Session): Promise<FaultReport[][]> {
  const byId = Map.groupBy((await callMembers(cluster, reportFaults, null)).flat(), (report) => report.id);
  return [...byId.values()];
}

async function reportsOf(session: Session, id: string): Promise<FaultReport[]> {
  const reports = (await callMembers(session.cluster, reportFaults, id)).flat();
  if (reports.length === 0) throw await notFound(session, id);
  return reports;
}

export async function describeFault(session: Session, { id }: { id: string }): Promise<FaultStatus> {
  return statusOf(await reportsOf(session, id));
}

export async function waitForFault(
  session: Session,
  { id, timeoutMs = defaultWaitMs(session) }: { id: string; timeoutMs?: number },
): Promise<FaultStatus> {
  const deadlineMs = session.clock.monotonicMs() + timeoutMs;
  for (let pollMs = 1; ; pollMs = Math.min(2 * pollMs, POLL_MS_MAX)) {
    const leftMs = deadlineMs - session.clock.monotonicMs();
    const status = await describeFault(session, { id });
    if (status.hits > 0) return status;
    if (status.state === 'removed') {
      throw new TestkitError('OTTLA_FAULT_NOT_HIT', notHit(status, 'was removed before it was hit'));
    }
    if (leftMs <= 0) throw new TestkitError('OTTLA_TIMEOUT', notHit(status, `was not hit within ${timeoutMs} ms`));
    await pause(session, Math.min(pollMs, Math.ceil(leftMs)));
  }
}

export async function releaseFault(session: Session, { id }: { id: string }): Promise<null> {
  const { rule } = await describeFault(session, { id });
  if (rule.hold !== true) {
    const message = `Fault ${id} ${ruleText(rule)} holds no requests, so it cannot be released. Remove it instead.`;
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
  }
  await callMembers(session.cluster, releaseFaults, id);
  return null;
}

export async function removeFault(session: Session, { id }: { id: string }): Promise<null> {
  const reports = await reportsOf(session, id);
  const { rule, hits } = statusOf(reports);
  // A second removal must not bring back a fault that has been forgotten.
  const isMissed = hits === 0 && hasEffect(rule) && !reports.some(({ standing }) => standing === 'forgotten');
  if (isMissed) await callMembers(session.cluster, removeUnverified, reports[0]!);
  else await callMembers(session.cluster, removeFaults, id);
  return null;
}

/** Unlike a reset, this leaves the faults that were removed earlier to `verifyFaults`. */
export async function clearFaults(session: Session): Promise<null> {
  for (const { id } of await listFaults(session)) await callMembers(session.cluster, removeFaults, id);
  return null;
}

/**
 * Removes all faults of the cluster. The requests that they held or delayed continue at once. A reset must therefore
 * call this before it holds the clients, or those requests would be applied after the reset.
 */
export async function removeAllFaults(cluster: ClusterLinks): Promise<void> {
  await callMembers(cluster, removeFaults, null);
}

/** Copies the faults of the other brokers to one whose process is new. */
export async function adoptFaults(node: TestkitNode): Promise<void> {
  for (const report of (await callMembers(node.cluster, reportFaults, null)).flat()) {
    adoptFault(node, report);
    await mergeCounts.run(node, report);
  }
}

export async function verifyFaults(session: Session): Promise<null> {
  const faults = await reportsByFault(session);
  if (faults.length === 0 && !(await callMembers(session.cluster, hasLostFaults, null)).includes(false)) {
    const message =
      'The process of every broker has ended since the last reset, so faults that were never hit may be lost. ' +
      'Use kill() and restart(), which keep them.';
    throw new TestkitError('OTTLA_FAULT_NOT_HIT', message);
  }
  const removed = faults.filter((reports) => reports.some(({ standing }) => standing === 'unverified'));
  for (const [report] of removed) await callMembers(session.cluster, removeFaults, report!.id);

  const missed = faults.map(statusOf).filter(({ hits }) => hits === 0);
  if (missed.length === 0) return null;
  const lines = missed.slice(0, REPORTED_FAULTS_MAX).map((status) => notHit(status, 'was never hit'));
  if (missed.length > lines.length) lines.push(`In total, ${missed.length} faults were never hit.`);
  throw new TestkitError('OTTLA_FAULT_NOT_HIT', lines.join('\n'));
}

/** Combines the brokers' reports of one fault. */
function statusOf(reports: readonly FaultReport[]): FaultStatus {
  const { id, rule } = reports[0]!;
  const counts = reports.map((report) => report.counts).reduce(mergedCounts);
  const hits = hitCount(counts);
  const installed = reports.filter(({ isRemoved }) => !isRemoved);
  const misses = reports.flatMap(({ nearestMiss }) => nearestMiss ?? []).sort((a, b) => a.distance - b.distance);
  const stateIfInstalled = counts.matches < matchLimit(rule) ? 'active' : 'exhausted';
  return {
    id,
    rule: { ...rule },
    state: installed.length === 0 ? 'removed' : stateIfInstalled,
    hits,
    held: reports.reduce((total, { held }) => total + held, 0),
    nodeIds: installed.flatMap(({ nodeId, isDown }) => (!isDown && (rule.nodeId ?? nodeId) === nodeId ? nodeId : [])),
    nearestMiss: hits > 0 ? null : (misses[0]?.text ?? null),
  };
}

function notHit({ id, rule, state, nodeIds, nearestMiss }: FaultStatus, predicate: string): string {
  let reason = `The nearest miss was ${nearestMiss}.`;
  if (state !== 'removed' && nodeIds.length === 0) {
    reason = `${rule.nodeId === undefined ? 'Every broker' : `Broker ${rule.nodeId}`} has stopped since the fault was added.`;
  } else if (rule.disk !== undefined) reason = 'No records were written.';
  else if (nearestMiss === null) {
    reason =
      "No Kafka client sent a request. Faults do not affect the control API's own calls, such as produce(), or lookups, such as ottla wait.";
  }
  if (rule.untilRestart === true && nodeIds.length === 0) reason += ' The fault has ended.';
  return `Fault ${id} ${ruleText(rule)} ${predicate}. ${reason}`;
}

async function notFound(session: Session, id: string): Promise<TestkitError> {
  const ids = (await listFaults(session)).map((status) => status.id);
  const advice =
    ids.length === 0 ? ' No fault is installed, and faults end with the process of their broker.' : suggestion(id, ids);
  return new TestkitError('OTTLA_NOT_FOUND', `There is no fault ${quoted(id)}.${advice}`);
}

export async function callMembers<Args, Result>(
  cluster: ClusterLinks,
  operation: NodeOperation<Args, Result>,
  args: Args,
): Promise<Result[]> {
  const calls = cluster.memberIds().map((nodeId) => callIfAlive(cluster, nodeId, operation, args));
  return (await Promise.all(calls)).flat(1) as Result[];
}

/**
 * Returns no result for a broker whose process has ended, and its faults with it. A broker that is dying may
 * first break the connection, so the call is repeated once. If the broker is only unresponsive, the call rejects.
 */
async function callIfAlive<Args, Result>(
  cluster: ClusterLinks,
  nodeId: number,
  operation: NodeOperation<Args, Result>,
  args: Args,
): Promise<Result[]> {
  for (let isLastAttempt = false; ; isLastAttempt = true) {
    try {
      return [await cluster.call(nodeId, operation, args)];
    } catch (error) {
      if (!(error instanceof TestkitError) || error.code !== 'OTTLA_UNREACHABLE') throw error;
      if (!(error.cause instanceof NodeUnavailableError) || error.cause.isRefused) return [];
      if (isLastAttempt) throw error;
    }
  }
}
