import type { Content } from '../../public/browse.ts';
import { fromBase64 } from '../values/bytes.ts';

export function bytesOf(content: Content | null): Uint8Array | null {
  return content === null ? null : fromBase64(content.base64);
}
