import { verifyDelivery } from '../../client/delivery/verify-delivery.ts';
import type { Implementations } from '../operation.ts';
import { explainDelivery, untestedNotes } from './explain-delivery.ts';
import { deliveryOperations } from './operations.ts';

/** Inside a broker, this replaces the client's operation, because a violation can then be explained from the history. */
export const explainedDeliveryOperations = {
  verifyDelivery: {
    ...deliveryOperations.verifyDelivery,
    async run(session, check) {
      const report = await verifyDelivery(session, check, (paths) => explainDelivery(session, paths));
      return { ...report, notes: [...report.notes, ...(await untestedNotes(session))] };
    },
  },
} satisfies Implementations;
