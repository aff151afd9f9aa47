/**
 * Decodes the part of OpenTelemetry's `MetricsData` message (opentelemetry-proto, metrics/v1) that clients send:
 * gauges, sums and histograms with their attributes. Other fields are skipped, as protobuf requires.
 *
 * The input is untrusted. The library's reader checks every length against the enclosing message, and this file limits
 * the number of points, attributes and buckets. The nesting depth is fixed, because no function here is recursive.
 */
import type { BinaryReader } from '@bufbuild/protobuf/wire';
import { asError } from '../../base/error-text.ts';
import { loadPackage } from '../../base/packages.ts';
import { requireFrom } from '../../base/require.ts';

type Protobuf = typeof import('@bufbuild/protobuf/wire');

export interface OtlpPoint {
  readonly name: string;
  readonly description: string;
  /** The attributes of the resource that reported the point. All points of a resource share this map. */
  readonly resource: ReadonlyMap<string, string>;
  /** The attributes of the point itself. */
  readonly attributes: ReadonlyMap<string, string>;
  readonly value: OtlpValue;
}

export type OtlpValue =
  | { readonly kind: 'gauge'; readonly number: number }
  | { readonly kind: 'sum'; readonly number: number; readonly delta: boolean; readonly monotonic: boolean }
  | {
      readonly kind: 'histogram';
      readonly delta: boolean;
      readonly count: number;
      readonly sum: number;
      /** Has one more element than `bounds`. */
      readonly bucketCounts: readonly number[];
      readonly bounds: readonly number[];
    };

export class OtlpError extends Error {
  override name = 'OtlpError';
}

const POINTS_MAX = 10_000;
const ATTRIBUTES_MAX = 64;
const BUCKETS_MAX = 256;
const DELTA = 1;
const VARINT = 0;
const FIXED64 = 1;
const BYTES = 2;
/**
 * The maximum nesting depth of protobuf's deprecated groups in a skipped field. OTLP does not use groups, so the limit
 * is 0 and every group is rejected.
 */
const GROUP_DEPTH_MAX = 0;

let loaded: Protobuf | undefined;

/** Loads the library on first use, because most brokers never receive client metrics. */
function protobuf(): Protobuf {
  loaded ??= loadPackage(
    { name: '@bufbuild/protobuf', consequence: 'the metrics that clients push are rejected' },
    () => requireFrom(import.meta.url)('@bufbuild/protobuf/wire') as Protobuf,
  );
  return loaded;
}

/** Throws OtlpError or PackageLoadError. */
export function decodeOtlpMetrics(data: Uint8Array): OtlpPoint[] {
  const points: OtlpPoint[] = [];
  try {
    eachField(data, (field) => {
      if (field.number === 1) decodeResourceMetrics(field.bytes(), points);
    });
  } catch (error) {
    // The library reports malformed input with these two classes.
    const { name, message } = asError(error);
    const isMalformed = name === 'Error' || name === 'RangeError';
    throw isMalformed ? new OtlpError(`malformed protobuf: ${message}`, { cause: error }) : error;
  }
  return points;
}

function decodeResourceMetrics(data: Uint8Array, points: OtlpPoint[]): void {
  const resource = new Map<string, string>();
  const scopes: Uint8Array[] = [];
  eachField(data, (field) => {
    if (field.number === 1) eachField(field.bytes(), (inner) => addAttribute(inner, 1, resource));
    else if (field.number === 2) scopes.push(field.bytes());
  });
  for (const scope of scopes) {
    eachField(scope, (field) => {
      if (field.number === 2) decodeMetric(field.bytes(), resource, points);
    });
  }
}

function decodeMetric(data: Uint8Array, resource: ReadonlyMap<string, string>, points: OtlpPoint[]): void {
  let name = '';
  let description = '';
  const parts: { readonly kind: 'gauge' | 'sum' | 'histogram'; readonly body: Uint8Array }[] = [];
  eachField(data, (field) => {
    if (field.number === 1) name = field.text();
    else if (field.number === 2) description = field.text();
    else if (field.number === 5) parts.push({ kind: 'gauge', body: field.bytes() });
    else if (field.number === 7) parts.push({ kind: 'sum', body: field.bytes() });
    else if (field.number === 9) parts.push({ kind: 'histogram', body: field.bytes() });
  });
  if (name === '') throw new OtlpError('a metric has no name');
  for (const { kind, body } of parts) {
    let delta = false;
    let monotonic = false;
    const bodies: Uint8Array[] = [];
    eachField(body, (field) => {
      if (field.number === 1) bodies.push(field.bytes());
      else if (field.number === 2) delta = field.integer() === DELTA;
      else if (field.number === 3) monotonic = field.integer() !== 0;
    });
    for (const point of bodies) {
      if (points.length === POINTS_MAX) throw new OtlpError(`more than ${POINTS_MAX} points`);
      const attributes = new Map<string, string>();
      const value =
        kind === 'histogram'
          ? decodeHistogramPoint(point, delta, attributes)
          : decodeNumberPoint(point, kind, { delta, monotonic }, attributes);
      points.push({ name, description, resource, attributes, value });
    }
  }
}

