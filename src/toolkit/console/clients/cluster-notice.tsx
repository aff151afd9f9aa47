import type { JSX } from 'preact';
import { stateOf } from '../cluster/overview-tab.tsx';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { href } from '../shell/route.ts';
import { plural } from '../ui/format.ts';
import { Notice } from '../ui/layout.tsx';

const POLL = { everyMs: 2000 };

/** Reports brokers that are down, paused or isolated, and partitions with no leader. These are states, so the events do not list them. */
export function ClusterNotice(): JSX.Element | null {
  const cluster = usePoll((signal) => call('describeCluster', {}, signal), POLL).data;
  const partitions = usePoll((signal) => call('listPartitions', {}, signal), POLL).data;
  const down = cluster?.brokers.filter((each) => !['running', 'unreachable'].includes(stateOf(each))) ?? [];
  const leaderless = partitions?.filter(({ leader }) => leader === null).length ?? 0;
  if (down.length === 0 && leaderless === 0) return null;
  return (
    <Notice tone="warn">
      {[...Map.groupBy(down, stateOf)].map(([state, brokers]) => {
        const ids = brokers.map(({ nodeId }) => nodeId).join(', ');
        return brokers.length === 1 ? `Broker ${ids} is ${state}. ` : `Brokers ${ids} are ${state}. `;
      })}
      {leaderless > 0 && `${plural(leaderless, 'partition')} ${leaderless === 1 ? 'has' : 'have'} no leader. `}
      <a href={href(['cluster'])}>Show the cluster</a>
    </Notice>
  );
}
