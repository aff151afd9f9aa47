/** Reads and changes the terms of SASL logins on all brokers. */
import { LoginTerms, TOKEN_LIFETIME_DEFAULT_MS } from '../../../security/sasl/login-terms.ts';
import { TestkitError } from '../../public/errors.ts';
import type { LoginChange, LoginStatus } from '../../public/logins.ts';
import { callMembers } from '../faults/cluster-faults.ts';
import { type ClusterLinks, callReachable, type TestkitNode } from '../link/cluster-links.ts';
import { changeTerms, hasLogins } from './broker-logins.ts';

const COUNTS = ['renewals', 'refusedRenewals', 'expiredSessions', 'earlierSessions'] as const;

export async function changeLogins(cluster: ClusterLinks, change: LoginChange): Promise<LoginStatus> {
  if (Object.keys(change).length > 0 && !hasLogins(cluster.home)) {
    const message = 'This broker has no SASL logins. Start it with --user NAME:PASSWORD, or with the option users.';
    throw new TestkitError('OTTLA_NOT_ENABLED', message);
  }
  const { hasTokenEndpoint, acceptsIam } = cluster.home.lasting(LoginTerms);
  const needsEndpoint = change.tokenEndpoint !== undefined || (change.tokenLifetimeMs !== undefined && !acceptsIam);
  if (needsEndpoint && !hasTokenEndpoint) {
    const message = 'This broker issues no tokens. Start it with --oidc or the option oidc, or shorten the sessions.';
    throw new TestkitError('OTTLA_NOT_ENABLED', message);
  }
  const [total, ...others] = await callMembers(cluster, changeTerms, change);
  if (total === undefined) throw new TestkitError('OTTLA_NOT_RUNNING', 'No broker is running.');
  for (const status of others) for (const count of COUNTS) total[count] += status[count];
  return total;
}

export async function resetLogins(cluster: ClusterLinks): Promise<void> {
  if (!hasLogins(cluster.home)) return;
  await callReachable(cluster, changeTerms, {
    sessionLifetimeMs: 0,
    tokenLifetimeMs: TOKEN_LIFETIME_DEFAULT_MS,
    refuseRenewals: 0,
    tokenEndpoint: 'running',
    clearsCounts: true,
  });
}

/** Copies the terms of another broker to one whose process is new. */
export async function adoptLogins(node: TestkitNode): Promise<void> {
  if (!hasLogins(node)) return;
  for (const nodeId of node.cluster.memberIds().filter((id) => id !== node.nodeId)) {
    const status = await node.cluster.call(nodeId, changeTerms, {}).catch(() => null);
    if (status === null) continue;
    await changeTerms.run(node, {
      ...status,
      tokenEndpoint: status.tokenEndpoint === 'stopped' ? 'stopped' : 'running',
    });
    return;
  }
}
