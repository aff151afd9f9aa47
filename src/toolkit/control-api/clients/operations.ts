import * as v from 'valibot';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { OperationTable } from '../operation.ts';
import { listClients, readClients } from './connected-clients.ts';

export const clientOperations: OperationTable<'listClients'> = {
  listClients: { input: () => v.strictObject({}), run: listClients },
};

export const clientNodeOperations: NodeOperations = [readClients];
