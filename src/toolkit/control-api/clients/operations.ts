import { noInput } from '../input-fields.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import { listClients, readClients } from './connected-clients.ts';

export const connectedClientOperations = {
  listClients: { input: noInput, run: listClients },
} satisfies Implementations;

export const connectedClientNodeOperations: NodeOperations = [readClients];
