import type { NodeOperations } from '../link/cluster-links.ts';
import type { OperationTable } from '../operation.ts';

export const faultOperations: OperationTable<never> = {};

export const faultNodeOperations: NodeOperations = [];
