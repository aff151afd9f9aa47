import type { NodeOperations } from '../link/cluster-links.ts';
import type { OperationTable } from '../operation.ts';

export const eventOperations: OperationTable<never> = {};

export const eventNodeOperations: NodeOperations = [];
