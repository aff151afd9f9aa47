import type { JSX } from 'preact';
import type { ConnectedClient } from '../../public/clients.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { href, setQuery, useRoute } from '../shell/route.ts';
import { formatCount, formatTime } from '../ui/format.ts';
import { Empty, Loaded, Notice, Section } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { containsWords } from '../ui/word-search.ts';

const COLUMNS: readonly Column<ConnectedClient>[] = [
  {
    title: 'Client ID',
    sortBy: ({ clientId }) => clientId,
    cell: ({ clientId }) =>
      clientId === '' ? (
        <span class="muted">none</span>
      ) : (
        <a href={href(['clients', 'events'], { client: clientId })} title="Show this client's events">
          <Text value={clientId} lengthMax={120} />
        </a>
      ),
  },
  {
    title: 'Library',
    sortBy: libraryOf,
    cell: (client) =>
      client.softwareName === null ? (
        <span class="muted" title="Some libraries, such as kafkajs, do not send their name and version (KIP-511).">
          not reported
        </span>
      ) : (
        <Text value={libraryOf(client)} lengthMax={80} />
      ),
  },
  {
    title: 'Principal',
    isMinor: true,
    sortBy: ({ principal }) => principal,
    cell: ({ principal }) => <Text value={principal} lengthMax={120} />,
  },
  { title: 'Address', isMinor: true, sortBy: ({ address }) => address, cell: ({ address }) => address },
  { title: 'Listener', isMinor: true, sortBy: ({ listener }) => listener, cell: ({ listener }) => listener },
  { title: 'Brokers', isMinor: true, cell: ({ nodeIds }) => nodeIds.join(', ') },
  {
    title: 'Connections',
    isNumeric: true,
    isMinor: true,
    sortBy: ({ connections }) => connections,
    cell: ({ connections }) => formatCount(connections),
  },
  {
    title: 'Connected since',
    isNumeric: true,
    isMinor: true,
    sortBy: ({ connectedTime }) => connectedTime,
    cell: ({ connectedTime }) => formatTime(connectedTime),
  },
  {
    title: 'Last active',
    isNumeric: true,
    sortBy: ({ lastActiveTime }) => lastActiveTime,
    cell: ({ lastActiveTime }) => formatTime(lastActiveTime),
  },
];

export function ConnectedClients(): JSX.Element {
  const polled = usePoll((signal) => call('listClients', {}, signal), { everyMs: 2000 });
  const search = useRoute().query.get('search') ?? '';
  const all = polled.data?.clients ?? [];
  const shown = all.filter((client) => containsWords(search, identityOf(client)));

  const filter = (all.length > 0 || search !== '') && (
    <input
      type="search"
      aria-label="Filter clients"
      placeholder="Filter clients"
      value={search}
      onInput={(event) => setQuery({ search: event.currentTarget.value })}
    />
  );

  return (
    <Section title="Connected clients" actions={filter}>
      {polled.data?.truncated && (
        <Notice>Only the {formatCount(all.length)} most recently active clients are listed.</Notice>
      )}
      <Loaded polled={polled}>
        {() =>
          shown.length > 0 ? (
            <Table
              label="Connected clients"
              columns={COLUMNS}
              rows={shown}
              keyOf={(client) => JSON.stringify(identityOf(client))}
            />
          ) : all.length > 0 ? (
            <Empty title="No client matches the filter" />
          ) : (
            <Empty title="No clients are connected">
              Point a Kafka client at <code>{location.host}</code>, and it appears here.
            </Empty>
          )
        }
      </Loaded>
    </Section>
  );
}

function libraryOf({ softwareName, softwareVersion }: ConnectedClient): string {
  return `${softwareName ?? ''} ${softwareVersion ?? ''}`.trim();
}

function identityOf(client: ConnectedClient): string[] {
  return [client.clientId, libraryOf(client), client.principal, client.address, client.listener];
}
