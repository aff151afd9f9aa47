import * as v from 'valibot';
import type { ClientSession } from '../../client/client-session.ts';
import { verifyDelivery } from '../../client/delivery/verify-delivery.ts';
import { expression, flag, name, optional } from '../input-fields.ts';
import type { Implementations } from '../operation.ts';

const TOPICS_MAX = 100;
export const IDS_MAX = 1_000_000;

const topics = () =>
  v.union(
    [v.string(), v.pipe(v.array(v.unknown()), v.maxLength(TOPICS_MAX), v.array(v.string()))],
    `must be the name of a topic, or a list of at most ${TOPICS_MAX} names`,
  );

const identity = () =>
  v.strictObject(
    {
      header: v.optional(name('The header that holds the ID.')),
      expression: optional(expression(), 'A CEL expression that gives the ID, such as value.orderId.'),
    },
    'must be an object with a header or an expression',
  );

export const deliveryOperations = {
  verifyDelivery: {
    input: () =>
      v.strictObject({
        from: v.pipe(topics(), v.description('The input topics.')),
        to: optional(topics(), 'The output topics. Give either this or ids.'),
        // The check validates the items, because it can do that in time slices.
        ids: optional(
          v.pipe(v.array(v.unknown(), 'must be a list'), v.maxLength(IDS_MAX, `must have at most ${IDS_MAX} items`)),
          'The IDs that arrived outside Kafka, as strings or numbers, with their repetitions.',
        ),
        guarantee: optional(v.picklist(['at-least-once', 'exactly-once']), 'Defaults to at-least-once.'),
        id: optional(identity(), 'Identifies the input records. By default, their key does.'),
        outputId: optional(identity(), 'Identifies the output records. Defaults to id.'),
        filter: optional(expression(), 'A CEL expression. Only the inputs that match it must have an output.'),
        ordered: optional(flag(), 'Whether a change of order within a key is a violation. Defaults to true with to.'),
      }),
    run: (session, input) => verifyDelivery(session, input),
  },
} satisfies Implementations<ClientSession>;
