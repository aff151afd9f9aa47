// Every type of Avro and Protobuf, with a value in each language's usual type. The languages other than Node.js are source
// text, and a language that has no such type is left out.

export interface Row {
  /** An Avro schema, or the name of a Protobuf type. */
  readonly type: unknown;
  /** Only a row of Protobuf has this ProtoJSON, from which the official library makes its bytes. Avro's takes `java`. */
  readonly json?: unknown;
  readonly node?: unknown;
  readonly python?: string;
  readonly java?: string;
  readonly go?: string;
  /** What Go reads, if the type drops digits. */
  readonly goReads?: string;
  /** The value cannot be kept, and the error has this remedy. */
  readonly refusal?: RegExp;
}

const logical = (type: string, logicalType: string, rest = {}) => ({ type, logicalType, ...rest });
const fixed = (size: number, logicalType?: string, rest = {}) => ({
  type: 'fixed',
  name: 'F',
  size,
  logicalType,
  ...rest,
});
const values = (node: unknown, python?: string, java?: string, go?: string) => ({ node, python, java, go });
const digits = (text: string, go: string) => values(BigInt(text), text, `new BigInteger("${text}")`, `${go}(${text})`);
const decimal = (text: string) =>
  values(text, `Decimal("${text}")`, `new BigDecimal("${text}")`, `json.Number("${text}")`);

const DATE = logical('int', 'date');
const MILLIS = logical('long', 'timestamp-millis');
const MICROS = logical('long', 'timestamp-micros');
const LOCAL = logical('long', 'local-timestamp-micros');
const DECIMAL = logical('bytes', 'decimal', { precision: 30, scale: 2 });
const UUID = '123e4567-e89b-12d3-a456-426614174000';

const yes = values(true, 'True', 'true', 'true');
const text = values('é<"', `'é<"'`, '"é<\\""', '`é<"`');
const int = values(-7, '-7', '-7', 'int32(-7)');
const float = values(0.1, '0.1', '0.1f', 'float32(0.1)');
const double = values(0.1, '0.1', '0.1', '0.1');
const infinity = values(-Infinity, '-math.inf', 'Double.NEGATIVE_INFINITY', 'math.Inf(-1)');
const bytes = values(
  Buffer.from('test\xff', 'latin1'),
  'b"test\\xff"',
  'new byte[] {116, 101, 115, 116, -1}',
  '[]byte("test\\xff")',
);
const base64Like = values(Buffer.from('test'), 'b"test"', 'ByteBuffer.wrap("test".getBytes())', 'Named("test")');
const uuid = values(UUID, `UUID("${UUID}")`, `UUID.fromString("${UUID}")`, `uuid.MustParse("${UUID}")`);
const date = values(
  Temporal.PlainDate.from('1969-12-30'),
  'date(1969, 12, 30)',
  'LocalDate.of(1969, 12, 30)',
  'at("1969-12-30T00:00:00Z")',
);
const timeOfDay = values(
  Temporal.PlainTime.from('09:30:00.123456'),
  'time(9, 30, 0, 123456)',
  'LocalTime.parse("09:30:00.123456")',
  'span("9h30m0.123456s")',
);
const instant = (iso: string) =>
  values(Temporal.Instant.from(iso), `datetime.fromisoformat("${iso}")`, `Instant.parse("${iso}")`, `at("${iso}")`);
const local = values(
  Temporal.PlainDateTime.from('2025-01-31T09:30:00.123456'),
  'datetime(2025, 1, 31, 9, 30, 0, 123456)',
  'LocalDateTime.parse("2025-01-31T09:30:00.123456")',
);
/** The offset of Paris was 9 minutes and 21 seconds, which ISO 8601 cannot express. */
const zoned = values(
  Temporal.ZonedDateTime.from('1900-01-01T12:00[Europe/Paris]'),
  'datetime(1900, 1, 1, 12, tzinfo=timezone(timedelta(seconds=561)))',
  'ZonedDateTime.of(1900, 1, 1, 12, 0, 0, 0, ZoneId.of("Europe/Paris"))',
  'time.Date(1900, 1, 1, 12, 0, 0, 0, time.FixedZone("", 561))',
);
const ZONED_READ = 'at("1900-01-01T11:50:39Z")';
const span = (seconds: string) =>
  values(
    Temporal.Duration.from(`${seconds.replace(/[\d.]+/, 'PT$&S')}`),
    `timedelta(seconds=${seconds})`,
    `Duration.parse("PT${seconds}S")`,
    `span("${seconds}s")`,
  );
const BEFORE_EPOCH = '1969-12-31T23:59:59.999999Z';

