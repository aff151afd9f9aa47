import type { JSX } from 'preact';

export interface RowActionProps {
  readonly label: string;
  /** Names the row for a screen reader, because every row has a button with the same label. */
  readonly subject: string;
  readonly isDestructive?: boolean;
  readonly onClick: () => void;
}

export function RowAction({ label, subject, isDestructive, onClick }: RowActionProps): JSX.Element {
  return (
    <button
      type="button"
      class={isDestructive ? 'link removal' : 'link'}
      aria-label={`${label} ${subject}`}
      onClick={onClick}
    >
      {label}
    </button>
  );
}
