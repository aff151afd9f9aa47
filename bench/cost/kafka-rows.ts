/** The rows of the cost table for the Kafka protocol. A row's entry is the name of its API. */
import { generatedRows } from './kafka/generated-rows.ts';
import { limitRows } from './kafka/limit-rows.ts';
import { messageSetRows } from './kafka/message-set-rows.ts';
import { patternRows } from './kafka/pattern-rows.ts';
import type { CostRow } from './row.ts';

export const kafkaRows: readonly CostRow[] = [...limitRows, ...patternRows, ...generatedRows(), ...messageSetRows];