const AVRO: Row[] = [
  { type: 'null', ...values(null, 'None', 'null', '(*int)(nil)') },
  { type: 'boolean', ...yes },
  { type: 'int', ...int },
  { type: 'long', ...values(2n ** 63n - 1n, '2**63 - 1', 'Long.MAX_VALUE', 'int64(math.MaxInt64)') },
  { type: 'float', ...float },
  { type: 'float', ...values(2 ** 60, '2.0**60', '0x1p60f', 'float32(1 << 60)') },
  { type: 'double', ...double },
  { type: 'double', ...infinity },
  { type: 'double', ...values(-0, '-0.0', '-0.0', 'math.Copysign(0, -1)') },
  { type: 'string', ...text },
  { type: 'bytes', ...bytes },
  { type: 'bytes', ...base64Like },
  { type: fixed(5), ...bytes },
  { type: fixed(5), ...bytes, go: '[5]byte{116, 101, 115, 116, 255}' },
  { type: { type: 'enum', name: 'E', symbols: ['A', 'MAY'] }, ...values('MAY', '"MAY"', 'Month.MAY', '"MAY"') },
  { type: DECIMAL, ...decimal('-12345678901234567890.10') },
  { type: DECIMAL, ...decimal('12.00'), node: 12, go: 'int64(12)' },
  { type: fixed(9, 'decimal', { precision: 20, scale: 2 }), ...decimal('-12.50'), go: '-12.5' },
  { type: logical('bytes', 'big-decimal'), ...decimal('-12345678901234567890.10') },
  { type: logical('string', 'uuid'), ...uuid },
  { type: fixed(16, 'uuid'), ...uuid },
  { type: DATE, ...date },
  { type: DATE, ...date, node: new Date('1969-12-30') },
  { type: logical('int', 'time-millis'), ...timeOfDay, goReads: 'span("9h30m0.123s")' },
  { type: logical('long', 'time-micros'), ...timeOfDay },
  { type: MILLIS, ...instant('2025-01-31T09:30:00.123Z'), node: new Date('2025-01-31T09:30:00.123Z') },
  { type: MILLIS, ...instant(BEFORE_EPOCH), goReads: 'at("1969-12-31T23:59:59.999Z")' },
  { type: MILLIS, ...instant('0001-01-01T00:00:00Z'), go: 'time.Time{}' },
  { type: MILLIS, ...zoned, goReads: ZONED_READ },
  { type: MICROS, ...instant(BEFORE_EPOCH) },
  { type: MICROS, ...instant(BEFORE_EPOCH), go: `Wrapped{at("${BEFORE_EPOCH}")}` },
  { type: logical('long', 'timestamp-nanos'), ...instant('2025-01-31T09:30:00.123456789Z'), python: undefined },
  { type: logical('long', 'local-timestamp-millis'), ...local },
  { type: LOCAL, ...local, go: '"2025-01-31T09:30:00.123456"' },
  { type: logical('long', 'local-timestamp-nanos'), ...local },
  { type: fixed(12, 'duration'), ...span('3600.5') },
  { type: fixed(12, 'duration'), ...values(Temporal.Duration.from('P1Y2M3D'), undefined, 'Period.of(1, 2, 3)') },

  // In these unions, the plain JSON of the value would go to the first branch.
  { type: ['string', 'bytes'], ...base64Like },
  { type: ['string', 'double'], ...infinity },
  { type: ['string', MILLIS], ...instant('2025-01-31T09:30:00Z') },
  { type: ['string', DATE], ...date },
  { type: ['int', MILLIS], ...instant('1970-01-01T00:00:01Z') },
  { type: [DATE, MILLIS], ...instant('2025-01-31T00:00:00Z') },
  { type: ['double', DECIMAL], ...decimal('12345678901234567890.10') },
  { type: ['string', fixed(16, 'uuid')], ...uuid, node: undefined },
  { type: ['bytes', logical('string', 'uuid')], ...uuid },

  { type: MILLIS, ...local, refusal: /with an offset/ },
  { type: MILLIS, ...date, go: undefined, refusal: /with an offset/ },
  { type: LOCAL, ...instant(BEFORE_EPOCH), refusal: /without an offset/ },
  { type: DATE, ...instant(BEFORE_EPOCH), refusal: /a date such as/ },
  {
    type: logical('long', 'timestamp-nanos'),
    ...instant('2300-01-01T00:00:00Z'),
    refusal: /must fit in a 64-bit long/,
  },
  { type: logical('int', 'time-millis'), ...span('86400'), refusal: /a time such as/ },
  { type: MILLIS, ...span('1'), refusal: /a timestamp/ },
  { type: 'long', ...date, refusal: /must be a long, not a time/ },
  { type: fixed(12, 'duration'), ...span('-1'), refusal: /from 0 to 4294967295/ },
  { type: DECIMAL, ...decimal('1.005'), refusal: /at most 2 digits after/ },
  { type: 'long', ...values(2 ** 60, '2.0**60', '0x1p60', 'float32(1 << 60)'), refusal: /use a bigint/ },
  { type: 'string', ...values(undefined, 'object()', 'new Object()', '"\\xff"'), refusal: /[Uu]se / },
];

