// Mutated Protobuf schemas, descriptors and records. OTTLA_FUZZ_SEED and OTTLA_FUZZ_COUNT make other and longer runs.
import { expect, test } from 'vitest';
import { type ParsedSchema, SchemaError, ValueError } from '../../src/toolkit/schema-formats/parsed-schema.ts';
import { encoded, LEGACY, LEGACY_JSON, mutatedProto, ORDER, ORDER_JSON, proto } from '../support/protobuf.ts';
import { SeededRandom } from './seeded-random.ts';

const seed = Number(process.env['OTTLA_FUZZ_SEED'] ?? 1);
const count = Number(process.env['OTTLA_FUZZ_COUNT'] ?? 250);
const SAMPLES = [
  { text: ORDER, json: ORDER_JSON },
  { text: LEGACY, json: LEGACY_JSON },
].map((sample) => ({ ...sample, schema: proto(sample.text) }));

/** Returns null if the input is refused with the expected class of error. Any other error fails the test. */
function unlessRefused<Result>(expected: new (...args: never[]) => Error, action: () => Result): Result | null {
  try {
    return action();
  } catch (error) {
    if (error instanceof expected) return null;
    throw error;
  }
}

function mutatedBytes(bytes: Buffer, random: SeededRandom): Buffer {
  const at = random.nextInt(bytes.length);
  const inserted = random.oneIn(2)
    ? Buffer.from([bytes[at]! ^ (1 << random.nextInt(8))])
    : random.bytes(random.nextInt(3));
  return Buffer.concat([bytes.subarray(0, at), inserted, bytes.subarray(random.oneIn(10) ? bytes.length : at + 1)]);
}

function checkRoundTrips(schema: ParsedSchema, original: ParsedSchema): void {
  const [canonical, normalized] = [schema.text('canonical'), schema.text('normalized')];
  const reparsed = proto(canonical);
  expect(reparsed.text('canonical')).toBe(canonical);
  expect(proto(normalized).text('normalized')).toBe(normalized);
  // A file that protoc refuses has no valid descriptor.
  for (const same of schema.warning === undefined ? [reparsed, proto(schema.text('serialized'))] : [reparsed]) {
    expect(
      [...same.incompatibilities(schema, 'backward'), ...same.incompatibilities(schema, 'forward')],
      canonical,
    ).toEqual([]);
  }
  const rulesOf = (...[newer, older, direction]: [ParsedSchema, ParsedSchema, 'backward' | 'forward']) =>
    newer.incompatibilities(older, direction).map(({ rule }) => rule);
  expect(rulesOf(schema, original, 'backward')).toEqual(rulesOf(original, schema, 'forward'));
}

test.each(['text', 'descriptor'])('a mutated %s is refused, or survives printing and parsing', (form) => {
  const random = new SeededRandom(seed);
  let acceptedCount = 0;
  for (let round = 0; round < count; round++) {
    const { text, schema: original } = random.pick(SAMPLES);
    const descriptor = Buffer.from(original.text('serialized'), 'base64');
    const mutated = form === 'text' ? mutatedProto(text, random) : mutatedBytes(descriptor, random).toString('base64');
    const schema = unlessRefused(SchemaError, () => proto(mutated));
    if (schema === null) continue;
    acceptedCount++;
    checkRoundTrips(schema, original);
  }
  expect(acceptedCount).toBeGreaterThan(count / 20);
});

test('a mutated record is refused, or its JSON encodes to an equal record', () => {
  const random = new SeededRandom(seed);
  const records = SAMPLES.map(({ schema, json }) => ({ schema, bytes: encoded(schema, json) }));
  let acceptedCount = 0;
  for (let round = 0; round < count * 5; round++) {
    const { schema, bytes } = random.pick(records);
    const decoded = unlessRefused(ValueError, () => schema.decode(mutatedBytes(bytes, random)));
    if (decoded === null) continue;
    acceptedCount++;
    expect(schema.decode(encoded(schema, decoded.json, decoded.message))).toEqual(decoded);
  }
  expect(acceptedCount).toBeGreaterThan(count / 2);
});

test('a value of another type is refused, or encodes to a record that decodes', () => {
  const random = new SeededRandom(seed);
  const values = [
    'null',
    'true',
    '-1',
    '1.5',
    '1e400',
    '""',
    '"1"',
    '"NaN"',
    '"PAID"',
    '[]',
    '[null]',
    '{}',
    '{"@type":""}',
    '{"seconds":-1}',
  ];
  for (let round = 0; round < count * 2; round++) {
    const { schema, json } = random.pick(SAMPLES);
    const { index, 0: old } = random.pick([...json.matchAll(/(?<=":)("[^"]*"|[\w.+-]+|\[[^[\]]*\]|\{[^{}]*\})/g)]);
    const mutated = json.slice(0, index) + random.pick(values) + json.slice(index + old.length);
    const bytes = unlessRefused(ValueError, () => encoded(schema, mutated));
    if (bytes !== null) expect(() => schema.decode(bytes), mutated).not.toThrow();
  }
});
