/** The rows of the cost table for the Kafka protocol. A row's entry is the name of its API. */
import type { CostRow } from './row.ts';

export const kafkaRows: readonly CostRow[] = [];
