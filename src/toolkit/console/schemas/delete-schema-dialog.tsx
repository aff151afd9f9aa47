import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../shell/api.ts';
import { navigate } from '../shell/route.ts';
import { Dialog } from '../ui/dialog.tsx';
import { toast } from '../ui/toast.tsx';

export interface DeleteSchemaDialogProps {
  readonly subject: string;
  /** Without a version, the whole subject is deleted. */
  readonly version?: number;
  readonly onClose: () => void;
}

export function DeleteSchemaDialog({ subject, version, onClose }: DeleteSchemaDialogProps): JSX.Element {
  const [permanent, setPermanent] = useState(false);
  const isWhole = version === undefined;
  const target = isWhole ? `subject ${subject}` : `version ${version} of ${subject}`;
  const remove = async (): Promise<void> => {
    await call('deleteSubject', { subject, permanent, ...(isWhole ? {} : { version }) });
    navigate(isWhole ? ['schemas'] : ['schemas', subject]);
    toast(`Deleted ${target}.`);
  };
  return (
    <Dialog
      title={`Delete ${target}?`}
      submitLabel={isWhole ? 'Delete subject' : 'Delete version'}
      isDestructive
      onSubmit={remove}
      onClose={onClose}
    >
      <p>
        {isWhole ? 'All of its versions are' : 'The version is'} removed from lists and compatibility checks.{' '}
        {permanent
          ? 'Existing records can no longer be decoded, unless another version has the same schema. This cannot be undone.'
          : 'Existing records can still be decoded.'}
      </p>
      <label class="row">
        <input type="checkbox" checked={permanent} onChange={(event) => setPermanent(event.currentTarget.checked)} />
        Delete permanently
      </label>
    </Dialog>
  );
}
