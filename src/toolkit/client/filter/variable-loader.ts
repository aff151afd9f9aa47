/** Prepares records for some expressions. It decodes and measures only the parts that they use. */
import type { Clock } from '../../../base/clock.ts';
import type { Steps } from '../../../base/steps.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { RecordData } from '../../public/records.ts';
import type { DecodedFields } from '../../public/schemas.ts';
import type { RecordDecoder } from '../schemas/record-decoder.ts';
import type { RecordField } from '../schemas/schema-ids.ts';
import type { Expression } from './expression.ts';
import { RecordVariables } from './record-variables.ts';

export class VariableLoader {
  readonly #decoder: RecordDecoder;
  readonly #nowMs: () => number;
  readonly #fields: readonly RecordField[];

  constructor(expressions: readonly Expression[], decoder: RecordDecoder, clock: Pick<Clock, 'nowMs'>) {
    this.#decoder = decoder;
    this.#nowMs = () => clock.nowMs();
    this.#fields = (['key', 'value'] as const).filter((field) =>
      expressions.some((expression) => expression.uses(field) || expression.uses(`${field}Text`)),
    );
  }

  /** The steps need a budget from the decoder's `withLookups`. */
  *load(record: RecordData, formatTimes = false): Steps<RecordVariables> {
    const decoded = this.#fields.length === 0 ? {} : yield* this.#decode(record, formatTimes);
    const variables = new RecordVariables(record, decoded, this.#nowMs);
    if (variables.isLarge) for (const field of this.#fields) yield* variables.checkLimits(field);
    return variables;
  }

  #decode({ topic, key, value, rawHeaders }: RecordData, formatTimes: boolean): Steps<DecodedFields> {
    return this.#decoder.steps(
      {
        topic,
        // The key of an internal record gives the type of its value.
        key: this.#fields.includes('key') || isInternalTopic(topic) ? key : null,
        value: this.#fields.includes('value') ? value : null,
        rawHeaders,
      },
      formatTimes,
    );
  }
}
