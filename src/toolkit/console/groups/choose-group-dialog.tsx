import type { JSX } from 'preact';
import { navigate } from '../shell/route.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { useForm, VERBATIM } from '../ui/form.ts';

/** Opens the settings of any group ID. Kafka keeps them apart from the group, so they can precede its first member. */
export function ChooseGroupDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [{ id }, bound] = useForm({ id: '' });
  const open = async (): Promise<void> => navigate(['groups', id.trim() || id], { tab: 'settings' });
  return (
    <Dialog title="Configure a group" submitLabel="Show settings" onSubmit={open} onClose={onClose}>
      <Field
        label="Group ID"
        hint="The group need not exist yet, so a dead-letter queue can be ready for its first member."
      >
        <input required {...VERBATIM} {...bound('id')} />
      </Field>
    </Dialog>
  );
}
