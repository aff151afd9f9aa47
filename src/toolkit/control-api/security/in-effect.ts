/** Waits for a committed change to reach the brokers, so that the caller's next step finds it on any of them. */

import type { ClientSession } from '../../client/client-session.ts';
import type { ClusterClient } from '../../client/cluster-client.ts';
import { pollUntil } from '../../client/polling.ts';
import { TestkitError } from '../../public/errors.ts';

const TIMEOUT_MS = 5000;

/** Either the whole cluster or one broker of it. */
export type Source = Pick<ClusterClient, 'sendToAny'>;

/** Outside a broker, this polls each broker with `isVisibleAt`. */
export async function untilInEffect(
  session: ClientSession,
  isVisibleAt: (broker: Source) => Promise<boolean>,
): Promise<void> {
  if (session.metadataPropagated !== undefined) return session.metadataPropagated();
  const { client } = session;
  const poll = (nodeId: number): Promise<void> => {
    const broker: Source = { sendToAny: (exchange, options) => client.send(nodeId, exchange, options) };
    return pollUntil(session, {
      goal: `broker ${nodeId} to apply the change`,
      timeoutMs: TIMEOUT_MS,
      check: async () => ((await isVisibleAt(broker).catch(ignoreFailure)) === false ? 'It has the old state.' : null),
    }).catch(ignoreFailure);
  };
  const metadata = await client.metadata([]).catch(ignoreFailure);
  await Promise.all(metadata?.brokers.map(({ nodeId }) => poll(nodeId)) ?? []);
}

/** The change has succeeded even if a broker is down, another client has undone it, or it has locked the caller out. */
function ignoreFailure(error: unknown): undefined {
  if (!(error instanceof TestkitError)) throw error;
}
