import type { NodeOperations } from '../link/cluster-links.ts';
import type { OperationTable } from '../operation.ts';

export const timeOperations: OperationTable<never> = {};

export const timeNodeOperations: NodeOperations = [];
