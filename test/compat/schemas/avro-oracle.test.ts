// Compares our Avro with Avro's Java library over generated schemas. OTTLA_FUZZ_SEED chooses other schemas.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { type ParsedSchema, SchemaError, ValueError } from '../../../src/toolkit/schema-formats/parsed-schema.ts';
import { SeededRandom } from '../../fuzz/seeded-random.ts';
import { avroText, encoded } from '../../support/avro.ts';
import { AvroGenerator, textOf } from '../../support/avro-generator.ts';
import { runOrThrow } from '../../support/processes.ts';
import {
  cached,
  downloadJars,
  firstMissing,
  JAVA_LINT,
  JAVA_REQUIREMENTS,
  suiteTitle,
} from '../../support/toolchain.ts';

/** AvroOracle.java compares with a `writer`, makes a value from a `seed`, converts a `text`, or else prints the schema. */
interface Request {
  readonly schema: string;
  readonly references?: readonly string[];
  readonly writer?: string;
  readonly seed?: number;
  readonly text?: string;
}
type Response = Partial<Record<'error' | 'canonical' | 'resolved' | 'verdict' | 'hex' | 'json', string>>;

const COUNT = 3000;
const COMMENTED = [
  '/* a */ "int"',
  '// a\n["int" /* b */]',
  '"int" // a',
  '["int"] /* a */',
  '# a\n"int"',
  '["int",]',
  '',
];

const what = await firstMissing(JAVA_REQUIREMENTS);
const title = suiteTitle(
  "Avro's Java library",
  what === null ? { kind: 'ready', tools: null } : { kind: 'missing', what },
);

async function askJava(requests: readonly Request[]): Promise<Map<Request, Response>> {
  const folder = join(import.meta.dirname, 'avro');
  const source = join(folder, 'AvroOracle.java');
  const jars = await downloadJars('avro-jars', 'pom.xml', folder);
  const classes = await cached('avro-oracle', [jars, readFileSync(source, 'utf8')], async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', jars, source], { timeoutMs: 300_000 });
  });
  const args = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-cp', `${classes}:${jars}`, 'AvroOracle'];
  const responses: Response[] = JSON.parse(
    await runOrThrow('java', args, { input: JSON.stringify(requests), timeoutMs: 400_000 }),
  );
  return new Map(requests.map((request, index) => [request, responses[index]!]));
}

/** Each reference may use the ones before it. */
function parsedOrError({ schema, references = [] }: Request): ParsedSchema | SchemaError {
  try {
    const earlier = references.reduce<ParsedSchema[]>((before, text) => [avroText(text, before)], []);
    return avroText(schema, earlier);
  } catch (error) {
    if (error instanceof SchemaError) return error;
    throw error;
  }
}

function parsed(request: Request): ParsedSchema | null {
  const result = parsedOrError(request);
  return result instanceof SchemaError ? null : result;
}

/** This rule is the registry's, and not the library's. */
function fitsNoValue(request: Request): boolean {
  const result = parsedOrError(request);
  return result instanceof SchemaError && result.message.startsWith('No value fits');
}

function logicalRequest(random: SeededRandom): Request {
  const digits = (count: number): string => Array.from({ length: count }, () => random.nextInt(10)).join('');
  const two = (bound: number): string => String(random.nextInt(bound)).padStart(2, '0');
  const date = `${1900 + random.nextInt(300)}-${two(13)}-${two(32)}`;
  const time = `${two(25)}:${two(60)}${random.pick(['', `:${two(61)}`, `:${two(60)}.${digits(1 + random.nextInt(9))}`])}`;
  const offset = random.pick(['Z', `+${two(14)}:30`, `-${two(14)}:00`]);
  const decimal = { logicalType: 'decimal', precision: 20, scale: random.nextInt(6) };
  const number = `${random.pick(['', '-'])}${digits(1 + random.nextInt(20))}.${digits(random.nextInt(5))}${random.pick(['', '0', 'e2', 'E-1'])}`;
  const unit = random.pick(['millis', 'micros']);
  const uuid = random
    .bytes(16)
    .toString('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  const [items, text] = random.pick<[object, string]>([
    [{ type: 'int', logicalType: 'date' }, date],
    [{ type: unit === 'millis' ? 'int' : 'long', logicalType: `time-${unit}` }, time],
    [{ type: 'long', logicalType: `timestamp-${unit}` }, `${date}T${time}${offset}`],
    [{ type: 'long', logicalType: `local-timestamp-${unit}` }, `${date}T${time}`],
    [{ type: 'bytes', ...decimal }, number],
    [{ type: 'fixed', name: 'F', size: 9, ...decimal }, number],
    [{ type: 'fixed', name: 'F', size: 16, logicalType: 'uuid' }, uuid],
  ]);
  return { schema: JSON.stringify({ type: 'array', items }), text };
}

