import * as v from 'valibot';
import { integer } from '../../client/checked-input.ts';
import { flag, noInput, optional } from '../input-fields.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import { mark, markNode, readSinceMark } from './marks.ts';
import { report } from './report.ts';

export const reportOperations = {
  mark: { input: noInput, run: (session) => mark(session) },
  report: {
    input: () =>
      v.strictObject({
        after: optional(
          v.string(),
          "The cursor of a mark. Defaults to the last reset, or else the broker's start. Any other cursor only selects the events.",
        ),
        since: optional(integer(0), 'Lists only the events at or after this time, in milliseconds since the epoch.'),
        factsOnly: optional(
          flag(),
          'Whether to return only the topics and groups since the latest mark or reset, as a timed-out wait shows them.',
        ),
      }),
    run: (session, input) => report(session, input),
  },
} satisfies Implementations;

export const reportNodeOperations: NodeOperations = [markNode, readSinceMark];
