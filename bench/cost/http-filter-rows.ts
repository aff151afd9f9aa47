/** The rows of the cost table for filters, columns and copies. */
import { EXPRESSION_LENGTH_MAX } from '../../src/toolkit/client/filter/expression.ts';
import { items, send, succeed, worstOf } from './http-calls.ts';
import type { BrokerSetup, CostBroker, CostRow, Outcome } from './row.ts';

const broker: BrokerSetup = { args: ['--topic', 'orders', '--override', 'message.max.bytes=40000000'] };

/** Gives the expression to every operation that evaluates one. */
async function evaluate(target: CostBroker, topic: string, filter: string): Promise<Outcome> {
  const fields = { topic };
  return worstOf([
    await send(target, 'records', { fields, query: `filter=${encodeURIComponent(filter)}` }),
    await send(target, 'wait', { body: { topic, filter, timeoutMs: 0 } }).then(unlessTimedOut),
    await send(target, 'browseRecords', { fields, body: { filter, order: 'oldest' } }),
    await send(target, 'browseRecords', { fields, body: { columns: new Array(10).fill(filter) } }),
    await send(target, 'copyRecords', { fields, body: { to: 'copies', filter } }),
  ]);
}

/** A timeout may quote the limit that a record exceeded, but the call was served. */
function unlessTimedOut(outcome: Outcome): Outcome {
  return outcome.kind === 'refused' && outcome.message.includes('OTTLA_TIMEOUT') ? { kind: 'served' } : outcome;
}

function recordRow(shape: string, filter: string, usual: number, values: (size: number) => readonly string[]): CostRow {
  const topicOf = (size: number): string => `${shape.replaceAll(' ', '-')}-${size}`;
  return {
    entry: 'copyRecords',
    shape: `a filter with ${shape}`,
    broker,
    usual,
    quick: [],
    async prepare({ broker }, size) {
      await succeed(broker, 'produce', {
        fields: { topic: topicOf(size) },
        body: values(size).map((value) => ({ value })),
      });
    },
    run: ({ broker }, size) => evaluate(broker, topicOf(size), filter),
  };
}

/** A read whose filter can judge none of its records is refused. */
const costlyRow = (...row: Parameters<typeof recordRow>): CostRow => ({
  ...recordRow(...row),
  limit: /cost limit of one record/,
});

function expressionRow(shape: string, unit: string): CostRow {
  return {
    entry: 'browseRecords',
    shape: `a filter of ${shape}`,
    broker,
    usual: EXPRESSION_LENGTH_MAX / 10 - 1,
    pastLimit: EXPRESSION_LENGTH_MAX + unit.length,
    limit: /at most \d+|limit of/,
    run: ({ broker }, size) => evaluate(broker, 'orders', `${unit.repeat(size / unit.length)}true`),
  };
}

const list = (size: number): string[] => [`[${items(size, String)}]`];
const text = (size: number): string[] => ['a'.repeat(size)];
/** Each bit of the index chooses a list or an object, so every value has another type. */
const nested = (index: number): string =>
  [...index.toString(2).padStart(24, '0')].reduceRight(
    (inner, bit) => (bit === '1' ? `[${inner}]` : `{"a":${inner}}`),
    '1',
  );

export const filterRows: readonly CostRow[] = [
  expressionRow('many conditions', 'key.contains("a")||'),
  expressionRow('many patterns', 'key.matches("(?i)[a-zà-ÿ]{1000}")||'),
  expressionRow('many parentheses', '('),
  costlyRow('nested loops', 'value.all(a, value.all(b, value.all(c, a + b >= -c)))', 10_000, list),
  costlyRow('failing loops', 'value.exists(a, value.exists(b, b.x || b.y))', 10_000, list),
  costlyRow('a doubling list', `[value]${'.map(x, x + x)'.repeat(25)} == []`, 10_000, list),
  costlyRow('a wide pattern', 'value.matches("(.?){100}[bc]")', 500, text),
  costlyRow('a split text', 'value.split("").size() == 0', 1_000_000, text),
  recordRow('a wide value', 'value[0] == 1', 500_000, (size) => [`[${'{},'.repeat(size)}{}]`]),
  costlyRow('a wide object', 'value == value', 19_000, (size) => [`{${items(size, (index) => `"k${index}":1`)}}`]),
  recordRow('values of distinct types', 'value == 1', 500, (size) =>
    Array.from({ length: size }, (_, index) => nested(index)),
  ),
];
