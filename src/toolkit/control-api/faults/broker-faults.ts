/**
 * The faults of one broker, and the steps through which other brokers change and read them. Every broker has a copy of
 * every fault, even of one that names another broker. In a local cluster the copies outlive a restart, and are kept up to
 * date while the broker is down. A copy that `untilRestart` has ended is marked as removed, but stays installed, so that
 * `verifyFaults` still finds it. An outage that was removed before its first hit is kept until it has been verified.
 */

import { LOOKUP_CLIENT_ID } from '../../../base/client-traits.ts';
import { evictOldest } from '../../../base/evict-oldest.ts';
import type { RegistryResponse } from '../../client/schemas/registry-transport.ts';
import { TestkitError } from '../../public/errors.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import { ClientGate, type ClientRequest, type FaultPlan, type FaultSource } from './client-gate.ts';
import { type CountsOfFault, FaultCounter } from './fault-counter.ts';
import { diskCondition } from './faulty-disk.ts';
import { diskHitEvent, requestHitEvent } from './hit-events.ts';
import { type FaultDefinition, type FaultReport, hitCount, InstalledFault, mergedCounts } from './installed-fault.ts';
import { matchingSubjects, nearerMiss, REGISTRY_API, requestText, type SeenRequest } from './matching.ts';
import { failsCall, type RegistryCall, serveWithFaults } from './registry-call.ts';
import { type Match, RequestPlan } from './request-plan.ts';
import { type Subject, subjectsOf } from './request-subjects.ts';

export const FAULTS_MAX = 1000;
/** The number of removed faults whose counts can still be read. */
const REMOVED_FAULTS_MAX = 1000;

class BrokerFaults implements FaultSource {
  counter!: FaultCounter;
  #node!: TestkitNode;
  readonly #installed = new Map<string, InstalledFault>();
  readonly #removed = new Map<string, InstalledFault>();
  readonly #unverified = new Map<string, InstalledFault>();

