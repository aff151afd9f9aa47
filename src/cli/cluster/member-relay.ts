/**
 * Carries the control API's steps on lasting state between the processes of `ottla --brokers N`. They go through the
 * supervisor, because a broker that is paused, isolated or down has its process, but no listener.
 */
import { systemTimer } from '../../base/system.ts';
import type { RelayLink } from '../../toolkit/control-api/brokers/broker-control.ts';
import type { TestkitNode } from '../../toolkit/control-api/link/cluster-links.ts';
import { operationNamed } from '../../toolkit/control-api/link/peer-server.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { NodeUnavailableError } from '../../wire/node-client.ts';
import { asFailure, type ChangeFailure } from './change-messages.ts';

const TIMEOUT_MS = 30_000;
const FENCED_TIMEOUT_MS = 2000;

/** Null means that the broker has no process, or has not started in it yet. */
type Outcome = { readonly json: string } | ChangeFailure | null;

/** `peerId` is the receiver on the way to the supervisor, and the sender on the way from it. */
export interface RelayMessage {
  readonly kind: 'relay';
  readonly peerId: number;
  readonly body:
    | { readonly id: string; readonly name: string; readonly json: string }
    | { readonly id: string; readonly outcome: Outcome }
    | 'exited';
}

export class MemberRelay {
  readonly #report: (message: RelayMessage) => void;
  readonly #testkit: () => TestkitNode | null;
  readonly #pending = new Map<string, { readonly peerId: number; readonly settle: (outcome: Outcome) => void }>();
  #nextId = 0;

  constructor(report: (message: RelayMessage) => void, testkit: () => TestkitNode | null) {
    this.#report = report;
    this.#testkit = testkit;
  }

  to(peerId: number, { isFenced }: { isFenced: boolean }): RelayLink {
    return {
      call: async ({ name }, args, timeoutMs = TIMEOUT_MS) => {
        // The response to an earlier process of this broker must not settle a call of this one.
        const id = `${process.pid} ${this.#nextId++}`;
        const outcome = await new Promise<Outcome>((resolve, reject) => {
          const timeout = systemTimer.schedule(isFenced ? FENCED_TIMEOUT_MS : timeoutMs, () =>
            reject(new NodeUnavailableError(`Broker ${peerId} did not respond.`, { isRefused: isFenced })),
          );
          const settle = (received: Outcome): void => {
            timeout.cancel();
            resolve(received);
          };
          this.#pending.set(id, { peerId, settle });
          this.#report({ kind: 'relay', peerId, body: { id, name, json: JSON.stringify(args) } });
        }).finally(() => this.#pending.delete(id));
        if (outcome === null) throw new NodeUnavailableError(`Broker ${peerId} is not running.`, { isRefused: true });
        if ('code' in outcome) throw new TestkitError(outcome.code, outcome.message);
        return JSON.parse(outcome.json);
      },
    };
  }

  async receive({ peerId, body }: RelayMessage): Promise<void> {
    if (body === 'exited') {
      for (const call of this.#pending.values()) if (call.peerId === peerId) call.settle(null);
    } else if ('outcome' in body) this.#pending.get(body.id)?.settle(body.outcome);
    else
      this.#report({ kind: 'relay', peerId, body: { id: body.id, outcome: await this.#run(body).catch(asFailure) } });
  }

  async #run({ name, json }: { name: string; json: string }): Promise<Outcome> {
    const node = this.#testkit();
    return node && { json: JSON.stringify(await operationNamed(node, name).run(node, JSON.parse(json) as never)) };
  }
}
