import { useState } from 'preact/hooks';

/** The properties that connect an input, a select or a textarea to one value. */
export interface Binding {
  readonly value: string;
  readonly onInput: (event: { currentTarget: { value: string } }) => void;
}

/** Keeps the browser from correcting or completing a name. */
export const VERBATIM = { spellcheck: false, autocapitalize: 'off', autocomplete: 'off' } as const;

/** Holds the text of a form's fields. */
export function useForm<Form extends Record<keyof Form, string>>(
  initial: Form,
): [form: Form, bound: (field: keyof Form) => Binding] {
  const [form, setForm] = useState(initial);
  const bound = (field: keyof Form): Binding => ({
    value: form[field],
    onInput: ({ currentTarget: { value } }) => setForm((last) => ({ ...last, [field]: value })),
  });
  return [form, bound];
}

/** Returns the current time in the format of a `datetime-local` input. */
export function localInputTime(): string {
  const now = new Date();
  return new Date(now.getTime() - now.getTimezoneOffset() * 60_000).toISOString().replace(/\..*/, '');
}

/** Says which moment the text of a `datetime-local` input stands for, because the clocks skip or repeat some times. */
export function localTimeHint(text: string): string {
  const zone = `The time zone is ${Intl.DateTimeFormat().resolvedOptions().timeZone}`;
  const time = new Date(text);
  return Number.isNaN(time.getTime()) ? `${zone}.` : `${zone}, so this is ${time.toISOString().replace('.000', '')}.`;
}
