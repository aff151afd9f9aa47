/** The state of the control API that outlives a broker's restarts. A local cluster keeps one for each of its brokers. */
import type { LastingState, TestkitNode } from '../toolkit/control-api/link/cluster-links.ts';

export class LastingStates {
  readonly #states = new Map<unknown, LastingState>();

  get<State extends LastingState>(type: new () => State): State {
    if (!this.#states.has(type)) this.#states.set(type, new type());
    return this.#states.get(type) as State;
  }

  /** `node` is a function, so that a start loads the control API only if some state needs it. */
  resume(node: () => TestkitNode): void {
    for (const state of [...this.#states.values()]) state.resume?.(node());
  }
}
