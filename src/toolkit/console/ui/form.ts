import { useState } from 'preact/hooks';

/** The properties that connect an input, a select or a textarea to one value. */
export interface Binding {
  readonly value: string;
  readonly onInput: (event: { currentTarget: { value: string } }) => void;
}

/** Keeps the browser from correcting or completing a name. */
export const VERBATIM = { spellcheck: false, autocapitalize: 'off', autocomplete: 'off' } as const;

/** The properties of an input for an offset, which also takes the thousands separators that the lists show. */
export const OFFSET_INPUT = {
  ...VERBATIM,
  inputMode: 'numeric',
  pattern: String.raw`\s*(\d{1,15}|\d{1,3}(,\d{3}){1,4})\s*`,
  title: 'Enter a whole number that is not negative.',
} as const;

/** Returns null unless the text fits OFFSET_INPUT. */
export function offsetIn(text: string): { offset: number } | null {
  return new RegExp(`^${OFFSET_INPUT.pattern}$`).test(text) ? { offset: Number(text.replaceAll(',', '')) } : null;
}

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
