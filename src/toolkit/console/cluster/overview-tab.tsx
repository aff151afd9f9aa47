import type { JSX } from 'preact';
import type { BrokerStatus, BrokerTraffic, ClusterStatus } from '../../public/cluster.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { href } from '../shell/route.ts';
import { Chart } from '../ui/chart.tsx';
import { formatBytes, formatCompact, formatCount } from '../ui/format.ts';
import { Badge, ErrorNotice, Section, Stats } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { BrokerActions, RecoverButton } from './broker-actions.tsx';
import { type Health, healthOf } from './partition-health.tsx';
import { type Reading, rateBetween } from './traffic.ts';

const STATE_TONES = { running: 'good', unreachable: 'warn', paused: 'warn', isolated: 'warn', down: 'bad' } as const;
const CHARTS = [
  { title: 'Records in per second', counter: 'recordsIn', format: formatCompact },
  { title: 'Bytes in per second', counter: 'bytesIn', format: formatBytes },
  { title: 'Bytes out per second', counter: 'bytesOut', format: formatBytes },
] as const;

export function OverviewTab({
  cluster,
  readings,
}: {
  cluster: ClusterStatus;
  readings: readonly Reading[];
}): JSX.Element {
  const { brokers, controllers, activeController } = cluster;
  const { data: partitions, error } = usePoll((signal) => call('listPartitions', {}, signal), { everyMs: 2000 });

  const problems = (health: Health, tone: string): JSX.Element | string => {
    if (activeController === null) return <span class="muted">unknown</span>;
    const count = partitions?.filter((partition) => healthOf(partition) === health).length;
    if (!count) return formatCount(count);
    return (
      <a class={`toned ${tone}`} href={href(['cluster'], { tab: 'partitions', show: 'problems' })}>
        {formatCount(count)}
      </a>
    );
  };

  const rate = (title: string, counter: keyof BrokerTraffic, format: typeof formatBytes): Column<BrokerStatus> => ({
    title,
    isNumeric: true,
    isMinor: true,
    cell: ({ nodeId }) => <span class="rate">{format(rateBetween(readings.slice(-2), nodeId, counter))}</span>,
  });

  const columns: Column<BrokerStatus>[] = [
    {
      title: 'Broker',
      cell: ({ nodeId }) => <a href={href(['cluster'], { tab: 'settings', broker: nodeId })}>Broker {nodeId}</a>,
    },
    { title: 'State', cell: (broker) => <Badge tone={STATE_TONES[stateOf(broker)]}>{stateOf(broker)}</Badge> },
    { title: 'Address', isMinor: true, cell: (broker) => <Address broker={broker} /> },
    {
      title: 'Roles',
      isMinor: true,
      cell: ({ nodeId }) => {
        if (nodeId === activeController) return 'broker, active controller';
        return controllers.includes(nodeId) ? 'broker, controller' : 'broker';
      },
    },
    {
      title: 'Leaders',
      isNumeric: true,
      cell: ({ nodeId }) => formatCount(partitions?.filter(({ leader }) => leader === nodeId).length),
    },
    {
      title: 'Replicas',
      isNumeric: true,
      isMinor: true,
      cell: ({ nodeId }) => formatCount(partitions?.filter(({ replicas }) => replicas.includes(nodeId)).length),
    },
    rate('Records in/s', 'recordsIn', formatCompact),
    rate('Bytes in/s', 'bytesIn', formatBytes),
    rate('Bytes out/s', 'bytesOut', formatBytes),
  ];

  const mayChange = cluster.mayAlter && brokers.some(({ localState }) => localState !== null);
  if (mayChange) {
    columns.push({
      title: '',
      cell: ({ nodeId, localState }) => localState !== null && <BrokerActions nodeId={nodeId} state={localState} />,
    });
  }

  const running = brokers.filter((broker) => stateOf(broker) === 'running').length;
  const dedicated = controllers.filter((id) => !brokers.some(({ nodeId }) => nodeId === id));

  return (
    <>
      <Stats
        items={[
          [
            'Brokers running',
            <span key="running" class={running < brokers.length ? 'toned bad' : ''}>
              {running} of {brokers.length}
            </span>,
          ],
          [
            'Active controller',
            activeController === null ? <span class="toned bad">none</span> : `Node ${activeController}`,
          ],
          ['Partitions, including internal topics', formatCount(partitions?.length)],
          ['Under-replicated', problems('under-replicated', 'warn')],
          ['Without a leader', problems('no leader', 'bad')],
        ]}
      />
      {partitions === undefined && <ErrorNotice error={error} />}

      <Section title="Brokers" actions={mayChange && <RecoverButton />}>
        <div class="brokers">
          <Table label="Brokers" columns={columns} rows={brokers} keyOf={({ nodeId }) => nodeId} />
        </div>
        {dedicated.length > 0 && <p class="muted">Nodes that are only controllers: {dedicated.join(', ')}</p>}
      </Section>

      <Section title="Throughput">
        <div class="columns">
          {CHARTS.map(({ title, counter, format }) => (
            <Chart
              key={title}
              title={title}
              format={format}
              isBytes={counter !== 'recordsIn'}
              series={brokers.map(({ nodeId }) => `Broker ${nodeId}`)}
              samples={readings.slice(1).map((reading, index) => ({
                timeMs: reading.timeMs,
                values: brokers.map(({ nodeId }) => rateBetween([readings[index], reading], nodeId, counter)),
              }))}
            />
          ))}
        </div>
      </Section>
    </>
  );
}

export function stateOf({ state, localState }: BrokerStatus): keyof typeof STATE_TONES {
  return localState === null || localState === 'running' ? state : localState;
}

function Address({ broker: { host, port, rack } }: { broker: BrokerStatus }): JSX.Element {
  if (host === null) return <span class="muted">not on this listener</span>;
  return (
    <>
      <span class="mono">
        <Text value={`${host.includes(':') ? `[${host}]` : host}:${port}`} />
      </span>
      {rack !== null && (
        <span class="muted">
          {' '}
          rack <Text value={rack} />
        </span>
      )}
    </>
  );
}