describe.skipIf(what !== null)(title, () => {
  const texts: Request[] = COMMENTED.map((schema) => ({ schema }));
  const [pairs, values, logicals]: [Request[], Request[], Request[]] = [[], [], []];
  let java: Map<Request, Response>;

  beforeAll(async () => {
    const random = new SeededRandom(Number(process.env['OTTLA_FUZZ_SEED'] ?? 1));
    const generator = new AvroGenerator(random);
    for (let i = 0; i < COUNT; i++) {
      const tree = generator.schema();
      const schema = textOf(tree);
      texts.push({ schema }, { schema: textOf(generator.damaged(tree)) });
      logicals.push(logicalRequest(random));
      if (parsed({ schema }) === null) continue;
      const references = random.oneIn(3) ? [schema, textOf(generator.schema(true))] : [schema];
      if (i % 2 === 0)
        texts.push({ schema: textOf(random.oneIn(4) ? generator.evolved(tree) : generator.schema(true)), references });
      // The serializers write top-level bytes without their length, unlike the library.
      values.push({ schema: `{"type":"array","items":${schema}}`, seed: random.nextInt(2 ** 31) });
      const once = generator.evolved(tree);
      for (const other of [once, generator.evolved(once)].map(textOf)) {
        if (parsed({ schema: other }) !== null)
          pairs.push({ schema, writer: other }, { schema: other, writer: schema });
      }
    }
    java = await askJava([...texts, ...pairs, ...values, ...logicals]);
  }, 900_000);

  /** Fails with the shortest requests for which the two results differ. */
  function expectSame(
    requests: readonly Request[],
    results: (request: Request, response: Response) => [unknown, unknown],
  ): void {
    const different = requests.flatMap((request) => {
      const response = java.get(request)!;
      const [ours, theirs] = results(request, response).map((result) => JSON.stringify(result));
      return ours === theirs
        ? []
        : [`${Object.values(request).join('\n')}\nours: ${ours}\nJava: ${theirs} ${response.error ?? ''}`];
    });
    expect(different.sort((a, b) => a.length - b.length).slice(0, 5), `${different.length} differ`).toEqual([]);
  }

  function share(requests: readonly Request[], matches: (response: Response) => boolean): number {
    return requests.filter((request) => matches(java.get(request)!)).length / requests.length;
  }

  test('accepts the same schemas, and prints the same canonical and resolved text', { timeout: 300_000 }, () => {
    // Java rebuilds the types of a reference, and then fails on some defaults of recursive records that it accepted before.
    const failsInReference = (request: Request): boolean =>
      request.references !== undefined && java.get(request)!.error?.endsWith('Schema fields not set yet') === true;
    expectSame(
      texts.filter((request) => !failsInReference(request) && !fitsNoValue(request)),
      (request, { canonical, resolved }) => {
        const schema = parsed(request);
        return [
          [schema?.text('canonical'), schema?.text('resolved')],
          [canonical, resolved],
        ];
      },
    );
    expect(share(texts, ({ error }) => error === undefined)).toBeGreaterThan(0.4);
    expect(share(texts, ({ error }) => error !== undefined)).toBeGreaterThan(0.2);
  });

  test('finds the same pairs compatible', { timeout: 300_000 }, () => {
    expectSame(pairs, ({ schema, writer }, { verdict }) => {
      const [reading, writing] = [avroText(schema), avroText(writer!)];
      const found = [reading.incompatibilities(writing, 'backward'), writing.incompatibilities(reading, 'forward')];
      return [found.map((list) => list.length === 0), found.map(() => verdict === 'COMPATIBLE')];
    });
    expect(share(pairs, ({ verdict }) => verdict === 'COMPATIBLE')).toBeGreaterThan(0.25);
    expect(share(pairs, ({ verdict }) => verdict === 'INCOMPATIBLE')).toBeGreaterThan(0.25);
  });

  test("writes the same bytes for Avro's JSON encoding, and for its own decoded form", { timeout: 300_000 }, () => {
    const written = values.filter((request) => java.get(request)!.error === undefined);
    expectSame(written, (request, { hex, json }) => {
      const schema = avroText(request.schema);
      const forms = [json!, schema.decode(Buffer.from(hex!, 'hex')).json];
      return [forms.map((form) => encoded(schema, form).toString('hex')), [hex, hex]];
    });
    expect(written.length).toBeGreaterThan(COUNT / 2);
  });

  test('converts dates, times, decimals and UUIDs to the same bytes', { timeout: 300_000 }, () => {
    expectSame(logicals, ({ schema, text }, { hex }) => {
      try {
        return [encoded(avroText(schema), JSON.stringify([text])).toString('hex'), hex];
      } catch (error) {
        if (error instanceof ValueError) return [undefined, hex];
        throw error;
      }
    });
    expect(share(logicals, ({ hex }) => hex !== undefined)).toBeGreaterThan(0.5);
  });
});
