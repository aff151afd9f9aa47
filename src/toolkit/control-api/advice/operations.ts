import { noInput } from '../input-fields.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import { advice, readHabits } from './cluster-advice.ts';
import { findAbortedTopics, readKeys } from './log-evidence.ts';

export const adviceOperations = {
  advice: { input: noInput, run: (session) => advice(session) },
} satisfies Implementations;

export const adviceNodeOperations = (): NodeOperations => [readHabits, readKeys, findAbortedTopics];
