import type { JSX } from 'preact';
import { call } from '../shell/api.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { useForm } from '../ui/form.ts';
import { plural } from '../ui/format.ts';
import { Notice } from '../ui/layout.tsx';
import { toast } from '../ui/toast.tsx';

export interface AddPartitionsDialogProps {
  readonly topic: string;
  readonly partitionCount: number;
  readonly onClose: () => void;
}

export function AddPartitionsDialog({ topic, partitionCount, onClose }: AddPartitionsDialogProps): JSX.Element {
  // Unlike a count, a total is safe to send again after a lost response.
  const [{ total }, bound] = useForm({ total: String(partitionCount + 1) });
  const add = async (): Promise<void> => {
    const details = await call('addPartitions', { topic, total: Number(total) });
    toast(`Topic ${topic} now has ${plural(details.partitionCount, 'partition')}.`);
  };
  return (
    <Dialog title={`Add partitions to ${topic}`} submitLabel="Add" onSubmit={add} onClose={onClose}>
      <Field label="New total" hint={`The topic has ${plural(partitionCount, 'partition')}.`}>
        <input type="number" required min={partitionCount + 1} {...bound('total')} />
      </Field>
      <Notice tone="warn">
        Partitions cannot be removed. A key's new records may go to another partition than its old ones, so consumers
        may read them out of order.
      </Notice>
    </Dialog>
  );
}
