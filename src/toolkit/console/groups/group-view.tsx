/** The page of one group. */
import type { JSX } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { isHealthy } from '../../client/findings/healthy-finding.ts';
import type { Explanation, Finding } from '../../public/explain.ts';
import type { GroupDetails } from '../../public/groups.ts';
import { ConfigEditor } from '../configs/config-editor.tsx';
import { call, hasCode } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { href, navigate, useRoute } from '../shell/route.ts';
import { withSample } from '../ui/chart.tsx';
import { confirm } from '../ui/confirm.tsx';
import { useGuard, useKeptForDialog } from '../ui/dialog.tsx';
import { formatCount } from '../ui/format.ts';
import { groupGuard } from '../ui/guards.ts';
import { Empty, ErrorNotice, Loaded, Notice, Page, Stats, Tabs } from '../ui/layout.tsx';
import { Text } from '../ui/text.tsx';
import { toast } from '../ui/toast.tsx';
import { Findings } from './findings.tsx';
import { nameOf, StateBadge, typeOf } from './labels.tsx';
import { type LagSample, lagSample, totalLag } from './lag-history.ts';
import { LagTab } from './lag-tab.tsx';
import { MembersTab } from './members-tab.tsx';
import { recordHref } from './record-href.ts';
import { SeekDialog, type SeekScope } from './seek-dialog.tsx';
import { TimelineTab } from './timeline-tab.tsx';

const TABS = [
  { id: '', title: 'Lag' },
  { id: 'members', title: 'Members' },
  { id: 'rebalances', title: 'Rebalances' },
  { id: 'settings', title: 'Settings' },
] as const;
const IN_USE_NOTE_ID = 'group-in-use';

export function GroupView({ group: id }: { group: string }): JSX.Element {
  const { query } = useRoute();
  const history = useRef<readonly LagSample[]>([]);
  const [seekScope, setSeekScope] = useState<SeekScope | null>(null);
  const latest = usePoll(async (signal) => {
    const details = await call('describeGroup', { group: id }, signal);
    history.current = withSample(history.current, lagSample(details, Date.now()));
    return details;
  });
  const polled = useKeptForDialog(latest, ({ error }) => hasCode(error, 'OTTLA_NOT_FOUND'));

  const explained = usePoll((signal) => explainGroup(id, signal), { everyMs: 2000 });
  // After a failed poll, the last findings may no longer be true.
  const {
    findings = [],
    positions = [],
    disconnectedMembers = [],
  } = (explained.error ? undefined : explained.data) ?? {};

  const tab = TABS.find((each) => each.id === query.get('tab')) ?? TABS[0];
  const tabs = TABS.map((each) => ({ title: each.title, href: href(['groups', id], { tab: each.id }) }));
  const isMissing = hasCode(polled.error, 'OTTLA_NOT_FOUND');
  const group = isMissing ? undefined : polled.data;
  useGuard(group && groupGuard(group));

  return (
    <Page
      title={nameOf(id)}
      parent={{ title: 'Groups', href: href(['groups']) }}
      summary={group && <Summary group={group} />}
      actions={group && <Actions group={group} onSeek={() => setSeekScope({})} />}
    >
      {polled.error === undefined && <ErrorNotice error={explained.error} />}
      {/* A group that is being configured is not expected to exist yet. */}
      {(group || tab.id !== 'settings') && (
        <Findings
          findings={findings.filter((each) => !isHealthy(each))}
          linkOf={(finding) => group && <RecordLink group={group} finding={finding} />}
        />
      )}

      {!isMissing && (
        <Loaded polled={polled}>{(found) => <Totals group={found} disconnected={disconnectedMembers} />}</Loaded>
      )}
      {(group ?? polled.error) && <Tabs tabs={tabs} current={TABS.indexOf(tab)} />}
      {isMissing &&
        (tab.id === 'settings' ? (
          <Notice>This group does not exist yet. Its settings are kept, and apply when its first member joins.</Notice>
        ) : (
          <Empty title="Group not found">
            <Text value={polled.error!.message} lengthMax={1000} />
          </Empty>
        ))}

      {group && tab.id === '' && (
        <LagTab group={group} positions={positions} history={history.current} onSeek={setSeekScope} />
      )}
      {group && tab.id === 'members' && <MembersTab group={group} disconnected={disconnectedMembers} />}
      {group && tab.id === 'rebalances' && <TimelineTab group={id} />}
      {tab.id === 'settings' && (
        <>
          {group?.type === 'classic' && (
            <Notice>
              These settings apply to consumer (KIP-848), share and streams groups, but not to classic ones.
            </Notice>
          )}
          <ConfigEditor type="group" name={id} />
        </>
      )}
      {group && seekScope && <SeekDialog group={group} initial={seekScope} onClose={() => setSeekScope(null)} />}
    </Page>
  );
}

