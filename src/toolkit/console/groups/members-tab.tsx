import type { JSX } from 'preact';
import { holdersOf } from '../../client/admin/holders.ts';
import type { GroupDetails, GroupMember } from '../../public/groups.ts';
import { call } from '../shell/api.ts';
import { href } from '../shell/route.ts';
import { confirm } from '../ui/confirm.tsx';
import { Badge, Empty } from '../ui/layout.tsx';
import { type Column, Table } from '../ui/table.tsx';
import { Text } from '../ui/text.tsx';
import { toast } from '../ui/toast.tsx';
import { Lag } from './lag-tab.tsx';
import { partitionRanges } from './partition-ranges.ts';

const ABSENCE_NOTES = new Map([
  ['share', 'A share consumer is listed here while it subscribes.'],
  ['streams', 'Each stream thread of the application is listed here while it runs.'],
]);

export function MembersTab({
  group,
  disconnected,
}: {
  group: GroupDetails;
  disconnected: readonly string[];
}): JSX.Element {
  if (group.members.length === 0) {
    return (
      <Empty title="No members">
        {ABSENCE_NOTES.get(group.type) ??
          'A consumer is listed here while it subscribes. One that assigns its own partitions only commits offsets.'}
      </Empty>
    );
  }
  return (
    <Table
      label="Members"
      columns={columnsOf(group, disconnected)}
      rows={group.members}
      keyOf={({ memberId }) => memberId}
    />
  );
}

function columnsOf(group: GroupDetails, disconnected: readonly string[]): Column<GroupMember>[] {
  const lags = new Map<string, number>();
  const holders = holdersOf(group.members);
  for (const row of group.partitions) {
    if (row.lag === null) continue;
    for (const memberId of holders(row)) lags.set(memberId, (lags.get(memberId) ?? 0) + row.lag);
  }
  const tasks: Column<GroupMember> = { title: 'Tasks', isMinor: true, cell: (member) => <Tasks member={member} /> };
  return [
    {
      title: 'Client',
      sortBy: ({ clientId }) => clientId,
      cell: (member) => (
        <>
          <Identity member={member} />
          {disconnected.includes(member.memberId) && <Badge tone="warn">Disconnected</Badge>}
        </>
      ),
    },
    { title: 'Host', isMinor: true, sortBy: ({ host }) => host, cell: ({ host }) => host },
    { title: 'Assignment', cell: (member) => <Assignment group={group} member={member} /> },
    ...(group.type === 'streams' ? [tasks] : []),
    {
      title: group.type === 'share' ? 'Lag of its partitions' : 'Lag',
      isNumeric: true,
      isMinor: true,
      sortBy: ({ memberId }) => lags.get(memberId) ?? -1,
      cell: ({ memberId }) => <Lag lag={lags.get(memberId) ?? null} />,
    },
    {
      title: '',
      cell: ({ memberId }) => (
        <button type="button" class="link danger" onClick={() => askToExpire({ group: group.id, memberId })}>
          Expire
        </button>
      ),
    },
  ];
}

function Identity({ member: { clientId, memberId, instanceId } }: { member: GroupMember }): JSX.Element {
  return (
    <>
      {clientId === '' ? <span class="muted">No client ID</span> : <Text value={clientId} lengthMax={120} />}
      <div class="mono muted">
        <Text value={memberId} lengthMax={160} />
      </div>
      {instanceId !== null && (
        <div class="muted">
          Static member <Text value={instanceId} lengthMax={120} />
        </div>
      )}
    </>
  );
}

function Assignment({ group, member }: { group: GroupDetails; member: GroupMember }): JSX.Element {
  if (member.assignment.length === 0) {
    if (group.state === 'NotReady') return <span class="muted">Waiting for topics</span>;
    const reason = group.type !== 'classic' || group.protocolType === 'consumer' ? 'No partitions' : 'Not a consumer';
    return <span class="muted">{group.state === 'Stable' ? reason : 'Rebalancing'}</span>;
  }
  return (
    <>
      {member.assignment.map(({ topic, partitions }) => (
        <div key={topic}>
          <a href={href(['topics', topic])}>
            <Text value={topic} />
          </a>{' '}
          {partitionRanges(partitions)}
        </div>
      ))}
    </>
  );
}

function Tasks({ member: { tasks } }: { member: GroupMember }): JSX.Element {
  const { active = [], standby = [] } = tasks ?? {};
  return (
    <>
      {active.length === 0 ? <span class="muted">No active tasks</span> : <Text value={active.join(', ')} />}
      {standby.length > 0 && (
        <div class="muted">
          Standby <Text value={standby.join(', ')} />
        </div>
      )}
    </>
  );
}

function askToExpire(member: { group: string; memberId: string }): void {
  confirm({
    title: 'Expire this member?',
    consequence: (
      <>
        <code>
          <Text value={member.memberId} />
        </code>{' '}
        is removed as if its session had timed out, and the group rebalances. A client that is still running joins
        again.
      </>
    ),
    submitLabel: 'Expire member',
    async action() {
      await call('expireMember', member);
      toast('The member was expired.');
    },
  });
}
