import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { Store, useStore } from '../shell/store.ts';
import { Text } from './text.tsx';

const VISIBLE_MS = 5000;
const latest = new Store<{ message: string } | null>(null);

/** Briefly reports the outcome of an action. */
export function toast(message: string): void {
  latest.set({ message });
}

export function Toast(): JSX.Element {
  const shown = useStore(latest);
  useEffect(() => {
    const timer = setTimeout(() => latest.set(null), VISIBLE_MS);
    return () => clearTimeout(timer);
  }, [shown]);
  // The element stays in the page, because a screen reader announces only changes of an existing live region.
  return (
    <div class="toast" aria-live="polite">
      {shown && <Text value={shown.message} />}
    </div>
  );
}