function decodeNumberPoint(
  data: Uint8Array,
  kind: 'gauge' | 'sum',
  { delta, monotonic }: { readonly delta: boolean; readonly monotonic: boolean },
  attributes: Map<string, string>,
): OtlpValue {
  let number = 0;
  eachField(data, (field) => {
    if (field.number === 4) number = field.double();
    else if (field.number === 6) number = field.signed64();
    else addAttribute(field, 7, attributes);
  });
  return kind === 'gauge' ? { kind, number } : { kind, number, delta, monotonic };
}

function decodeHistogramPoint(data: Uint8Array, delta: boolean, attributes: Map<string, string>): OtlpValue {
  let count = 0;
  let sum = 0;
  const bucketCounts: number[] = [];
  const bounds: number[] = [];
  eachField(data, (field) => {
    if (field.number === 4) count = field.signed64();
    else if (field.number === 5) sum = field.double();
    else if (field.number === 6) field.repeated64((reader) => bucketCounts.push(Number(reader.fixed64())));
    else if (field.number === 7) field.repeated64((reader) => bounds.push(reader.double()));
    else addAttribute(field, 9, attributes);
  });
  if (bucketCounts.length > BUCKETS_MAX) throw new OtlpError(`more than ${BUCKETS_MAX} buckets`);
  if (bucketCounts.length > 0 && bucketCounts.length !== bounds.length + 1) {
    throw new OtlpError(`${bucketCounts.length} buckets with ${bounds.length} bounds`);
  }
  return { kind: 'histogram', delta, count, sum, bucketCounts, bounds };
}

/**
 * If the field number equals `number`, decodes the field as a `KeyValue` and adds it to `attributes`. Only string,
 * boolean and numeric values are kept.
 */
function addAttribute(field: Field, number: number, attributes: Map<string, string>): void {
  if (field.number !== number) return;
  let key = '';
  let value: string | null = null;
  eachField(field.bytes(), (inner) => {
    if (inner.number === 1) key = inner.text();
    else if (inner.number === 2) {
      eachField(inner.bytes(), (any) => {
        if (any.number === 1) value = any.text();
        else if (any.number === 2) value = String(any.integer() !== 0);
        else if (any.number === 3) value = String(any.integer());
        else if (any.number === 4) value = String(any.double());
      });
    }
  });
  if (key === '' || value === null) return;
  if (attributes.size >= ATTRIBUTES_MAX && !attributes.has(key)) {
    throw new OtlpError(`more than ${ATTRIBUTES_MAX} attributes`);
  }
  attributes.set(key, value);
}

/** A field whose value has not been read yet. Each method checks the wire type, which the library does not do. */
class Field {
  readonly number: number;
  readonly #wireType: number;
  readonly #reader: BinaryReader;

  constructor(reader: BinaryReader) {
    [this.number, this.#wireType] = reader.tag();
    this.#reader = reader;
  }

  bytes(): Uint8Array {
    return this.#expect(BYTES).bytes();
  }

  text(): string {
    return this.#expect(BYTES).string();
  }

  integer(): number {
    return Number(this.#expect(VARINT).int64());
  }

  double(): number {
    return this.#expect(FIXED64).double();
  }

  /** Reads a signed 64-bit integer. A value whose magnitude exceeds 2^53 is rounded. */
  signed64(): number {
    return Number(this.#expect(FIXED64).sfixed64());
  }

  /** Calls `readOne` for each element of a repeated fixed64 or double field, which may or may not be packed. */
  repeated64(readOne: (reader: BinaryReader) => void): void {
    if (this.#wireType !== BYTES) {
      readOne(this.#expect(FIXED64));
      return;
    }
    const packed = readerOf(this.bytes());
    while (packed.pos < packed.len) readOne(packed);
  }

  skip(): void {
    this.#reader.skip(this.#wireType, this.number, GROUP_DEPTH_MAX);
  }

  #expect(wireType: number): BinaryReader {
    if (this.#wireType !== wireType) throw new OtlpError(`field ${this.number} has wire type ${this.#wireType}`);
    return this.#reader;
  }
}

function readerOf(bytes: Uint8Array): BinaryReader {
  return new (protobuf().BinaryReader)(bytes);
}

/** Calls `visit` for each field. `visit` may read the field's value once. If it does not, the value is skipped. */
function eachField(message: Uint8Array, visit: (field: Field) => void): void {
  const reader = readerOf(message);
  while (reader.pos < reader.len) {
    const field = new Field(reader);
    const valuePosition = reader.pos;
    visit(field);
    if (reader.pos === valuePosition) field.skip();
  }
}
