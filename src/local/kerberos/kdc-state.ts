/** What the test KDC keeps in a data directory, so that clients and their tickets outlive a restart. */
import { join } from 'node:path';
import { decodeText } from '../../base/text-file.ts';
import { OWNER_ONLY, readIfPresent, replaceFileWithMode } from '../../io/private-files.ts';
import { StartError } from '../../node/public-errors.ts';
import { KDC_STATE_FILE } from '../../quorum/directory-contents.ts';

export const SECRET_BYTES = 32;

export interface KdcState {
  readonly secret: Buffer;
  readonly port: number;
  readonly usernames: readonly string[];
  /** Whether cached tickets may have a lifetime or a clock offset other than the default, which a restart restores. */
  readonly hasChangedSettings: boolean;
}

/** Returns null if there is no file. Throws StartError if it is damaged. */
export function readKdcState(directory: string): KdcState | null {
  const path = join(directory, KDC_STATE_FILE);
  const bytes = readIfPresent(path);
  if (bytes === null) return null;
  const state = parsed(decodeText(bytes));
  if (state !== null) return state;
  throw new StartError(
    `${path} does not hold the secret, port and users of a KDC. Restore it, or delete it to create a new secret, ` +
      'after which clients need new tickets.',
  );
}

export function writeKdcState(directory: string, { secret, ...rest }: KdcState): void {
  const text = JSON.stringify({ secret: secret.toString('hex'), ...rest }, null, 2);
  replaceFileWithMode(join(directory, KDC_STATE_FILE), `${text}\n`, OWNER_ONLY);
}

function parsed(text: string): KdcState | null {
  try {
    const { secret, port, usernames, hasChangedSettings }: Record<string, unknown> = JSON.parse(text);
    if (typeof secret !== 'string' || secret.length !== 2 * SECRET_BYTES || /[^\da-f]/i.test(secret)) return null;
    if (typeof port !== 'number' || !Number.isInteger(port) || port < 1 || port >= 65_535) return null;
    if (!Array.isArray(usernames)) return null;
    return {
      secret: Buffer.from(secret, 'hex'),
      port,
      usernames: usernames.map(String),
      hasChangedSettings: hasChangedSettings === true,
    };
  } catch {
    // The parser's message is dropped, because it can quote the secret.
    return null;
  }
}
