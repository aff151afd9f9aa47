/** The parts that the validators of many operations share. */
import * as v from 'valibot';
import { EXPRESSION_LENGTH_MAX } from '../client/filter/expression.ts';

/** A protocol string holds at most this many bytes. */
const TEXT_BYTES_MAX = 0x7fff;
const SEARCH_LENGTH_MAX = 1000;

export const noInput = () => v.strictObject({});
export const described = <Value>(
  validator: v.GenericSchema<unknown, Value>,
  description: string,
): v.GenericSchema<unknown, Value> => v.pipe(validator, v.description(description));
export const optional = <Value>(validator: v.GenericSchema<unknown, Value>, description: string) =>
  v.optional(described(validator, description));
export const flag = () => v.boolean('must be true or false');
export const text = (): v.GenericSchema<string> =>
  v.pipe(v.string('must be a string'), v.maxBytes(TEXT_BYTES_MAX, `must have at most ${TEXT_BYTES_MAX} bytes`));
export const name = (description: string) => v.pipe(text(), v.nonEmpty('must be a name'), v.description(description));

export const expression = () =>
  v.pipe(
    v.string('must be an expression in a string'),
    v.maxLength(EXPRESSION_LENGTH_MAX, `must have at most ${EXPRESSION_LENGTH_MAX} characters`),
  );
export const filterField = () =>
  optional(
    expression(),
    'A CEL expression that a record must match, such as value.total > 10 && headers.source == "test".',
  );

export const searchField = () =>
  optional(
    v.pipe(
      v.string('must be text'),
      v.maxLength(SEARCH_LENGTH_MAX, `must have at most ${SEARCH_LENGTH_MAX} characters`),
    ),
    'Plain text that a key, a value or a header must contain, in upper or lower case.',
  );
export const topicField = () =>
  v.pipe(v.string('must be the name of a topic'), v.description('The name of the topic.'));
