import { useLayoutEffect, useMemo } from 'preact/hooks';
import { setQuery, useRoute } from '../shell/route.ts';
import { toast } from '../ui/toast.tsx';
import { COLUMNS_MAX, type Display, displayText, parseDisplay } from './display.ts';

export interface DisplayProps {
  readonly display: Display;
  readonly onDisplay: (display: Display) => void;
}

export const TOO_MANY_COLUMNS = `The list can show ${COLUMNS_MAX} fields as columns. Remove one first.`;

/** The choice is kept in the URL, so that a link has it, and in the browser, for the next visit to the topic. */
export function useDisplay(topic: string): DisplayProps {
  const storageKey = `ottla.records.${topic}`;
  const linked = useRoute().query.get('show');
  const text = useMemo(() => linked ?? load(storageKey), [linked, storageKey]);
  useLayoutEffect(() => {
    if (linked === null && text !== '') setQuery({ show: text });
  }, [linked, text]);
  const onDisplay = (display: Display): void => {
    if (display.columns.length > COLUMNS_MAX) toast(TOO_MANY_COLUMNS);
    else {
      const show = displayText(display);
      save(storageKey, show);
      setQuery({ show });
    }
  };
  return { display: useMemo(() => parseDisplay(text), [text]), onDisplay };
}

function load(key: string): string {
  try {
    return localStorage.getItem(key) ?? '';
  } catch {
    // The browser's privacy settings can forbid storage.
    return '';
  }
}

function save(key: string, text: string): void {
  try {
    if (text === '') localStorage.removeItem(key);
    else localStorage.setItem(key, text);
  } catch {
    // The URL still has the choice.
  }
}
