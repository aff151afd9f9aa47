/** The parts that the input schemas of many operations share. */
import * as v from 'valibot';
import { EXPRESSION_LENGTH_MAX } from '../client/filter/expression.ts';

/** A protocol string holds at most this many bytes. */
const TEXT_BYTES_MAX = 0x7fff;
const SEARCH_LENGTH_MAX = 1000;

type Schema = v.GenericSchema;

export const optional = (schema: Schema, description: string): Schema =>
  v.optional(v.pipe(schema, v.description(description)));
export const flag = (): Schema => v.boolean('must be true or false');
export const text = (): v.GenericSchema<string> =>
  v.pipe(v.string('must be a string'), v.maxBytes(TEXT_BYTES_MAX, `must have at most ${TEXT_BYTES_MAX} bytes`));
export const name = (description: string): Schema =>
  v.pipe(text(), v.nonEmpty('must be a name'), v.description(description));

export const expression = (): Schema =>
  v.pipe(
    v.string('must be an expression in a string'),
    v.maxLength(EXPRESSION_LENGTH_MAX, `must have at most ${EXPRESSION_LENGTH_MAX} characters`),
  );
export const filterField = (): Schema =>
  optional(
    expression(),
    'A CEL expression that a record must match, such as value.total > 10 && headers.source == "test".',
  );

export const searchField = (): Schema =>
  optional(
    v.pipe(
      v.string('must be text'),
      v.maxLength(SEARCH_LENGTH_MAX, `must have at most ${SEARCH_LENGTH_MAX} characters`),
    ),
    'Plain text that a key, a value or a header must contain, in upper or lower case.',
  );
export const topicField = (): Schema =>
  v.pipe(v.string('must be the name of a topic'), v.description('The name of the topic.'));
