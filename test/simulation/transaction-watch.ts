/** Follows the committed records of `__transaction_state`, so it needs no request that could help a coordinator along. */
import { type TransactionState, transactionStates } from '../../src/coordinator/transaction/transaction-metadata.ts';
import { decodeCoordinatorKey, decodeCoordinatorValue } from '../../src/wire/record-framing.ts';
import { transactionLogKey, transactionLogValue } from '../../src/wire/schema/transaction-log-record.ts';

export class TransactionWatch {
  readonly #states = new Map<string, TransactionState>();

  read(key: Buffer, value: Buffer | null): void {
    const { transactionalId } = decodeCoordinatorKey(transactionLogKey, key);
    if (value === null) {
      this.#states.delete(transactionalId);
      return;
    }
    const { transactionStatus } = decodeCoordinatorValue(transactionLogValue, value).value;
    this.#states.set(transactionalId, transactionStates[transactionStatus]!);
  }

  idsIn(...states: TransactionState[]): string[] {
    return [...this.#states].filter(([, state]) => states.includes(state)).map(([transactionalId]) => transactionalId);
  }
}
