import { call } from '../shell/api.ts';
import { navigate } from '../shell/route.ts';
import { confirm } from '../ui/confirm.tsx';
import { toast } from '../ui/toast.tsx';

/** Deletes a topic after a confirmation, and leaves the topic's page if it is open. */
export function askToDeleteTopic(topic: string): void {
  confirm({
    title: `Delete topic ${topic}?`,
    consequence:
      'All of its records and the offsets that groups have committed for it are deleted. This cannot be undone.',
    submitLabel: 'Delete topic',
    async action() {
      await call('deleteTopic', { topic });
      if (location.hash.startsWith('#/topics/')) navigate(['topics']);
      toast(`Deleted topic ${topic}.`);
    },
  });
}
