/** The records of the benchmark `tools`, and their schema in each format. */
import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';

export interface Schema {
  readonly schemaType: string;
  readonly schema: string;
}

const RECORD_BYTES = 200;

const avroRecord = (name: string, types: Record<string, unknown>): object => ({
  type: 'record',
  name,
  namespace: 'shop',
  fields: Object.entries(types).map(([field, type]) => ({ name: field, type })),
});
const jsonObject = (properties: Record<string, object>): object => ({
  type: 'object',
  properties,
  required: Object.keys(properties),
});

export const SCHEMAS: Readonly<Record<string, Schema>> = {
  Avro: {
    schemaType: 'AVRO',
    schema: JSON.stringify(
      avroRecord('Order', {
        id: 'long',
        status: 'string',
        total: 'double',
        isGift: 'boolean',
        items: { type: 'array', items: avroRecord('Item', { sku: 'string', quantity: 'int' }) },
        note: 'string',
      }),
    ),
  },
  Protobuf: {
    schemaType: 'PROTOBUF',
    schema: `syntax = "proto3";
      package shop;
      message Order { int64 id = 1; string status = 2; double total = 3; bool isGift = 4; repeated Item items = 5; string note = 6; }
      message Item { string sku = 1; int32 quantity = 2; }`,
  },
  'JSON Schema': {
    schemaType: 'JSON',
    schema: JSON.stringify(
      jsonObject({
        id: { type: 'integer', minimum: 0 },
        status: { enum: ['open', 'paid'] },
        total: { type: 'number' },
        isGift: { type: 'boolean' },
        items: { type: 'array', items: jsonObject({ sku: { type: 'string' }, quantity: { type: 'integer' } }) },
        note: { type: 'string' },
      }),
    ),
  },
};

/** Writes the files `values`, `keyed` and `records`, each with one line for each record. */
export function writeInputs(folder: string, count: number): void {
  const forms: Record<string, (key: string, value: string) => string> = {
    values: (_key, value) => value,
    keyed: (key, value) => `${key}|${value}`,
    records: (key, value) => `{"key":"${key}","value":${value}}`,
  };
  for (const [name, lineOf] of Object.entries(forms)) {
    const file = openSync(join(folder, name), 'w');
    for (let first = 0; first < count; first += 10_000) {
      const ids = Array.from({ length: Math.min(10_000, count - first) }, (_, index) => first + index);
      writeSync(file, ids.map((id) => `${lineOf(`customer-${id % 50_000}`, orderOf(id))}\n`).join(''));
    }
    closeSync(file);
  }
}

function orderOf(id: number): string {
  const items = [{ sku: `sku-${id % 997}`, quantity: 1 + (id % 5) }];
  const order = {
    id,
    status: id % 4 === 0 ? 'open' : 'paid',
    total: (id % 10_000) / 100,
    isGift: false,
    items,
    note: '',
  };
  return JSON.stringify({ ...order, note: 'n'.repeat(RECORD_BYTES - JSON.stringify(order).length) });
}
