/** The steps that read and change one broker's LoginTerms. */
import { usesSasl } from '../../../config/listener-protocols.ts';
import { LoginTerms } from '../../../security/sasl/login-terms.ts';
import type { LoginChange, LoginStatus } from '../../public/logins.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';

/** A broker that hangs must not delay a client's login for long. */
const CLAIM_TIMEOUT_MS = 3000;

export function hasLogins({ config }: TestkitNode): boolean {
  return config.listeners.some(({ securityProtocol }) => usesSasl(securityProtocol));
}

/** Every broker counts every claim, so any of them may die. The reachable broker with the lowest ID decides. */
class RefusalClaims {
  resume(node: TestkitNode): void {
    const { cluster } = node;
    node.lasting(LoginTerms).claimRefusal = async () => {
      const calls = cluster
        .memberIds()
        .map((nodeId) => cluster.call(nodeId, takeRefusal, null, CLAIM_TIMEOUT_MS).catch(() => null));
      return (await Promise.all(calls)).find((isTaken) => isTaken !== null) ?? false;
    };
  }
}

export const takeRefusal: NodeOperation<null, boolean> = {
  name: 'logins.refuse',
  worksWhileDown: true,
  run(node) {
    const terms = node.lasting(LoginTerms);
    if (terms.refuseRenewals === 0) return false;
    terms.refuseRenewals--;
    return true;
  },
};

export const changeTerms: NodeOperation<LoginChange & { clearsCounts?: true }, LoginStatus> = {
  name: 'logins.change',
  worksWhileDown: true,
  run(node, change) {
    const terms = node.lasting(LoginTerms);
    const {
      sessionLifetimeMs = terms.sessionLifetimeMs,
      tokenLifetimeMs = terms.tokenLifetimeMs,
      refuseRenewals = terms.refuseRenewals,
      tokenEndpoint = terms.tokenEndpoint,
    } = change;
    if (sessionLifetimeMs !== terms.sessionLifetimeMs || tokenLifetimeMs !== terms.tokenLifetimeMs) terms.epoch++;
    Object.assign(terms, { sessionLifetimeMs, tokenLifetimeMs, refuseRenewals, tokenEndpoint });
    if (change.clearsCounts) Object.assign(terms, { renewals: 0, refusedRenewals: 0, expiredSessions: 0 });
    if (terms.claimRefusal === null) node.lasting(RefusalClaims).resume(node);
    const { renewals, refusedRenewals, expiredSessions, epoch, loginEpochs } = terms;
    const connections = node.stopped.aborted ? [] : node.connections();
    return {
      enabled: hasLogins(node),
      sessionLifetimeMs,
      tokenLifetimeMs,
      refuseRenewals,
      tokenEndpoint: terms.hasTokenEndpoint ? tokenEndpoint : 'off',
      renewals,
      refusedRenewals,
      expiredSessions,
      earlierSessions: connections.filter(({ peer }) => (loginEpochs.get(peer) ?? epoch) < epoch).length,
    };
  },
};
