import type { ComponentChildren, JSX } from 'preact';
import { Store, useStore } from '../shell/store.ts';
import { Dialog } from './dialog.tsx';
import type { Guard } from './guards.ts';

export interface Question {
  readonly title: string;
  /** What will be lost. */
  readonly consequence: ComponentChildren;
  readonly submitLabel: string;
  readonly guard?: Guard;
  readonly action: () => Promise<unknown>;
}

const question = new Store<Question | null>(null);
// A question is about the page on which it was asked.
addEventListener('hashchange', () => question.set(null));

/** Asks before a destructive action. The focus starts on Cancel. */
export function confirm(asked: Question): void {
  question.set(asked);
}

export function Confirmation(): JSX.Element | null {
  const asked = useStore(question);
  if (asked === null) return null;
  const { consequence, action, ...props } = asked;
  return (
    <Dialog {...props} isDestructive onSubmit={action} onClose={() => question.set(null)}>
      <p>{consequence}</p>
    </Dialog>
  );
}
