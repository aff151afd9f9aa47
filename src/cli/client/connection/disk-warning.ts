/** A broker holds a change while its controller or coordinator has no disk space, so the command says why it waits. */

import type { ClientSession } from '../../../toolkit/client/client-session.ts';
import { ClusterClient } from '../../../toolkit/client/cluster-client.ts';
import { fullDisks } from '../../../toolkit/client/full-disks.ts';
import type { Context } from '../context.ts';
import { SocketBrokers } from './socket-brokers.ts';

/** It opens its own connections, because the held request blocks the command's. */
export async function warnOfFullDisks({
  bootstrap,
  properties,
  output,
  session: { clock, timer, signal },
}: Pick<Context, 'bootstrap' | 'properties' | 'output'> & { readonly session: ClientSession }): Promise<void> {
  const brokers = new SocketBrokers({ bootstrap, properties, clientId: 'ottla', onFatal: () => undefined });
  try {
    const disks = await fullDisks(new ClusterClient({ clock, timer, signal, brokers }));
    if (disks !== null && !signal.aborted) output.warn(`The command is still waiting. ${disks.sentences}`);
  } finally {
    brokers.close();
  }
}
