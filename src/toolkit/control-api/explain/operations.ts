import * as v from 'valibot';
import { flag, name, optional } from '../input-fields.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import { readAutoCreated } from './auto-created.ts';
import { openConnections } from './event-causes.ts';
import { readCondition, readNotes } from './evidence.ts';
import { explain } from './explain.ts';
import { readDelayNotes } from './initial-delays.ts';
import { readRaceNotes } from './injected-errors.ts';
import { readArrivals } from './standstills.ts';
import { readWithheld } from './withheld-records.ts';

export const explainOperations = {
  explain: {
    input: () =>
      v.strictObject({
        group: optional(name('The group ID.'), 'Defaults to every group that the caller may describe.'),
        relevant: optional(
          flag(),
          'Whether to select the findings for the report of a failed test. This leaves out the groups that show nothing unusual, and the notes of those that were inactive since the latest mark or reset. The text also shortens the notes.',
        ),
      }),
    run: (session, input) => explain(session, input),
  },
} satisfies Implementations;

export const explainNodeOperations = (): NodeOperations => [
  readNotes,
  readCondition,
  readArrivals,
  openConnections,
  readWithheld,
  readRaceNotes,
  readDelayNotes,
  readAutoCreated,
];
