import type { NodeOperations } from '../link/cluster-links.ts';
import type { OperationTable } from '../operation.ts';
import { clearFaults } from './cluster-faults.ts';

export const faultOperations: OperationTable<never> = {};

export const faultNodeOperations: NodeOperations = [clearFaults];
