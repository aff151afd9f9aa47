import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { CompatibilityLevel, SchemaDetails } from '../../public/schemas.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { Dialog, Field } from '../ui/dialog.tsx';
import { toast } from '../ui/toast.tsx';
import { ownLevelOf } from './registry-api.ts';

const MEANINGS: Readonly<Record<CompatibilityLevel, string>> = {
  BACKWARD: 'A new version must read the records of the latest one. Upgrade consumers first.',
  BACKWARD_TRANSITIVE: 'A new version must read the records of all earlier ones. Upgrade consumers first.',
  FORWARD: 'The latest version must read the records of a new one. Upgrade producers first.',
  FORWARD_TRANSITIVE: 'All earlier versions must read the records of a new one. Upgrade producers first.',
  FULL: "A new version and the latest one must read each other's records.",
  FULL_TRANSITIVE: "A new version and each earlier one must read each other's records.",
  NONE: 'Any valid schema is accepted, even if it breaks consumers.',
};

export function CompatibilityDialog({ latest, onClose }: { latest: SchemaDetails; onClose: () => void }): JSX.Element {
  const { subject, compatibility } = latest;
  const own = usePoll((signal) => ownLevelOf(subject, signal), { everyMs: null }).data;
  const [chosen, setChosen] = useState<CompatibilityLevel | ''>();
  const level = chosen ?? (own === null ? '' : compatibility);
  const save = async (): Promise<void> => {
    await call('setCompatibility', { subject, level: level || null });
    toast(`${subject} now has the ${level === '' ? "registry's default level" : `level ${level}`}.`);
  };
  const inherited = own === null ? ` ${MEANINGS[compatibility]}` : '';
  return (
    <Dialog title={`Compatibility of ${subject}`} submitLabel="Save" onSubmit={save} onClose={onClose}>
      <p class="muted">The level applies to the versions that are registered from now on.</p>
      <Field label="Level" hint={level === '' ? `The subject has no level of its own.${inherited}` : MEANINGS[level]}>
        <select value={level} onChange={(event) => setChosen(event.currentTarget.value as CompatibilityLevel | '')}>
          <option value="">Registry default{own === null && ` (${compatibility})`}</option>
          {Object.keys(MEANINGS).map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
      </Field>
    </Dialog>
  );
}