/** A group's ID can be empty, but `explain` does not accept that as a name. */
async function explainGroup(id: string, signal: AbortSignal): Promise<Omit<Explanation, 'text'>> {
  if (id !== '') return call('explain', { group: id }, signal);
  const { findings, positions } = await call('explain', {}, signal);
  return {
    findings: findings.filter(({ group }) => group === id),
    positions: positions.filter(({ group }) => group === id),
  };
}

function RecordLink({ group, finding }: { group: GroupDetails; finding: Finding }): JSX.Element | null {
  const row = group.partitions.find(
    ({ topic, partition }) => topic === finding.topic && partition === finding.partition,
  );
  const target = row && finding.cause !== 'deleted-unread' && recordHref(row, finding.offset ?? null);
  return target ? <a href={target}>Show the record at offset {finding.offset}</a> : null;
}

function Summary({ group }: { group: GroupDetails }): JSX.Element {
  return (
    <>
      <StateBadge group={group} />
      <span class="group-type">
        <Text value={typeOf(group)} lengthMax={60} />
      </span>
    </>
  );
}

function Totals({ group, disconnected }: { group: GroupDetails; disconnected: readonly string[] }): JSX.Element {
  const { members, partitions } = group;
  const areAllGone = members.every(({ memberId }) => disconnected.includes(memberId));
  return (
    <div class="group-totals">
      <Stats
        items={[
          ['Lag', formatCount(totalLag(group))],
          ['Members', formatCount(members.length)],
          ['Topics', formatCount(new Set(partitions.map(({ topic }) => topic)).size)],
          ['Partitions', formatCount(partitions.length)],
        ]}
      />
      {members.length > 0 && areAllGone && (
        <p class="muted" id={IN_USE_NOTE_ID}>
          {members.length === 1 ? 'Its member has' : 'Its members have'} disconnected without leaving. To seek or delete
          the group before the session times out, use{' '}
          <a href={href(['groups', group.id], { tab: 'members' })}>Expire</a>.
        </p>
      )}
      {members.length + partitions.length === 0 && (
        <p class="muted" id={IN_USE_NOTE_ID}>
          The group has no offsets, so there is nothing to seek.
        </p>
      )}
      {!areAllGone && (
        <p class="muted" id={IN_USE_NOTE_ID}>
          To seek or delete the group, stop its members first.
          {group.type !== 'share' && ' They would overwrite its offsets with their next commit.'}
        </p>
      )}
    </div>
  );
}

function Actions({ group, onSeek }: { group: GroupDetails; onSeek: () => void }): JSX.Element {
  const isInUse = group.members.length > 0;
  const note = isInUse ? IN_USE_NOTE_ID : undefined;
  return (
    <>
      <button
        type="button"
        disabled={isInUse || group.partitions.length === 0}
        aria-describedby={IN_USE_NOTE_ID}
        onClick={onSeek}
      >
        Seek
      </button>
      <button
        type="button"
        class="danger"
        disabled={isInUse}
        aria-describedby={note}
        onClick={() => askToDelete(group)}
      >
        Delete
      </button>
    </>
  );
}

function askToDelete({ id, type }: GroupDetails): void {
  const isShare = type === 'share';
  confirm({
    title: 'Delete this group?',
    consequence: (
      <>
        The {isShare ? 'start offsets and delivery counts' : 'committed offsets'} of{' '}
        <strong>
          <Text value={nameOf(id)} />
        </strong>{' '}
        are lost. A consumer that joins it later starts where {isShare ? "the group's" : 'its'}{' '}
        <code>{isShare ? 'share.auto.offset.reset' : 'auto.offset.reset'}</code> says.
      </>
    ),
    submitLabel: 'Delete group',
    async action() {
      await call('deleteGroup', { group: id });
      navigate(['groups']);
      toast('The group was deleted.');
    },
  });
}
