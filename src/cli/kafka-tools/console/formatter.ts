/** The output of Kafka's DefaultMessageFormatter. */
import { printable } from '../../../base/printable.ts';
import type { BatchRecord } from '../../../toolkit/client/records/fetched-batches.ts';
import type { Part } from '../../client/consume/block-printer.ts';
import { deserializerOf } from './deserializers.ts';
import { isOn, type Properties } from './properties.ts';

/** The fields are printed in this order. */
const FIELDS = ['timestamp', 'partition', 'offset', 'delivery', 'epoch', 'headers', 'key', 'value'] as const;

export const FORMATTER_PROPERTIES = [
  ...FIELDS.map((field) => `print.${field}`),
  ...['key', 'line', 'headers'].map((name) => `${name}.separator`),
  ...['key', 'value', 'headers'].map((name) => `${name}.deserializer`),
  'null.literal',
];

export type Formatter = (record: BatchRecord) => Part[];

export function defaultFormatter(properties: Properties, { isTerminal }: { readonly isTerminal: boolean }): Formatter {
  const nullLiteral = Buffer.from(properties.get('null.literal') ?? 'null');
  const [key, value, header] = (['key', 'value', 'headers'] as const).map((field) => {
    const deserialize = deserializerOf(properties, field) ?? ((data: Buffer) => data);
    // Kafka passes the null literal through the deserializer too.
    return (data: Buffer | null): Part => deserialize(data ?? nullLiteral);
  });
  const headerSeparator = properties.get('headers.separator') ?? ',';
  const parts: Record<(typeof FIELDS)[number], (record: BatchRecord) => Part[]> = {
    timestamp: (record) => [`${record.timestampType}:${record.exactTimestamp ?? record.timestamp}`],
    partition: ({ partition }) => [`Partition:${partition}`],
    offset: ({ offset }) => [`Offset:${offset}`],
    delivery: () => ['Delivery:NOT_PRESENT'],
    // Kafka's console consumer prints this even for a record that has a leader epoch.
    epoch: () => ['Epoch:NOT_PRESENT'],
    headers: ({ rawHeaders }) =>
      rawHeaders.length === 0
        ? ['NO_HEADERS']
        : rawHeaders.flatMap(([name, data]) => [headerSeparator, `${name}:`, header!(data)]).slice(1),
    key: (record) => [key!(record.key)],
    value: (record) => [value!(record.value)],
  };
  const fields = FIELDS.filter((field) => isOn(properties, `print.${field}`, field === 'value'));
  const fieldEnd = Buffer.from(properties.get('key.separator') ?? '\t');
  const lineEnd = Buffer.from(properties.get('line.separator') ?? '\n');
  const shown = (part: Part): Part => (isTerminal ? part.toString().replace(/[^\t\n]+/g, printable) : part);
  const writers = fields.map((field, index) => ({
    partsOf: parts[field],
    end: index === fields.length - 1 ? lineEnd : fieldEnd,
  }));
  return (record) => {
    const line: Part[] = [];
    for (const { partsOf, end } of writers) {
      for (const part of partsOf(record)) line.push(shown(part));
      line.push(end);
    }
    return line;
  };
}
