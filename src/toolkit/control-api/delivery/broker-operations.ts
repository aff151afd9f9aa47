import { verifyDelivery } from '../../client/delivery/verify-delivery.ts';
import type { Implementations } from '../operation.ts';
import { explainDelivery } from './explain-delivery.ts';
import { deliveryOperations } from './operations.ts';

/** Inside a broker, this replaces the client's operation, because a violation can then be explained from the history. */
export const explainedDeliveryOperations = {
  verifyDelivery: {
    ...deliveryOperations.verifyDelivery,
    run: (session, check) => verifyDelivery(session, check, (paths) => explainDelivery(session, paths)),
  },
} satisfies Implementations;
