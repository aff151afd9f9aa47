import * as v from 'valibot';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { OperationTable } from '../operation.ts';
import { advice, readHabits } from './cluster-advice.ts';
import { findAbortedTopics, readKeys } from './log-evidence.ts';

export const adviceOperations: OperationTable<'advice'> = {
  advice: { input: () => v.strictObject({}), run: (session) => advice(session) },
};

export const adviceNodeOperations = (): NodeOperations => [readHabits, readKeys, findAbortedTopics];
