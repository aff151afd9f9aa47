/** Adds the ACLs of `--acl-file` or the `acls` option. Every broker does so before it serves its first client. */

import type { Logger } from '../base/logger.ts';
import { pollUntil } from '../toolkit/client/polling.ts';
import type { TestkitNode } from '../toolkit/control-api/link/cluster-links.ts';
import { LinkedCluster, localLink } from '../toolkit/control-api/link/linked-cluster.ts';
import { bindingOf } from '../toolkit/control-api/security/acl-codes.ts';
import { likelyMistake } from '../toolkit/control-api/security/acl-mistakes.ts';
import { addAcls } from '../toolkit/control-api/security/acls.ts';
import { inSession } from '../toolkit/control-api/session.ts';
import type { Acl } from '../toolkit/public/security.ts';
import { rejectSeeds } from './startup-seeds.ts';

const TIMEOUT_MS = 30_000;

/** Resolves when this broker enforces the ACLs. Rejects with StartError. */
export async function addStartupAcls(node: TestkitNode, acls: readonly Acl[], logger: Logger): Promise<void> {
  const mistake = likelyMistake(acls);
  if (mistake !== null) logger.warn('an ACL may not match what was intended', { reason: mistake });
  const missing = (): Acl[] => acls.filter((acl) => node.authorizer.acls?.has(bindingOf(acl)) !== true);
  // The other brokers may still be starting, so the session knows only this one.
  const cluster = new LinkedCluster({
    home: () => node,
    stopped: node.stopped,
    control: undefined,
    brokerIds: () => [node.nodeId],
    linkTo: () => localLink(node),
  });
  await inSession({ cluster, caller: 'owner' }, async (session) => {
    await addAcls(session, missing());
    await pollUntil(session, {
      goal: 'the ACLs to take effect',
      timeoutMs: TIMEOUT_MS,
      check: async () => (missing().length === 0 ? null : `Broker ${node.nodeId} has not received them.`),
    });
  }).catch(rejectSeeds);
}
