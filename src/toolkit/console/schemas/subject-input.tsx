import type { JSX } from 'preact';
import { useId } from 'preact/hooks';
import type { SubjectSummary } from '../../public/schemas.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';

const SUGGESTIONS_MAX = 50;

/** Loads the subjects once. There are none while they load, and if the registry is off or closed to the user. */
export function useSubjects(): readonly SubjectSummary[] {
  return usePoll((signal) => call('listSchemas', {}, signal), { everyMs: null }).data ?? [];
}

export interface SubjectInputProps {
  readonly label: string;
  readonly placeholder: string;
  readonly subjects: readonly SubjectSummary[];
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/** A text box that suggests the subjects that contain its text. */
export function SubjectInput({ label, placeholder, subjects, value, onChange }: SubjectInputProps): JSX.Element {
  const list = useId();
  const wanted = value.toLowerCase();
  const matching = subjects.filter(({ subject }) => subject.toLowerCase().includes(wanted));
  return (
    <>
      <input
        aria-label={label}
        placeholder={placeholder}
        list={list}
        autocomplete="off"
        spellcheck={false}
        autocapitalize="off"
        value={value}
        onInput={(event) => onChange(event.currentTarget.value)}
      />
      <datalist id={list}>
        {matching.slice(0, SUGGESTIONS_MAX).map(({ subject }) => (
          <option key={subject} value={subject} />
        ))}
      </datalist>
    </>
  );
}
