import { describe, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../src/base/logger.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';
import { nodeClients } from '../../../src/net/node-clients.ts';
import { systemPlatform } from '../../../src/node/platform.ts';
import { Node } from '../../../src/node.ts';
import { LinkedCluster } from '../../../src/testkit/link/linked-cluster.ts';
import { PeerLinks } from '../../../src/testkit/link/peer-links.ts';
import { inSession } from '../../../src/testkit/session.ts';

async function startNode(settings = {}) {
  const config = loadNodeConfig({
    flags: new Map([['listeners', 'PLAINTEXT://127.0.0.1:0']]),
    overrides: new Map(Object.entries(settings)),
  });
  const topics = [{ name: 'orders', partitions: 2, replicationFactor: 1, configs: new Map() }];
  const node = await Node.start({ config, ephemeral: true, format: true, topics, logger: silentLogger });
  onTestFinished(() => node.stop());
  return node;
}

/** Reaches the node through its listener, as a broker in another process does. */
function asPeer(node) {
  const settings = {
    clientId: 'peer',
    requestTimeoutMs: 30_000,
    reconnectBackoffMs: 1,
    reconnectBackoffMaxMs: 1,
    requestsInFlightMax: 1,
  };
  const links = new PeerLinks(nodeClients({ ...systemPlatform, logger: silentLogger }, settings));
  onTestFinished(() => links.close());
  const address = { host: '127.0.0.1', port: Number(node.bootstrapServers.split(':').at(-1)) };
  return new LinkedCluster({
    home: () => node.testkit,
    stopped: node.testkit.stopped,
    brokerIds: () => [1],
    linkTo: (nodeId) => links.to(nodeId, address),
  });
}

const describeTopic = (cluster, topic, caller = 'owner') =>
  inSession({ cluster, caller }, ({ client }) => client.topic(topic));
const STRANGER = {
  principal: 'User:eve',
  clientAddress: '127.0.0.1',
  listenerName: 'PLAINTEXT',
  securityProtocol: 'PLAINTEXT',
  localHost: '127.0.0.1',
};
const AUTHORIZER = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };

describe('the links of the control API', () => {
  it('carry Kafka requests within the process and between processes', async () => {
    const node = await startNode();
    for (const cluster of [node.testkit.cluster, asPeer(node)]) {
      expect((await describeTopic(cluster, 'orders')).partitions).toHaveLength(2);
      await expect(describeTopic(cluster, 'odrers')).rejects.toThrow(
        'There is no topic "odrers". Did you mean "orders"?',
      );
    }
  });

  it("keep the caller's identity, so that the authorizer checks the caller and not the broker", async () => {
    const node = await startNode({ ...AUTHORIZER, 'super.users': 'User:ANONYMOUS' });
    for (const cluster of [node.testkit.cluster, asPeer(node)]) {
      await expect(describeTopic(cluster, 'orders', STRANGER)).rejects.toMatchObject({ code: 'OTTLA_NOT_AUTHORIZED' });
    }
  });

  it('refuse a peer without ClusterAction, although it claims to be the owner', async () => {
    const node = await startNode({ ...AUTHORIZER, 'super.users': 'User:admin' });
    await expect(describeTopic(asPeer(node), 'orders')).rejects.toThrow(/ClusterAction/);
    expect((await describeTopic(node.testkit.cluster, 'orders')).name).toBe('orders');
  });

  it('refuse every peer if the listener does not serve the HTTP API', async () => {
    const node = await startNode({ 'ottla.http.enable': 'false' });
    await expect(describeTopic(asPeer(node), 'orders')).rejects.toMatchObject({ code: 'OTTLA_NOT_ENABLED' });
  });

  it('fail once the broker has stopped', async () => {
    const node = await startNode();
    await node.stop();
    await expect(describeTopic(node.testkit.cluster, 'orders')).rejects.toMatchObject({ code: 'OTTLA_NOT_RUNNING' });
  });
});
