/**
 * Writes a value as a segment of a URL path. Browsers resolve "." and ".." even if they are percent-encoded, and the server
 * ignores a trailing slash, so these two values and the empty one are written in square brackets. RFC 3986 does not allow
 * unescaped brackets in a path, so the encoded form of no other value looks the same.
 */
const BRACKETED = ['', '.', '..'];

export function encodeSegment(value: string): string {
  return BRACKETED.includes(value) ? `[${value}]` : encodeURIComponent(value);
}

/** Throws a URIError if the segment is not valid percent-encoded UTF-8. */
export function decodeSegment(segment: string): string {
  return BRACKETED.find((value) => segment === `[${value}]`) ?? decodeURIComponent(segment);
}

/** Returns the name of the field for a path segment in braces, or null for a literal segment. */
export function fieldOf(segment: string): string | null {
  return segment.startsWith('{') ? segment.slice(1, -1) : null;
}
