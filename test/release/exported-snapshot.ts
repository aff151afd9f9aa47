/** Fills an ephemeral broker of a built checkout through its HTTP API, and exports a snapshot of it. */
import { CliProcess } from './cli-process.ts';

export async function exportedSnapshotOf(checkout: string): Promise<string> {
  const cli = new CliProcess(['--ephemeral', '--host', '127.0.0.1', '--port', '0'], { checkout });
  try {
    const root = `http://${await cli.bootstrapServers()}/api/v1`;
    const call = async (path: string, body?: unknown): Promise<string> => {
      const post = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body) };
      const response = await fetch(`${root}${path}`, body === undefined ? {} : post);
      if (!response.ok) throw new Error(`${path} failed: ${await response.text()}`);
      return response.text();
    };
    const timestamp = Date.UTC(2020, 0, 1);
    const headers = [
      { name: 'try', value: '1' },
      { name: 'try', valueBase64: '/w==' },
    ];
    await call('/topics', { name: 'orders', partitions: 2, configs: { 'retention.ms': -1 } });
    await call('/topics', { name: 'empty', configs: { 'cleanup.policy': 'compact' } });
    await call('/topics/orders/records', [
      { key: 'a', value: { total: 12 }, headers, partition: 0, timestamp },
      { key: 'a', value: null, partition: 0, timestamp: timestamp + 1 },
      { keyBase64: '/gA=', value: 'größe', partition: 1, timestamp: timestamp + 2 },
    ]);
    await call('/brokers/all/configs', { configs: { 'log.retention.ms': 172_800_000 } });
    await call('/groups/billing/seek', { topic: 'orders', partition: 0, to: { offset: 1 } });
    await call('/groups/workers/seek', { topic: 'orders', to: 'latest', share: true });
    const { id } = JSON.parse(await call('/snapshots', {})) as { id: string };
    return await call(`/snapshots/${id}`);
  } finally {
    await cli.stop();
  }
}
