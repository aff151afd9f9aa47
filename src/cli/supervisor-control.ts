/** A broker process's side of `change-messages.ts`. The control API asks the supervisor through it. */
import type { BrokerAction, BrokerControl } from '../control-api/brokers/broker-control.ts';
import { ClusterError } from '../node/public-errors.ts';
import type { LocalState } from '../public/cluster.ts';
import type { ChangeCommand, ChangeFailure, ChangeReport } from './change-messages.ts';

export class SupervisorControl implements BrokerControl {
  readonly #report: (message: ChangeReport) => void;
  readonly #pending = new Map<number, (failure: ChangeFailure | null) => void>();
  #states: ReadonlyMap<number, LocalState> = new Map();
  #nextId = 0;

  constructor(report: (message: ChangeReport) => void) {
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

  receive(command: Exclude<ChangeCommand, { kind: 'change' }>): void {
    if (command.kind === 'states') this.#states = command.states;
    else this.#pending.get(command.id)?.(command.failure);
  }
}
