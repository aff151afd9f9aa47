import { call } from '../shell/api.ts';
import { navigate } from '../shell/route.ts';
import { confirm } from '../ui/confirm.tsx';
import { topicGuard } from '../ui/guards.ts';
import { toast } from '../ui/toast.tsx';

/** Deletes a topic after a confirmation, and leaves the topic's page if it is open. */
export async function askToDeleteTopic(topic: string): Promise<void> {
  // The registry's topic is the only internal one that can be deleted.
  const [statistics] = await call('topicStatistics', { topic }).catch(() => []);
  confirm({
    title: `Delete topic ${topic}?`,
    consequence: statistics?.internal
      ? 'The schema registry keeps its data in this topic. All subjects and schemas are lost, and the records that were written with them can no longer be decoded. This cannot be undone.'
      : 'All of its records and the offsets that groups have committed for it are deleted. This cannot be undone.',
    submitLabel: 'Delete topic',
    guard: topicGuard(topic, statistics?.id),
    async action() {
      await call('deleteTopic', { topic });
      if (location.hash.startsWith('#/topics/')) navigate(['topics']);
      toast(`Deleted topic ${topic}.`);
    },
  });
}
