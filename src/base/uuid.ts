import type { Random } from './random.ts';

/**
 * A UUID in Kafka's text form: its 16 bytes as 22 characters of unpadded base64url. Ottla also uses this form in
 * memory, because a plain string is easy to compare and hash, and because every tool prints UUIDs this way.
 */
export type Uuid = string;

export const ZERO_UUID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAA';
/** Reserved by Kafka (`Uuid.ONE_UUID`, `METADATA_TOPIC_ID`). */
export const ONE_UUID: Uuid = 'AAAAAAAAAAAAAAAAAAAAAQ';

/**
 * Returns a random version-4 UUID. As in Kafka, its text never starts with '-', which would look like a command-line
 * option.
 */
export function randomUuid(random: Pick<Random, 'bytes'>): Uuid {
  for (;;) {
    const bytes = random.bytes(16);
    bytes[6] = (bytes[6]! & 0x0f) | 0x40;
    bytes[8] = (bytes[8]! & 0x3f) | 0x80;
    const text = bytes.toString('base64url');
    if (!text.startsWith('-')) return text;
  }
}

export function isUuid(text: string): boolean {
  return /^[A-Za-z0-9_-]{22}$/.test(text);
}