  static of(node: TestkitNode): BrokerFaults {
    const faults = node.lasting(BrokerFaults);
    if (faults.#node === undefined || (faults.#node !== node && !node.stopped.aborted)) faults.resume(node);
    return faults;
  }

  resume(node: TestkitNode): void {
    this.#node = node;
    this.counter = new FaultCounter(node, { numberMatch, mergeCounts });
    node.stopped.addEventListener('abort', () => this.#suspend());
    this.#changed(this.installed);
  }

  get installed(): InstalledFault[] {
    return [...this.#installed.values()];
  }

  get unverified(): InstalledFault[] {
    return [...this.#unverified.values()];
  }

  find(id: string): InstalledFault | undefined {
    return this.#installed.get(id) ?? this.#unverified.get(id) ?? this.#removed.get(id);
  }

  install(definition: FaultDefinition, { isAdopted = false } = {}): void {
    if (this.find(definition.id) !== undefined) return;
    if (this.#installed.size >= FAULTS_MAX) {
      const message = `The limit of ${FAULTS_MAX} faults is reached. Remove faults that are used up, or call reset().`;
      throw new TestkitError('OTTLA_LIMIT_EXCEEDED', message);
    }
    const fault = new InstalledFault(definition, this.#node.timer);
    if (isAdopted || this.#node.stopped.aborted) fault.crossRestart();
    this.#installed.set(fault.id, fault);
    this.#changed([fault]);
  }

  remove(faults: readonly InstalledFault[]): void {
    for (const fault of faults) {
      fault.remove();
      fault.standing = 'forgotten';
      this.#installed.delete(fault.id);
      this.#unverified.delete(fault.id);
      this.#removed.set(fault.id, fault);
      evictOldest(this.#removed, REMOVED_FAULTS_MAX);
    }
    this.#changed(faults);
  }

  /** Removes a fault, or adopts one that is already removed, and keeps it for `verifyFaults`. */
  removeUnverified(definition: FaultDefinition): void {
    const fault = this.find(definition.id) ?? new InstalledFault(definition, this.#node.timer);
    this.remove([fault]);
    fault.standing = 'unverified';
    this.#unverified.set(fault.id, fault);
    evictOldest(this.#unverified, REMOVED_FAULTS_MAX);
  }

  match(request: ClientRequest): (() => Promise<FaultPlan>) | null {
    const { handler, body, context } = request;
    let subjects: Subject[] | undefined;
    const seen: SeenRequest = {
      api: handler.request.name.replace(/Request$/, ''),
      clientId: context.clientId ?? '',
      nodeId: this.#node.nodeId,
      subjects: () => (subjects ??= subjectsOf(handler.request, body, this.#node)),
    };
    const matches = this.#matchesOf(seen);
    return matches.length === 0 ? null : () => this.#plan(request, seen, matches);
  }

  async #serveRegistry(call: RegistryCall): Promise<RegistryResponse> {
    const seen: SeenRequest = { api: REGISTRY_API, clientId: '', nodeId: this.#node.nodeId, subjects: () => [{}] };
    const hits: InstalledFault[] = [];
    for (const { fault } of this.#matchesOf(seen)) {
      const isTaken = failsCall(fault) && hits.some(failsCall);
      const claim = isTaken ? null : await this.counter.claim(fault);
      if (claim === 'hit') hits.push(fault);
      else if (isTaken || claim === 'skipped') {
        const reason = isTaken ? 'was failed by an earlier fault' : `skip is ${fault.rule.skip}`;
        fault.nearestMiss = { distance: 0, text: `${requestText(seen, {})}, which matched, but ${reason}` };
      }
    }
    return serveWithFaults(call, hits, (fault) => {
      this.counter.countHit(fault);
      this.#node.events.report(requestHitEvent(fault, seen, {}));
    });
  }

  #matchesOf(seen: SeenRequest): Match[] {
    const matches: Match[] = [];
    for (const fault of this.#installed.values()) {
      if (!fault.isActive || fault.rule.disk !== undefined) continue;
      if (seen.api === REGISTRY_API && fault.rule.api !== REGISTRY_API) continue;
      if (seen.clientId === LOOKUP_CLIENT_ID && fault.rule.clientId !== LOOKUP_CLIENT_ID) continue;
      const matching = matchingSubjects(fault.rule, seen);
      if (matching.length > 0) matches.push({ fault, subjects: matching });
      else if (hitCount(fault.counts) === 0) fault.nearestMiss = nearerMiss(fault.rule, seen, fault.nearestMiss);
    }
    return matches;
  }

  /** Requests and writes in flight see their faults as removed, so nothing waits in a broker that has stopped. */
  #suspend(): void {
    const { installed } = this;
    for (const fault of installed) {
      const { counts, nearestMiss } = fault;
      const copy = Object.assign(new InstalledFault(fault, this.#node.timer), { counts, nearestMiss });
      copy.crossRestart();
      this.#installed.set(fault.id, copy);
      fault.remove();
    }
    if (!installed.some(({ rule }) => rule.disk !== undefined)) return;
    for (const directory of this.#node.logDirectories.live) directory.simulate({ full: null, delay: null });
  }

  async #plan(request: ClientRequest, seen: SeenRequest, matches: readonly Match[]): Promise<FaultPlan> {
    const plan = new RequestPlan(this.#node, seen.api, request, ({ fault, subjects }) => {
      this.counter.countHit(fault);
      this.#node.events.report(requestHitEvent(fault, seen, subjects[0]!));
    });
    for (const match of matches) {
      const { fault, subjects } = match;
      const notHitYet = (reason: string): void => {
        if (hitCount(fault.counts) > 0) return;
        fault.nearestMiss = { distance: 0, text: `${requestText(seen, subjects[0]!)}, which matched, but ${reason}` };
      };
      const available = plan.available(match);
      if (available.subjects.length === 0) {
        const isEmpty = subjects[0]!.partition === undefined && plan.isEmpty;
        notHitYet(isEmpty ? 'has no partition to fail' : 'was failed by an earlier fault');
        continue;
      }
      const claim = await this.counter.claim(fault);
      if (claim === 'skipped') notHitYet(`skip is ${fault.rule.skip}`);
      if (claim !== 'hit' || fault.isRemoved) continue;
      plan.add(available);
      notHitYet('is still in progress');
    }
    return plan;
  }

  #changed(faults: readonly InstalledFault[]): void {
    const { nodeId, stopped, logDirectories, events } = this.#node;
    const installed = this.installed.filter(({ isRemoved }) => !isRemoved);
    if (faults.length === 0 || stopped.aborted) return;
    const gate = this.#node.service(ClientGate);
    const affectsRegistry = installed.some(({ rule }) => rule.api === REGISTRY_API);
    gate.registryFaults = affectsRegistry ? (call) => this.#serveRegistry(call) : null;
    gate.faults = installed.some(({ rule }) => rule.disk === undefined) ? this : null;
    const isOwnDisk = ({ rule }: InstalledFault): boolean =>
      rule.disk !== undefined && (rule.nodeId ?? nodeId) === nodeId;
    if (!faults.some(isOwnDisk)) return;
    const condition = diskCondition(installed.filter(isOwnDisk), (fault) => {
      this.counter.countHit(fault);
      events.report(diskHitEvent(fault, nodeId));
    });
    for (const directory of logDirectories.live) directory.simulate(condition);
  }
}

/** Returns the fault with this ID, or for null all faults that are installed or still to be verified. */
function selected(node: TestkitNode, id: string | null): InstalledFault[] {
  const faults = BrokerFaults.of(node);
  if (id === null) return [...faults.installed, ...faults.unverified];
  const fault = faults.find(id);
  return fault === undefined ? [] : [fault];
}

/** Installs another broker's copy on a broker whose process is new. */
export function adoptFault(node: TestkitNode, report: FaultReport): void {
  if (report.standing === 'unverified') BrokerFaults.of(node).removeUnverified(report);
  else BrokerFaults.of(node).install(report, { isAdopted: true });
}

export const installFault: NodeOperation<FaultDefinition, FaultReport> = {
  name: 'faults.install',
  worksWhileDown: true,
  run(node, definition) {
    BrokerFaults.of(node).install(definition);
    return selected(node, definition.id)[0]!.report(node);
  },
};

export const reportFaults: NodeOperation<string | null, FaultReport[]> = {
  name: 'faults.report',
  worksWhileDown: true,
  async run(node, id) {
    const faults = selected(node, id);
    const reports = faults.map((fault) => fault.report(node));
    await Promise.all(faults.map((fault) => BrokerFaults.of(node).counter.secureHits(fault)));
    return reports;
  },
};

export const releaseFaults: NodeOperation<string, null> = {
  name: 'faults.release',
  worksWhileDown: true,
  run(node, id) {
    for (const fault of selected(node, id)) fault.release();
    return null;
  },
};

/** Removes faults, and `verifyFaults` forgets them. */
export const removeFaults: NodeOperation<string | null, null> = {
  name: 'faults.remove',
  worksWhileDown: true,
  run(node, id) {
    BrokerFaults.of(node).remove(selected(node, id));
    return null;
  },
};

export const removeUnverified: NodeOperation<FaultDefinition, null> = {
  name: 'faults.removeUnverified',
  worksWhileDown: true,
  run(node, definition) {
    BrokerFaults.of(node).removeUnverified(definition);
    return null;
  },
};

export const mergeCounts: NodeOperation<CountsOfFault, null> = {
  name: 'faults.mergeCounts',
  worksWhileDown: true,
  run(node, { id, counts }) {
    for (const fault of selected(node, id)) fault.counts = mergedCounts(fault.counts, counts);
    return null;
  },
};

export const numberMatch: NodeOperation<CountsOfFault, number | null> = {
  name: 'faults.numberMatch',
  worksWhileDown: true,
  run(node, { id, counts }) {
    const [fault] = selected(node, id);
    if (fault === undefined) return null;
    fault.counts = mergedCounts(fault.counts, counts);
    return BrokerFaults.of(node).counter.numberMatch(fault);
  },
};

/** Returns whether the broker's process has been replaced since the last reset. */
export const hasLostFaults: NodeOperation<null, boolean> = {
  name: 'faults.hasLost',
  worksWhileDown: true,
  run: (node) => node.events.recent.lostUntilMs !== null,
};

/** Returns the ID of a fault that fills this broker's disk, or null. */
export const fullDiskFault: NodeOperation<null, string | null> = {
  name: 'faults.fullDisk',
  run: (node) =>
    selected(node, null).find(
      ({ rule, isRemoved }) => !isRemoved && rule.disk === 'full' && (rule.nodeId ?? node.nodeId) === node.nodeId,
    )?.id ?? null,
};
