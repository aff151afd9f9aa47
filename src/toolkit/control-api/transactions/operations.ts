import * as v from 'valibot';
import { abortTransaction } from '../../client/admin/transactions/abort.ts';
import { listTransactions } from '../../client/admin/transactions/list.ts';
import { integer } from '../../client/checked-input.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { name, noInput, optional } from '../input-fields.ts';
import type { Implementations } from '../operation.ts';

const INT32_MAX = 0x7fff_ffff;

export const transactionOperations = {
  listTransactions: { input: noInput, run: listTransactions },
  abortTransaction: {
    input: () =>
      v.strictObject({
        transactionalId: v.optional(name('Aborts the transaction of this ID, and fences its producer.')),
        topic: v.optional(
          name(
            'The topic of a hanging transaction. With transactionalId, the call fails unless its transaction is open at this position.',
          ),
        ),
        partition: optional(integer(0, INT32_MAX), 'The partition of that position.'),
        startOffset: optional(integer(0), 'The first offset of the transaction in that partition.'),
      }),
    run: abortTransaction,
  },
} satisfies Implementations<ClientSession>;
