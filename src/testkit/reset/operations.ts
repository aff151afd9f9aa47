import type { NodeOperations } from '../link/cluster-links.ts';
import type { OperationTable } from '../operation.ts';

export const resetOperations: OperationTable<never> = {};

export const resetNodeOperations: NodeOperations = [];
