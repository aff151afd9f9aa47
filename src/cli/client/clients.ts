/** `ottla clients` */
import type { Command } from 'commander';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { durationCell } from './output/duration-cell.ts';

export function defineClients(clients: Command, select: Select): void {
  defaultSubcommand(clients, 'list')
    .description('list the connected clients (the default)')
    .action(() => select(list));
  addExamples(
    clients,
    [['ottla clients', '']],
    "The Kafka protocol cannot list clients, so this needs Ottla's HTTP API.",
  );
}

async function list({ http, output, session }: Context): Promise<void> {
  const { clients, truncated, unreachable } = await http('listClients', {});
  const since = (timeMs: number) => durationCell(output, Math.max(0, session.clock.nowMs() - timeMs));
  const rows = clients.map((client) => [
    client.clientId,
    `${client.softwareName ?? ''} ${client.softwareVersion ?? ''}`.trim(),
    client.principal,
    client.address,
    client.nodeIds.join(','),
    client.connections,
    since(client.connectedTime),
    since(client.lastActiveTime),
  ]);
  const columns = ['CLIENT', 'LIBRARY', 'PRINCIPAL', 'ADDRESS', 'BROKERS', 'CONNECTIONS', 'AGE', 'IDLE'];
  await output.result(clients, output.table({ columns, rows }, 'No client is connected.'));
  if (truncated) output.warn(`Only the ${clients.length} most recently active clients are listed.`);
  for (const nodeId of unreachable) output.warn(`Broker ${nodeId} did not respond, so its connections are missing.`);
}
