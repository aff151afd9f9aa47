// Damaged Avro schemas, payloads and values must be refused with the expected errors, and whatever is accepted must be stable.
import { expect, test } from 'vitest';
import { parseExactJson } from '../../src/toolkit/json/exact-json.ts';
import { SchemaError, ValueError } from '../../src/toolkit/schema-formats/parsed-schema.ts';
import { avroText, encoded } from '../support/avro.ts';
import { AvroGenerator, type Tree, textOf } from '../support/avro-generator.ts';
import { SeededRandom } from './seeded-random.ts';

const seed = Number(process.env['OTTLA_FUZZ_SEED'] ?? 1);
const count = Number(process.env['OTTLA_FUZZ_COUNT'] ?? 1500);

function unlessRefused<Result>(refusal: typeof SchemaError | typeof ValueError, action: () => Result): Result | null {
  try {
    return action();
  } catch (error) {
    if (error instanceof refusal) return null;
    throw error;
  }
}

test('a damaged Avro schema is refused, or has text that parses again', { timeout: 6_000_000 }, () => {
  const random = new SeededRandom(seed);
  const generator = new AvroGenerator(random);
  let accepted = 0;
  for (let i = 0; i < count; i++) {
    let text = textOf(generator.damaged(generator.schema()));
    if (random.oneIn(4)) {
      const at = random.nextInt(text.length);
      text =
        text.slice(0, at) + random.pick(['', '/*', '//', '"', '\\', '.', '/**/']) + text.slice(at + random.nextInt(2));
    }
    const schema = unlessRefused(SchemaError, () => avroText(text, [], random.oneIn(3)));
    if (schema === null) continue;
    accepted++;
    const again = avroText(schema.text('canonical'), [], true);
    expect(again.text('canonical'), text).toBe(schema.text('canonical'));
    // Normalizing only reorders the text, and reprints the default of a float or a double.
    const length = (each) => each.text('canonical').replace(/"default":-?\d[\d.E+-]*/gi, '').length;
    expect(length(avroText(schema.text('normalized'), [], true)), text).toBe(length(schema));
    const rules = again.incompatibilities(schema, 'backward').map(({ rule }) => rule);
    expect(
      rules.filter((rule) => rule !== 'AMBIGUOUS_FIELD_ALIAS'),
      text,
    ).toEqual([]);
  }
  expect(accepted).toBeGreaterThan(count / 5);
});

test('arbitrary bytes and values are refused, or survive a round trip through Avro', { timeout: 6_000_000 }, () => {
  const random = new SeededRandom(seed);
  const generator = new AvroGenerator(random);
  let [decoded, reencoded] = [0, 0];
  for (let i = 0; i < count / 2; i++) {
    const text = textOf(generator.schema());
    const schema = unlessRefused(SchemaError, () => avroText(text));
    if (schema === null) continue;
    // Small even bytes are plausible lengths, counts and indexes. The error for leftover bytes tells where the value ends.
    let bytes = Buffer.from(
      Array.from({ length: 80 }, () => (random.oneIn(30) ? random.nextInt(256) : random.pick([0, 0, 2, 2, 4]))),
    );
    try {
      schema.decode(bytes);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      bytes = bytes.subarray(0, bytes.length - Number(/followed by (\d+)/.exec(error.message)?.[1] ?? 0));
    }
    const json = unlessRefused(ValueError, () => schema.decode(bytes).json);
    if (json === null) continue;
    decoded++;
    // Repeated keys of a map disappear, and several blocks become one, so the bytes are stable from the second pass.
    const stable = encoded(schema, json);
    expect(encoded(schema, schema.decode(stable).json), `${text} ${json}`).toEqual(stable);
    const damaged = textOf(generator.damaged(JSON.parse(json) as Tree) ?? null);
    const payload = unlessRefused(ValueError, () => schema.encode(parseExactJson(damaged, { depthMax: 1000 })).payload);
    if (payload === null) continue;
    reencoded++;
    expect(encoded(schema, schema.decode(payload).json), `${text} ${damaged}`).toEqual(payload);
  }
  expect(decoded).toBeGreaterThan(count / 8);
  expect(reencoded).toBeGreaterThan(count / 200);
});
