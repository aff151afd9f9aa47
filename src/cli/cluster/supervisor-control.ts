/** A broker process's side of `change-messages.ts`. The control API asks the supervisor through it. */

import { ClusterError } from '../../node/public-errors.ts';
import type { BrokerAction, BrokerControl } from '../../toolkit/control-api/brokers/broker-control.ts';
import type { SnapshotChange } from '../../toolkit/control-api/reset/startup-state.ts';
import type { LocalState } from '../../toolkit/public/cluster.ts';
import type { ChangeCommand, ChangeFailure, ChangeReport } from './change-messages.ts';
import type { MemberRelay } from './member-relay.ts';
import type { KeptState } from './member-snapshots.ts';

type Report = (message: ChangeReport | KeptState, onSent?: () => void) => void;

export class SupervisorControl implements BrokerControl {
  readonly #report: Report;
  readonly relayTo: MemberRelay['to'];
  readonly #pending = new Map<number, (failure: ChangeFailure | null) => void>();
  #states: ReadonlyMap<number, LocalState> = new Map();
  #nextId = 0;

  constructor(report: Report, relay: MemberRelay) {
    this.relayTo = (nodeId, broker) => relay.to(nodeId, broker);
    this.#report = report;
  }

  stateOf(nodeId: number): LocalState | null {
    return this.#states.get(nodeId) ?? null;
  }

  async change(nodeId: number, action: BrokerAction): Promise<void> {
    const id = this.#nextId++;
    const failure = await new Promise<ChangeFailure | null>((resolve) => {
      this.#pending.set(id, resolve);
      this.#report({ kind: 'request', id, nodeId, action });
    });
    this.#pending.delete(id);
    if (failure !== null) throw new ClusterError(failure.message, { code: failure.code });
  }

  keepSnapshot(change: SnapshotChange): Promise<void> {
    return new Promise((resolve) => this.#report({ kind: 'snapshot', ...change }, () => resolve()));
  }

  receive(command: Exclude<ChangeCommand, { kind: 'change' }>): void {
    if (command.kind === 'states') this.#states = command.states;
    else this.#pending.get(command.id)?.(command.failure);
  }
}
