import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import type { BrokerStatus } from '../../public/cluster.ts';
import { ConfigEditor } from '../configs/config-editor.tsx';
import { call } from '../shell/api.ts';
import { broker } from '../shell/broker.ts';
import { usePoll } from '../shell/polling.ts';
import { href, setQuery, useRoute } from '../shell/route.ts';
import { withSample } from '../ui/chart.tsx';
import { Badge, Loaded, Page, Tabs } from '../ui/layout.tsx';
import { LeadersTab } from './leaders-tab.tsx';
import { OverviewTab } from './overview-tab.tsx';
import { TestingTab } from './testing-tab.tsx';
import type { Reading } from './traffic.ts';
import { TransactionsTab } from './transactions-tab.tsx';

const TABS = [
  { id: '', title: 'Overview' },
  { id: 'partitions', title: 'Partitions' },
  { id: 'transactions', title: 'Transactions' },
  { id: 'settings', title: 'Settings' },
  { id: 'testing', title: 'Testing' },
] as const;

export function ClusterView(): JSX.Element {
  const { query } = useRoute();
  const tab = TABS.find(({ id }) => id === query.get('tab')) ?? TABS[0];
  // Traffic is sampled on every tab, so that the charts have no gap after a visit to another one.
  const readings = useRef<readonly Reading[]>([]);
  const polled = usePoll(async (signal) => {
    const cluster = await call('describeCluster', {}, signal);
    readings.current = withSample(readings.current, { timeMs: Date.now(), brokers: cluster.brokers });
    return cluster;
  });
  return (
    <Page
      title="Cluster"
      summary={
        <>
          <span class="mono">{broker.value?.clusterId}</span>
          {polled.data?.ephemeral && <Badge>ephemeral</Badge>}
          {polled.data?.emulatedRelease && <Badge>emulates Kafka {polled.data.emulatedRelease}</Badge>}
        </>
      }
    >
      <Tabs
        tabs={TABS.map(({ id, title }) => ({ title, href: href(['cluster'], { tab: id }) }))}
        current={TABS.indexOf(tab)}
      />
      {tab.id === '' && (
        <Loaded polled={polled}>{(cluster) => <OverviewTab cluster={cluster} readings={readings.current} />}</Loaded>
      )}
      {tab.id === 'partitions' && <LeadersTab />}
      {tab.id === 'transactions' && <TransactionsTab />}
      {tab.id === 'settings' && <SettingsTab brokers={polled.data?.brokers ?? []} />}
      {tab.id === 'testing' && <TestingTab polled={polled} />}
    </Page>
  );
}

function SettingsTab({ brokers }: { brokers: readonly BrokerStatus[] }): JSX.Element {
  const chosen = useRoute().query.get('broker') ?? String(broker.value?.nodeId);
  return (
    <ConfigEditor type="broker" name={chosen}>
      {brokers.length > 1 && (
        <select
          aria-label="Broker"
          value={chosen}
          onChange={(event) => setQuery({ broker: event.currentTarget.value })}
        >
          {brokers.map(({ nodeId, state }) => (
            <option key={nodeId} value={String(nodeId)}>
              Broker {nodeId}
              {state !== 'running' && ` (${state})`}
            </option>
          ))}
        </select>
      )}
    </ConfigEditor>
  );
}
