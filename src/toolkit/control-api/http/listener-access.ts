/** Identifies the callers on a broker's listeners, who log in and are authorized like Kafka clients. */
import { usesSasl } from '../../../config/listener-protocols.ts';
import { loginDenied } from '../../../net/refusal-events.ts';
import type { Permissions } from '../../../security/authorization/permissions.ts';
import type { SaslListener } from '../../../security/sasl/sasl-session.ts';
import type { ConnectionContext } from '../../../wire/connection-context.ts';
import { expiredDuringCall, HttpLogin } from '../../http/http-login.ts';
import type { Exchange } from '../../http/http-session.ts';
import type { Caller, TestkitNode } from '../link/cluster-links.ts';
import type { HttpAccess } from './request-handler.ts';

const TIMER_MS_MAX = 2 ** 31 - 1;

export class ListenerAccess implements HttpAccess {
  readonly #node: TestkitNode;
  readonly #sasl: (listenerName: string) => SaslListener | undefined;
  readonly #logins = new Map<string, HttpLogin>();
  readonly #expiries = new WeakMap<Exchange['request'], number>();

  constructor(node: TestkitNode, sasl: (listenerName: string) => SaslListener | undefined) {
    this.#node = node;
    this.#sasl = sasl;
  }

  async callerOf({ request, peer, disconnected }: Exchange): Promise<Caller> {
    const { listenerName, securityProtocol, clientAddress, localHost } = peer;
    const connection = { listenerName, securityProtocol, clientAddress, localHost };
    if (!usesSasl(securityProtocol)) return { ...connection, principal: peer.principal };
    const login = this.#logins.getOrInsertComputed(
      listenerName,
      () => new HttpLogin(this.#sasl(listenerName)!, this.#node.random),
    );
    const { principal, expiresAtMs } = await login.identityOf({
      authorization: request.headers.authorization,
      signal: disconnected,
      onFailure: (cause) => this.#node.events.report(loginDenied(peer, `HTTP authentication failed: ${cause}`)),
    });
    if (expiresAtMs !== undefined) this.#expiries.set(request, expiresAtMs);
    return { ...connection, principal };
  }

  interruptionOf({ request, response, peer, interrupted }: Exchange): AbortSignal {
    const expiresAtMs = this.#expiries.get(request);
    if (expiresAtMs === undefined || interrupted.aborted) return interrupted;
    const { clock, timer } = this.#sasl(peer.listenerName)!;
    const remainingMs = Math.max(0, expiresAtMs - clock.nowMs());
    if (remainingMs > TIMER_MS_MAX) return interrupted;
    const ended = new AbortController();
    const interrupt = (): void => ended.abort(interrupted.reason);
    const expiry = timer.schedule(remainingMs, () => ended.abort(expiredDuringCall()));
    interrupted.addEventListener('abort', interrupt);
    response.once('close', () => {
      expiry.cancel();
      interrupted.removeEventListener('abort', interrupt);
    });
    return ended.signal;
  }

  permissionsOf(caller: Caller): Permissions {
    return this.#node.permissionsOf(caller);
  }

  saslMechanisms({ securityProtocol, listenerName }: ConnectionContext): string[] {
    return usesSasl(securityProtocol) ? [...this.#sasl(listenerName)!.mechanisms().keys()] : [];
  }
}
