import type { JSX } from 'preact';
import { toast } from '../ui/toast.tsx';

export interface SwitchProps<Choice> {
  readonly label: string;
  readonly choices: readonly Choice[];
  readonly current: Choice | null;
  readonly onChoose: (choice: Choice) => void;
}

/** A row of buttons of which one is pressed. */
export function Switch<Choice extends string>({ label, choices, current, onChoose }: SwitchProps<Choice>): JSX.Element {
  return (
    <fieldset class="form-switch" aria-label={label}>
      {choices.map((choice) => (
        <button key={choice} type="button" aria-pressed={choice === current} onClick={() => onChoose(choice)}>
          {choice}
        </button>
      ))}
    </fieldset>
  );
}

/** The fields that the list of records shows as columns. */
export interface ColumnChoice {
  readonly chosen: readonly string[];
  readonly onToggle: (path: string) => void;
}

export interface ColumnButtonProps {
  readonly path: string;
  readonly columns: ColumnChoice;
  readonly isTabStop?: boolean;
}

/** The style sheet supplies the text, so that it is not copied along with a selection of the field. */
export function ColumnButton({ path, columns, isTabStop = true }: ColumnButtonProps): JSX.Element {
  const toggle = (event: Event): void => {
    event.stopPropagation();
    columns.onToggle(path);
  };
  return (
    <button
      type="button"
      class="link column-button"
      aria-label={`Show ${path} as a column`}
      aria-pressed={columns.chosen.includes(path)}
      tabIndex={isTabStop ? 0 : -1}
      onClick={toggle}
    />
  );
}

export function CopyButton({ text }: { text: () => string }): JSX.Element {
  return (
    <button type="button" class="link" onClick={() => void copy(text())}>
      Copy
    </button>
  );
}

async function copy(text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
    toast('Copied.');
  } catch {
    // Plain HTTP has the Clipboard API only on localhost.
    const fill = (event: ClipboardEvent): void => {
      event.clipboardData?.setData('text/plain', text);
      event.preventDefault();
    };
    document.addEventListener('copy', fill);
    toast(document.execCommand('copy') ? 'Copied.' : 'The browser does not allow copying.');
    document.removeEventListener('copy', fill);
  }
}
