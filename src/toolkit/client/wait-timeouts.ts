/** The default and the limit of the `timeoutMs` that a caller gives to a wait. */
import * as v from 'valibot';
import { integer } from './checked-input.ts';

/** The default is below the 5 seconds that Jest and Vitest allow a test, so that the test shows this wait's message. */
export const WAIT_DEFAULT_MS = 4000;
export const WAIT_MAX_MS = 600_000;

export const timeoutField = (): v.GenericSchema<number | undefined> => v.optional(integer(0, WAIT_MAX_MS));
