import type { OperationTable } from '../operation.ts';

export const recordOperations: OperationTable<never> = {};
