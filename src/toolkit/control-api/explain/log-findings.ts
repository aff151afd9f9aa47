/** Implements `ottla.explain.log.enable`. The lines are not events, so `events()` does not return them. */

import { GroupNotes } from '../../../apis/evidence/group-notes.ts';
import { addBounded } from '../../../apis/evidence/noted-client.ts';
import { eventKinds } from '../../../base/event-log.ts';
import { render, shellFor } from '../../../base/suggestion.ts';
import { GROUP_METADATA_TOPIC } from '../../../coordinator/group/group-coordinator.ts';
import { remedyOf, withoutCommand } from '../../client/findings/finding-text.ts';
import type { FindingCause } from '../../public/explain.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { inSession } from '../session.ts';
import { explainGroups } from './explain.ts';

const LOGGED_MAX = 2000;
/** The commands of these causes discard records, so only a person who asks gets them. */
const DISCARDING: readonly FindingCause[] = ['stuck-at-record', 'open-transaction'];

/** Only a group's coordinator logs its findings. It never rejects. */
export async function logFindings(node: TestkitNode, groupIds: readonly string[]): Promise<void> {
  const logger = node.events.limitedLogger('coordinator');
  const { logged } = node.lasting(GroupNotes);
  // An event has its own line, and stopping a consumer is no news to the person who did it.
  const silent = new Set<string>([...eventKinds(), 'no-members']);
  try {
    const partitions = node.image().topicsByName.get(GROUP_METADATA_TOPIC)?.partitions;
    const own = groupIds.filter((id) => partitions?.get(node.groups.partitionFor(id))?.leader === node.nodeId);
    if (own.length === 0) return;
    const options = { cluster: node.cluster, caller: 'owner', signal: node.stopped } as const;
    const { findings } = await inSession(options, (session) => explainGroups(session, own));
    for (const finding of findings) {
      const { problem, message, remedy, ...fields } = withoutCommand(finding);
      const { cause, group, topic, partition, offset } = fields;
      const key = JSON.stringify([cause, group, topic, cause === 'stuck-at-record' && [partition, offset]]);
      if (!(problem || cause === 'started-at-latest') || silent.has(cause) || logged.has(key)) continue;
      addBounded(logged, key, true, LOGGED_MAX);
      const shown = DISCARDING.includes(cause) ? remedy : remedyOf(finding);
      logger[problem ? 'warn' : 'info'](`${message} ${render(shown, shellFor(node.bootstrapServers()))}`, fields);
    }
  } catch (error) {
    logger.debug('could not examine the consumer groups', { error: String(error) });
  }
}
