/**
 * The supervisor's side of `change-messages.ts`. A killed broker's process stays alive, so that it keeps the data of an
 * ephemeral cluster, and so that the supervisor does not take the kill for a crash.
 */

import type { Timer } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { lastingRefusal } from '../../local/lasting-refusal.ts';
import { noSuchBroker } from '../../local/local-broker.ts';
import { ClusterError } from '../../node/public-errors.ts';
import type { BrokerAction } from '../../toolkit/control-api/brokers/broker-control.ts';
import type { LocalState } from '../../toolkit/public/cluster.ts';
import { type ChangeCommand, type ChangeReport, failureOf, type MemberPlacement } from './change-messages.ts';
import type { RelayMessage } from './member-relay.ts';

type Send = (command: ChangeCommand | RelayMessage) => void;
type Outcome = Pick<Extract<ChangeReport, { kind: 'changed' }>, 'state' | 'failure'>;

export interface MemberChangesOptions {
  readonly nodeIds: readonly number[];
  readonly placementOf: (nodeId: number) => MemberPlacement;
  readonly isStopping: () => boolean;
  readonly restartRefusal: () => ClusterError | null;
  /** Called after a change has ended. */
  readonly onChanged: () => void;
  readonly timer: Timer;
  readonly logger: Logger;
}

interface Member {
  /** Null while the broker has no process. */
  send: Send | null;
  /** The result of the last change, or null while a new process starts the broker. */
  state: LocalState | null;
  readonly pending: Map<number, { readonly action: BrokerAction; readonly settle: (outcome: Outcome) => void }>;
}

const isRepair = (action: BrokerAction): boolean => action === 'heal' || action === 'recover';

export class MemberChanges {
  readonly #options: MemberChangesOptions;
  readonly #members: ReadonlyMap<number, Member>;
  #nextId = 0;

  constructor(options: MemberChangesOptions) {
    this.#options = options;
    this.#members = new Map(options.nodeIds.map((id) => [id, { send: null, state: null, pending: new Map() }]));
  }

  /** Returns what has been done to the broker on purpose, or null if nothing has. */
  disruptionOf(nodeId: number): Exclude<LocalState, 'running'> | null {
    const { state } = this.#members.get(nodeId)!;
    return state === 'running' ? null : state;
  }

  isRunning(nodeId: number): boolean {
    return this.#members.get(nodeId)!.state === 'running';
  }

  spawned(nodeId: number, send: Send): void {
    this.#members.get(nodeId)!.send = send;
    this.#publishStates();
  }

  serving(nodeId: number): void {
    this.#members.get(nodeId)!.state = 'running';
    this.#publishStates();
  }

  /** A killed broker stays down in its next process. A pause or an isolation ends with the process. */
  exited(nodeId: number): void {
    const member = this.#members.get(nodeId)!;
    member.send = null;
    if (member.state !== 'down') member.state = null;
    for (const { action, settle } of member.pending.values()) {
      const message = `Could not ${action} broker ${nodeId}, because its process exited.`;
      settle({ state: 'down', failure: { code: 'OTTLA_CLUSTER_FAILED', message } });
    }
    for (const { send } of this.#members.values()) send?.({ kind: 'relay', peerId: nodeId, body: 'exited' });
    this.#publishStates();
  }

  relay(senderId: number, message: RelayMessage): void {
    const send = this.#members.get(message.peerId)?.send;
    if (send) send({ ...message, peerId: senderId });
    else this.#members.get(senderId)!.send?.({ ...message, body: 'exited' });
  }

  receive(senderId: number, report: ChangeReport): void {
    const { send, pending } = this.#members.get(senderId)!;
    const { id } = report;
    if (report.kind === 'changed') pending.get(id)?.settle(report);
    else {
      void failureOf(this.#change(report.nodeId, report.action)).then((failure) =>
        send?.({ kind: 'result', id, failure }),
      );
    }
  }

  async #change(nodeId: number, action: BrokerAction): Promise<void> {
    const { nodeIds, placementOf, isStopping, restartRefusal, onChanged, timer, logger } = this.#options;
    const member = this.#members.get(nodeId);
    if (member === undefined) throw noSuchBroker(nodeId, nodeIds);
    if (isStopping()) throw new ClusterError('The cluster is stopping.', { code: 'OTTLA_NOT_RUNNING' });
    const { send } = member;
    if (send === null || member.state === null) {
      const message = `Cannot ${action} broker ${nodeId}, because its process is starting. Try again when it serves.`;
      throw new ClusterError(message, { code: 'OTTLA_NOT_RUNNING' });
    }
    if (action === 'recover' && member.state === 'running' && member.pending.size === 0) return;
    if (!isRepair(action)) this.#assertNotLast(nodeId, action);
    const startsBroker = action === 'restart' || (action === 'recover' && member.state === 'down');
    if (startsBroker && restartRefusal() !== null) {
      const refusal = await lastingRefusal(restartRefusal, timer);
      if (refusal !== null) throw refusal;
      // The checks above may be outdated after the wait.
      return this.#change(nodeId, action);
    }
    const id = this.#nextId++;
    const { state, failure } = await new Promise<Outcome>((settle) => {
      member.pending.set(id, { action, settle });
      send({ kind: 'change', id, action, placement: placementOf(nodeId) });
    });
    member.pending.delete(id);
    if (member.send === send) member.state = state;
    this.#publishStates();
    onChanged();
    if (failure !== null) throw new ClusterError(failure.message, { code: failure.code });
    logger.info('changed a broker on request', { node: nodeId, action, state });
  }

  /** A restart is refused too, because a broker that finds no quorum does not serve again. */
  #assertNotLast(nodeId: number, action: BrokerAction): void {
    const staysReachable = ({ state, pending }: Member): boolean =>
      state === 'running' && [...pending.values()].every((change) => isRepair(change.action));
    if (this.#members.get(nodeId)!.state !== 'running') return;
    if ([...this.#members].some(([id, member]) => id !== nodeId && staysReachable(member))) return;
    throw new ClusterError(
      `Cannot ${action} broker ${nodeId}, because it is the last reachable broker, and no other could receive the call ` +
        'that brings it back. Restart or heal another broker first, or end the cluster with "ottla stop".',
      { code: 'OTTLA_REQUEST_FAILED' },
    );
  }

  #publishStates(): void {
    const states = new Map([...this.#members].map(([nodeId, { state }]) => [nodeId, state ?? 'down'] as const));
    for (const { send } of this.#members.values()) send?.({ kind: 'states', states });
  }
}
