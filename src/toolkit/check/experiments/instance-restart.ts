/** Replaces one instance as a deployment does, and warns if it does not stop cleanly. */
import type { GroupDetails, GroupMember } from '../../public/groups.ts';
import { type Experiment, type Outcome, oneRound } from '../experiment.ts';
import type { Trial } from '../trial.ts';
import { uncleanStop } from '../warnings.ts';

export const instanceRestart: Experiment = {
  name: 'instance-restart',
  occasion: 'when an instance is restarted',
  plan: (trial) => (trial.feeder.redelivers && trial.spec.instances > 1 ? oneRound(trial, restart) : null),
};

async function restart(trial: Trial): Promise<Outcome> {
  const { instances } = trial.spec;
  const isWhole = () =>
    trial.progress.isStable && trial.progress.groups.some(({ members }) => members.length >= instances);
  if (!(await trial.until(isWhole))) return { isMet: false, description: `No group had ${instances} members.` };
  const { memberIds: before, groups } = trial.progress;
  await trial.feeder.feed(2);
  const stopTime = trial.cluster.session.clock.nowMs();
  const ending = await trial.service.stop(0);
  if (!(await trial.until(({ memberIds }) => isWhole() && memberIds.some((id) => !before.includes(id)))))
    return { isMet: false, description: 'The replacement of a stopped instance did not join the group.' };

  const description = 'One instance got SIGTERM while input arrived, and its replacement joined the group.';
  const group = ending === 'no-signal' ? undefined : await abandonedGroup(trial, groups, stopTime);
  if (group === undefined && ending !== 'overran') return { isMet: true, description };
  return { isMet: true, description, warning: await uncleanStop(trial, ending === 'overran', group) };
}

/** Returns a group that had to remove a member, and that no member has left. */
async function abandonedGroup(
  trial: Trial,
  groups: readonly GroupDetails[],
  since: number,
): Promise<string | undefined> {
  const { events } = await trial.cluster.backend('events', { kind: ['member-left', 'member-timed-out'], since });
  return groups.find(({ id, type, members }) => {
    const expected = members.filter(shouldLeave).map(({ memberId }) => memberId);
    const departures = events.filter(
      ({ group, details }) => group === id && expected.includes(String(details['member'])),
    );
    return type !== 'streams' && departures.length > 0 && departures.every(({ kind }) => kind === 'member-timed-out');
  })?.id;
}

/** A static member and Kafka Streams stay on purpose, so that a quick restart causes no rebalance. */
function shouldLeave({ instanceId, clientId }: GroupMember): boolean {
  return instanceId === null && !clientId.includes('-StreamThread-');
}
