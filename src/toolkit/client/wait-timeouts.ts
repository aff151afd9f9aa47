/** The default and the limit of the `timeoutMs` that a caller gives to a wait. */
import * as v from 'valibot';
import { integer } from './checked-input.ts';
import type { ClientSession } from './client-session.ts';

/** The default is below the 5 seconds that Jest and Vitest allow a test, so that the test shows this wait's message. */
export const WAIT_DEFAULT_MS = 4000;
export const WAIT_MAX_MS = 600_000;
/** This covers a failover and the initial rebalance delay. */
const WAIT_WITHOUT_SHORTCUTS_MS = 20_000;

export function defaultWaitMs(session: ClientSession): number {
  return session.lacksShortcuts?.() ? WAIT_WITHOUT_SHORTCUTS_MS : WAIT_DEFAULT_MS;
}

export const timeoutField = (): v.GenericSchema<number | undefined> => v.optional(integer(0, WAIT_MAX_MS));
