import * as v from 'valibot';
import { flag, optional } from '../input-fields.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import { advice, readHabits } from './cluster-advice.ts';
import { findAbortedTopics, readKeys } from './log-evidence.ts';

export const adviceOperations = {
  advice: {
    input: () =>
      v.strictObject({
        shortcuts: optional(
          flag(),
          'Whether to also list the calls that fail on Apache Kafka, and succeeded only because of a shortcut.',
        ),
      }),
    run: (session, input) => advice(session, input),
  },
} satisfies Implementations;

export const adviceNodeOperations = (): NodeOperations => [readHabits, readKeys, findAbortedTopics];
