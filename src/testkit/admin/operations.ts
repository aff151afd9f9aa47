import type { OperationTable } from '../operation.ts';

export const adminOperations: OperationTable<never> = {};
