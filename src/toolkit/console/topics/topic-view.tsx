import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { isInternalTopic } from '../../../base/topic-name.ts';
import { ConfigEditor } from '../configs/config-editor.tsx';
import { ProduceDialog } from '../produce/produce-dialog.tsx';
import { RecordsTab } from '../records/records-tab.tsx';
import { ApiError, call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { href, useRoute } from '../shell/route.ts';
import { useGuard, useKeptForDialog } from '../ui/dialog.tsx';
import { formatBytes, formatCompact, formatCount, plural } from '../ui/format.ts';
import { topicGuard } from '../ui/guards.ts';
import { Badge, Empty, Loaded, Page, Stats, Tabs } from '../ui/layout.tsx';
import { askToDeleteTopic } from './delete-topic.tsx';
import { GroupsTab } from './groups-tab.tsx';
import { PartitionsTab } from './partitions-tab.tsx';
import { TopicRates, type TopicRow } from './topic-rates.ts';
import { EmptyTopicDialog } from './trim-dialogs.tsx';

const TABS = [
  { title: 'Records', tab: undefined },
  { title: 'Partitions', tab: 'partitions' },
  { title: 'Groups', tab: 'groups' },
  { title: 'Settings', tab: 'settings' },
] as const;

export function TopicView({ topic }: { topic: string }): JSX.Element {
  const { query } = useRoute();
  const [isProducing, setProducing] = useState(false);
  const [isEmptying, setEmptying] = useState(false);
  // The list of records only follows the end of the log, so it has to start again when the topic is emptied.
  const [emptiedCount, setEmptiedCount] = useState(0);

  const [rates] = useState(() => new TopicRates());
  const latest = usePoll((signal) => statisticsOf(topic, rates, signal), { key: topic });
  const polled = useKeptForDialog(latest, ({ data }) => data?.id);
  const statistics = polled.data;
  useGuard(statistics && topicGuard(topic, statistics.id));
  const hasExisted = useRef(false);
  if (statistics) hasExisted.current = true;

  const current = TABS.find(({ tab }) => tab === query.get('tab')) ?? TABS[0];
  const tabs = TABS.map(({ title, tab }) => ({
    title,
    href: href(['topics', topic], { ...Object.fromEntries(query), tab }),
  }));

  const actions = statistics && (
    <>
      {!statistics.internal && (
        <>
          <button type="button" class="primary" onClick={() => setProducing(true)}>
            Produce
          </button>
          <button type="button" class="danger" onClick={() => setEmptying(true)}>
            Empty
          </button>
        </>
      )}
      {!isInternalTopic(topic) && (
        <button type="button" class="danger" onClick={() => askToDeleteTopic(topic)}>
          Delete
        </button>
      )}
    </>
  );

  return (
    <Page
      title={topic}
      parent={{ title: 'Topics', href: href(['topics']) }}
      summary={statistics && <Badges statistics={statistics} />}
      actions={actions}
    >
      <Loaded polled={polled}>
        {(found) =>
          found === null ? (
            <Empty title={hasExisted.current ? 'This topic was deleted' : 'There is no such topic'}>
              The page shows it as soon as it is created. <a href={href(['topics'])}>Show all topics</a>
            </Empty>
          ) : (
            <>
              <Numbers statistics={found} />
              <Tabs tabs={tabs} current={TABS.indexOf(current)} />
              {current.tab === undefined && (
                <RecordsTab
                  key={`${found.id} ${emptiedCount}`}
                  topic={topic}
                  partitionCount={found.partitionCount}
                  hasRecords={found.records > 0}
                />
              )}
              {current.tab === 'partitions' && <PartitionsTab topic={topic} isInternal={found.internal} />}
              {current.tab === 'groups' && <GroupsTab topic={topic} />}
              {current.tab === 'settings' && <ConfigEditor type="topic" name={topic} />}
              {isEmptying && (
                <EmptyTopicDialog
                  topic={topic}
                  onDeleted={() => setEmptiedCount(emptiedCount + 1)}
                  onClose={() => setEmptying(false)}
                />
              )}
              {isProducing && (
                <ProduceDialog
                  topic={topic}
                  partitionCount={found.partitionCount}
                  onClose={() => setProducing(false)}
                />
              )}
            </>
          )
        }
      </Loaded>
    </Page>
  );
}

/** Returns null if the topic does not exist. */
async function statisticsOf(topic: string, rates: TopicRates, signal: AbortSignal): Promise<TopicRow | null> {
  try {
    const statistics = await call('topicStatistics', { topic, internal: true }, signal);
    return rates.add(statistics, performance.now())[0] ?? null;
  } catch (error) {
    if (error instanceof ApiError && error.code === 'OTTLA_NOT_FOUND') return null;
    throw error;
  }
}

function Badges({ statistics }: { statistics: TopicRow }): JSX.Element {
  const { internal, cleanupPolicy, leaderless, underReplicated } = statistics;
  return (
    <>
      {internal && <Badge>internal</Badge>}
      {cleanupPolicy?.includes('compact') && <Badge>compacted</Badge>}
      {leaderless > 0 && <Badge tone="bad">{plural(leaderless, 'partition')} without a leader</Badge>}
      {underReplicated > 0 && <Badge tone="warn">{formatCount(underReplicated)} under-replicated</Badge>}
    </>
  );
}

function Numbers({ statistics }: { statistics: TopicRow }): JSX.Element {
  const { records, bytes, endOffsetSum, rate, partitionCount, replicas } = statistics;
  // The totals lack the partitions that could not be read.
  const atLeast = endOffsetSum === null ? '≥ ' : '';
  return (
    <Stats
      items={[
        ['Records', `${atLeast}${formatCount(records)}`],
        ['Size', `${bytes === null ? '' : atLeast}${formatBytes(bytes)}`],
        ['Records/s', formatCompact(rate)],
        ['Partitions', formatCount(partitionCount)],
        ['Replicas', formatCount(replicas)],
      ]}
    />
  );
}
