import type { JSX } from 'preact';
import { useId } from 'preact/hooks';
import type { TopicSummary } from '../../public/topics.ts';
import { call } from '../shell/api.ts';
import { usePoll } from '../shell/polling.ts';
import { Field } from '../ui/dialog.tsx';

const SUGGESTIONS_MAX = 50;

/** Loads the topics once. The result is undefined while they load. */
export function useTopics(): readonly TopicSummary[] | undefined {
  return usePoll((signal) => call('listTopics', {}, signal), { everyMs: null }).data;
}

export interface TopicFieldProps {
  readonly topics: readonly TopicSummary[] | undefined;
  readonly value: string;
  readonly onChange: (value: string) => void;
}

/** Asks for the topic to write to, and suggests those that contain the text. */
export function TopicField({ topics, value, onChange }: TopicFieldProps): JSX.Element {
  const list = useId();
  const matching = topics?.filter(({ name }) => name.toLowerCase().includes(value.toLowerCase()));
  const isNew = value !== '' && matching?.every(({ name }) => name !== value) === true;
  return (
    <>
      <Field
        label="To topic"
        hint={isNew ? 'There is no such topic yet. It is created if the broker allows that.' : ''}
      >
        <input
          required
          list={list}
          autocomplete="off"
          spellcheck={false}
          autocapitalize="off"
          value={value}
          onInput={(event) => onChange(event.currentTarget.value.trim())}
        />
      </Field>
      <datalist id={list}>
        {matching?.slice(0, SUGGESTIONS_MAX).map(({ name }) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  );
}
