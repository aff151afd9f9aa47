/** The view's address, which is the URL's fragment, as in `#/topics/orders?search=paid`. */
import { Store, useStore } from './store.ts';

export interface Route {
  readonly segments: readonly string[];
  readonly query: URLSearchParams;
}

/** Entries that are undefined or empty are left out. */
export type Query = Readonly<Record<string, string | number | undefined>>;

const current = new Store(parse(location.hash));
addEventListener('hashchange', () => current.set(parse(location.hash)));

export function useRoute(): Route {
  return useStore(current);
}

export function href(segments: readonly string[], query: Query = {}): string {
  const entries = Object.entries(query).flatMap(([name, value]) =>
    (value ?? '') === '' ? [] : [[name, String(value)]],
  );
  const search = entries.length === 0 ? '' : `?${new URLSearchParams(entries)}`;
  // A truncated name can end with half of a surrogate pair, for which `encodeURIComponent` throws.
  const path = segments.map((segment) => encodeURIComponent(segment.replace(/\p{Surrogate}/gu, '\ufffd')));
  return `#/${path.join('/')}${search}`;
}

export function navigate(segments: readonly string[], query?: Query): void {
  location.hash = href(segments, query);
}

/** Changes some parameters of the current view, without adding an entry to the browser's history. */
export function setQuery(changes: Query): void {
  const { segments, query } = current.value;
  history.replaceState(null, '', href(segments, { ...Object.fromEntries(query), ...changes }));
  current.set(parse(location.hash));
}

export function wholeNumberIn(text: string | null | undefined): number | undefined {
  return /^\d{1,15}$/.test(text ?? '') ? Number(text) : undefined;
}

function parse(hash: string): Route {
  const [, path = '', search = ''] = /^#?\/?([^?]*)\??(.*)$/s.exec(hash) ?? [];
  return { segments: path === '' ? [] : path.split('/').map(decoded), query: new URLSearchParams(search) };
}

function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    // A person who types a name into the address bar does not escape its percent signs.
    return segment;
  }
}
