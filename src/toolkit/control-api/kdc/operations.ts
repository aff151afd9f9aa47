import * as v from 'valibot';
import { integer } from '../../client/checked-input.ts';
import { flag, noInput, optional } from '../input-fields.ts';
import type { Implementations } from '../operation.ts';
import { changeKdc } from './cluster-kdc.ts';
import { KDC_DURATION_MAX_MS, TICKET_LIFETIME_MIN_MS } from './kdc-durations.ts';

const duration = (minMs: number, description: string) => optional(integer(minMs, KDC_DURATION_MAX_MS), description);

export const kdcOperations = {
  kdc: { input: noInput, run: ({ cluster }) => changeKdc(cluster, {}) },
  changeKdc: {
    input: () =>
      v.strictObject({
        running: optional(flag(), 'Starts or stops the KDC. A stopped KDC refuses connections.'),
        ticketLifetimeMs: duration(TICKET_LIFETIME_MIN_MS, 'The longest lifetime of a new ticket.'),
        renewLifetimeMs: duration(0, 'How long a new ticket can be renewed. With 0, tickets are not renewable.'),
        clockOffsetMs: duration(-KDC_DURATION_MAX_MS, "How far the KDC's clock is ahead of the machine's."),
      }),
    run: ({ cluster }, change) => changeKdc(cluster, change),
  },
} satisfies Implementations;
