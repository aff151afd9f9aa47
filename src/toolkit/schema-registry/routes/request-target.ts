/** Splits the URL of a request. Nothing here throws, because it runs before the request is authorized. */
import { DEFAULT_CONTEXT } from '../store/subject-names.ts';

export interface RequestTarget {
  /** The context of a `/contexts/{name}` prefix, or else the default one. */
  readonly context: string;
  /** The decoded segments after that prefix. */
  readonly segments: readonly string[];
  readonly query: string;
  /** A segment has an invalid percent-encoding, and is left as it was. */
  readonly isMalformed: boolean;
}

export function targetOf(url: string): RequestTarget {
  const queryStart = url.indexOf('?');
  const raw = (queryStart < 0 ? url : url.slice(0, queryStart)).split('/');
  const query = queryStart < 0 ? '' : url.slice(queryStart + 1);
  let isMalformed = false;
  // A base URL with a trailing slash makes some clients send two leading ones.
  const segments = raw.slice(raw.findIndex(Boolean), raw.findLastIndex(Boolean) + 1).map((segment) => {
    try {
      return decodeURIComponent(segment);
    } catch {
      isMalformed = true;
      return segment;
    }
  });
  if (segments[0] !== 'contexts' || segments.length < 3) {
    return { context: DEFAULT_CONTEXT, segments, query, isMalformed };
  }
  return { context: contextNamed(segments[1]!), segments: segments.slice(2), query, isMalformed };
}

/** Takes `name`, `.name` and `:.name:`. */
export function contextNamed(segment: string): string {
  const name = segment.split(':').find(Boolean) ?? '';
  return name.startsWith('.') ? name : `.${name}`;
}
