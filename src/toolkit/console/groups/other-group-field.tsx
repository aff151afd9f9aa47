import type { JSX } from 'preact';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { Field } from '../ui/dialog.tsx';
import { type Binding, VERBATIM } from '../ui/form.ts';

const LIST_ID = 'other-groups';
const SUGGESTIONS_MAX = 100;

/** Takes the ID of a group, and suggests the existing ones except `ownId`. */
export function OtherGroupField({ ownId, ...binding }: Binding & { ownId: string }): JSX.Element {
  const groups = usePoll((signal) => call('listGroups', {}, signal), { everyMs: null }).data ?? [];
  const suggested = groups.filter(({ id }) => id !== ownId && id.includes(binding.value)).slice(0, SUGGESTIONS_MAX);
  return (
    <Field label="Source group">
      <input required list={LIST_ID} {...VERBATIM} {...binding} />
      <datalist id={LIST_ID}>
        {suggested.map(({ id }) => (
          <option key={id} value={id} />
        ))}
      </datalist>
    </Field>
  );
}
