/** `ottla cluster` */

import type { Command } from 'commander';
import { formatEndpoint } from '../../config/listeners.ts';
import {
  describeQuorum,
  type Quorum,
  registeredBrokers,
  zooKeeperControllers,
} from '../../toolkit/client/admin/cluster.ts';
import { nullIfUnsupported } from '../../toolkit/client/request-errors.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { table } from '../banner.ts';
import { addExamples, type Select } from './client-command.ts';
import { inBrokerIfServed } from './connection/in-broker.ts';
import type { Context } from './context.ts';

export function defineCluster(cluster: Command, select: Select): void {
  cluster.action(() => select(show));
  addExamples(
    cluster,
    [
      ['ottla cluster', ''],
      ['ottla cluster --json', 'with the cluster ID, also in a pipe'],
    ],
    'To start a cluster, run "ottla --brokers 3".',
  );
}

async function describeControllers(context: Context): Promise<Quorum> {
  const { session, http } = context;
  const quorum = await describeQuorum(session.client).catch(nullIfUnsupported);
  if (quorum !== null) return quorum;
  // Ottla has a quorum even if it emulates a release with ZooKeeper.
  return (await inBrokerIfServed(context)) === http
    ? http('describeCluster', {})
    : zooKeeperControllers(session.client);
}

async function show(context: Context): Promise<void> {
  const { output } = context;
  const { client } = context.session;
  const { clusterId, brokers: registered } = await registeredBrokers(client);
  // The brokers are still worth showing if the quorum is down, or if this user may not describe it.
  const { controllers, activeController } = await describeControllers(context).catch((error: unknown) => {
    if (!(error instanceof TestkitError)) throw error;
    const isSilent = error.code === 'OTTLA_UNREACHABLE';
    output.warn(
      `The active controller is unknown. ${isSilent ? 'A majority of the controllers may be down.' : error.message}`,
    );
    return { controllers: null, activeController: null };
  });
  const brokers = registered.map(({ isDown, ...broker }) => ({ ...broker, state: isDown ? 'fenced' : 'running' }));
  const rows = brokers.map(({ nodeId, host, port, rack, state }) => {
    const role = nodeId === activeController ? 'active' : controllers?.includes(nodeId) ? 'standby' : null;
    return [nodeId, formatEndpoint({ host, port }), state, role, rack];
  });
  const summary = {
    'cluster id': clusterId,
    controllers: controllers?.join(', ') ?? 'unknown',
    active: String(activeController ?? 'unknown'),
  };
  // A pipe gets only the brokers, so that all its lines have the same columns.
  const heading = output.isTerminal ? [...table(Object.entries(summary), ''), ''] : [];
  const lines = output.table(
    { columns: ['BROKER', 'ADDRESS', 'STATE', 'CONTROLLER', 'RACK'], rows },
    'There are no brokers.',
  );
  await output.result({ clusterId, controllers, activeController, brokers }, [...heading, ...lines]);
}
