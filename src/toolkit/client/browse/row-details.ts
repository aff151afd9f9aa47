/** Computes what a row of the console cannot take from a truncated preview: the search's match and the chosen columns. */
import type { Steps } from '../../../base/steps.ts';
import type { BrowsedRecord, RecordFilter, SearchMatch } from '../../public/browse.ts';
import type { RecordData } from '../../public/records.ts';
import { Expression, Failure } from '../filter/expression.ts';
import { copyOf, TextSearch } from '../filter/text-search.ts';
import { Timestamp } from '../filter/times.ts';
import { typeOf } from '../filter/values.ts';
import { VariableLoader } from '../filter/variable-loader.ts';
import type { TopicLog } from './topic-log.ts';

type Details = { -readonly [Name in 'match' | 'columns']?: NonNullable<BrowsedRecord[Name]> };

const CELL_LENGTH_MAX = 200;
const HEADER_NAME_LENGTH_MAX = 60;
const FIELD_PATH = /^(?:key|value)(?:\.\w+|\[\d+\]|\["[^"]*"\])*$/;

export class RowDetails {
  readonly #search: TextSearch | null;
  readonly #columns: readonly Expression[];
  /** Only a column that names a field shows formatted times, because any other may compute with their numbers. */
  readonly #isField: readonly boolean[];
  readonly #loader: VariableLoader;

  /** Throws a TestkitError if a column is not valid. */
  constructor({ decoder, session }: TopicLog, { search = '', columns = [] }: Pick<RecordFilter, 'search' | 'columns'>) {
    this.#search = search === '' ? null : new TextSearch(search);
    this.#columns = columns.map((column) => new Expression(column, 'column'));
    this.#isField = columns.map((column) => FIELD_PATH.test(column));
    this.#loader = new VariableLoader(this.#columns, decoder, session.clock);
  }

  *of(record: RecordData, formatTimes: boolean): Steps<Details> {
    const match = this.#search === null ? null : yield* matchIn(record, this.#search);
    const details: Details = match === null ? {} : { match };
    if (this.#columns.length === 0) return details;
    const variables = yield* this.#loader.load(record);
    const shown = formatTimes ? yield* this.#loader.load(record, true) : variables;
    const columns: (string | null)[] = [];
    for (const [index, column] of this.#columns.entries()) {
      const result = column.evaluate(this.#isField[index] ? shown : variables);
      columns.push(result instanceof Failure ? null : startOf(textOf(result) ?? jsonOf(result), CELL_LENGTH_MAX));
      yield;
    }
    return { ...details, columns };
  }
}

function* matchIn(record: RecordData, search: TextSearch): Steps<SearchMatch | null> {
  const inValue = (yield* search.excerpt(record.decodedValueJson)) ?? (yield* search.excerpt(record.value));
  if (inValue !== null) return { field: 'value', ...inValue };
  const inKey = (yield* search.excerpt(record.decodedKeyJson)) ?? (yield* search.excerpt(record.key));
  if (inKey !== null) return { field: 'key', ...inKey };
  for (const [name, item] of record.rawHeaders) {
    const inItem = yield* search.excerpt(item);
    if (inItem !== null)
      return { field: 'header', ...inItem, before: `${startOf(name, HEADER_NAME_LENGTH_MAX)}: ${inItem.before}` };
    const inName = yield* search.excerpt(name);
    if (inName !== null) {
      const text = startOf(item?.toString('utf8', 0, 4 * CELL_LENGTH_MAX) ?? 'null', CELL_LENGTH_MAX);
      return { field: 'header', ...inName, after: `${inName.after}: ${text}` };
    }
    yield;
  }
  return null;
}

function startOf(text: string, lengthMax: number): string {
  return `${copyOf(text, 0, lengthMax)}${text.length > lengthMax ? '…' : ''}`;
}

/** Returns null unless JSON has the value as a string. */
function textOf(value: unknown): string | null {
  if (typeof value === 'string') return value;
  if (value instanceof Timestamp) return value.date.toJSON();
  return ArrayBuffer.isView(value)
    ? Buffer.from((value as Uint8Array).subarray(0, CELL_LENGTH_MAX)).toString('hex')
    : null;
}

/** The result is complete only up to the length of a cell. */
function jsonOf(value: unknown): string {
  const text = textOf(value);
  if (text !== null) return JSON.stringify(text.slice(0, CELL_LENGTH_MAX));
  const isList = Array.isArray(value);
  if (!isList && typeOf(value) !== 'map') return String(value);
  let items = '';
  for (const [name, item] of isList || value instanceof Map ? value.entries() : Object.entries(value as object)) {
    items += `${items === '' ? '' : ','}${isList ? '' : `${jsonOf(String(name))}:`}${jsonOf(item)}`;
    if (items.length > CELL_LENGTH_MAX) break;
  }
  return isList ? `[${items}]` : `{${items}}`;
}
