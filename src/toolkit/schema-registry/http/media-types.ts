/** The media types of the registry's requests and responses. */
import type { IncomingMessage } from 'node:http';
import { quoted } from '../../../base/phrases.ts';
import { RegistryError } from '../registry-error.ts';

export const REGISTRY_TYPE = 'application/vnd.schemaregistry.v1+json';
const RESPONSE_TYPES = [REGISTRY_TYPE, 'application/vnd.schemaregistry+json', 'application/json'];
/** A form can send none of these, and a script on another site only after a CORS preflight, which never succeeds. */
const REQUEST_TYPES = [...RESPONSE_TYPES, 'application/octet-stream'];

/** A page can send a POST without a content type to another site, so a POST needs one. Java sends one on GET too. */
export function assertRequestType({ method, headers }: IncomingMessage): void {
  const type = headers['content-type'];
  if (method !== 'POST' && (method !== 'PUT' || type === undefined)) return;
  if (type !== undefined && REQUEST_TYPES.includes(mediaTypeOf(type))) return;
  const given = type === undefined ? '' : `, not ${quoted(type)}`;
  throw new RegistryError(415, `A ${method} request needs the header "Content-Type: ${REGISTRY_TYPE}"${given}.`);
}

/** Returns the type that an Accept header names with the highest quality, or else the registry's own. */
export function responseType(accept: string | undefined): string {
  if (accept === undefined || !accept.includes('json')) return REGISTRY_TYPE;
  let best = { type: REGISTRY_TYPE, quality: 0 };
  for (const range of accept.split(',')) {
    const type = mediaTypeOf(range);
    if (!RESPONSE_TYPES.includes(type)) continue;
    const quality = Number(/; ?q=([\d.]+)/i.exec(range)?.[1] ?? 1);
    if (quality > best.quality || (quality === best.quality && type === REGISTRY_TYPE)) best = { type, quality };
  }
  return best.type;
}

function mediaTypeOf(text: string): string {
  return text.split(';', 1)[0]!.trim().toLowerCase();
}