const wrapper = (name: string) => `google.protobuf.${name}Value`;
const TIMESTAMP = 'google.protobuf.Timestamp';
const DURATION = 'google.protobuf.Duration';
const each = (types: string[], json: unknown, rest: object): Row[] => types.map((type) => ({ type, json, ...rest }));

const PROTOBUF: Row[] = [
  ...each(['bool', wrapper('Bool')], true, yes),
  ...each(['string', wrapper('String'), wrapper('')], text.node, text),
  ...each(['bytes', wrapper('Bytes')], 'dGVzdP8=', bytes),
  ...each(['int32', 'sint32', 'sfixed32', wrapper('Int32')], -7, int),
  ...each(['uint32', 'fixed32', wrapper('UInt32')], 4294967295, digits('4294967295', 'uint32')),
  ...each(
    ['int64', 'sint64', 'sfixed64', wrapper('Int64')],
    '-9223372036854775808',
    digits('-9223372036854775808', 'int64'),
  ),
  ...each(['uint64', 'fixed64', wrapper('UInt64')], '18446744073709551615', digits('18446744073709551615', 'uint64')),
  ...each(['float', wrapper('Float')], 0.1, float),
  ...each(['double', wrapper('Double')], 0.1, double),
  { type: 'double', json: '-Infinity', ...infinity },
  { type: 'string', json: UUID, ...uuid },
  { type: 'bytes', json: 'Ej5FZ+ibEtOkVkJmFBdAAA==', ...uuid, node: undefined },
  { type: TIMESTAMP, json: BEFORE_EPOCH, ...instant(BEFORE_EPOCH) },
  {
    type: TIMESTAMP,
    json: '2025-01-31T09:30:00Z',
    ...values(new Date('2025-01-31T09:30:00Z'), undefined, 'OffsetDateTime.parse("2025-01-31T10:30+01:00")'),
  },
  { type: TIMESTAMP, json: '1900-01-01T11:50:39Z', ...zoned, goReads: ZONED_READ },
  { type: DURATION, json: '90000.000001s', ...span('90000.000001') },
  { type: DURATION, json: '-0.5s', ...span('-0.5') },
  { type: 'google.protobuf.FieldMask', json: 'a.b,c', ...values('a.b,c', '"a.b,c"', '"a.b,c"', '"a.b,c"') },
  { type: 'google.protobuf.Empty', json: {}, ...values({}, '{}', 'Map.of()', 'struct{}{}') },
  {
    type: 'google.protobuf.Struct',
    json: { a: 1 },
    ...values({ a: 1 }, '{"a": 1}', 'Map.of("a", 1)', 'map[string]int{"a": 1}'),
  },
  { type: wrapper('List'), json: [1], ...values([1], '(1,)', 'new int[] {1}', '[]int{1}') },
  {
    type: 'google.protobuf.Any',
    json: { '@type': `x/${DURATION}`, value: '1s' },
    node: { '@type': `x/${DURATION}`, value: span('1').node },
    python: `{"@type": "x/${DURATION}", "value": ${span('1').python}}`,
    java: `Map.of("@type", "x/${DURATION}", "value", ${span('1').java})`,
    go: `Packed{"x/${DURATION}", time.Second}`,
  },

  { type: TIMESTAMP, json: null, ...local, refusal: /a time such as/ },
  { type: TIMESTAMP, json: null, ...span('1'), refusal: /a time such as/ },
  {
    type: DURATION,
    json: null,
    ...values(Temporal.Duration.from('P1M'), undefined, 'Period.ofMonths(1)'),
    refusal: /a duration such as/,
  },
  { type: 'bytes', json: null, ...date, refusal: /bytes in base64/ },
];

export const ROWS = [...AVRO, ...PROTOBUF];

/** Each value is written as a field, in a union or a oneof, in a list and in a map. */
export const inRecord = (value: unknown) => ({ plain: value, choice: value, list: [value], map: { k: value } });

export function schemaOf({ type, json }: Row) {
  if (json !== undefined) {
    const files = ['any', 'duration', 'empty', 'field_mask', 'struct', 'timestamp', 'wrappers'];
    const fields = `${type} plain = 1; oneof o { ${type} choice = 2; } repeated ${type} list = 3; map<string, ${type}> map = 4;`;
    const imports = files.map((name) => `import "google/protobuf/${name}.proto";`).join(' ');
    return { type: 'PROTOBUF', schema: `syntax = "proto3"; ${imports} message R { ${fields} }` } as const;
  }
  // A named type is defined once.
  const again = (one) => one.name ?? one;
  const later = Array.isArray(type) ? type.map(again) : again(type);
  const fields = [
    { name: 'plain', type },
    { name: 'choice', type: [...new Set(['null', later].flat())] },
    { name: 'list', type: { type: 'array', items: later } },
    { name: 'map', type: { type: 'map', values: later } },
  ];
  return { type: 'AVRO', schema: JSON.stringify({ type: 'record', name: 'R', fields }) } as const;
}
