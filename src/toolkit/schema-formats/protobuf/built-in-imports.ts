/**
 * The files that a schema may import without a reference. Each is parsed on first use. They have no file options, because
 * they only supply types and are never printed.
 */
import { fromDescriptor } from './from-descriptor.ts';
import { descriptors } from './library.ts';
import { link } from './link.ts';
import type { LinkedFile } from './linked-file.ts';
import { parseProto } from './parse-proto.ts';
import type { ProtoFile } from './proto-file.ts';

/** These files are large and change with every release of Protobuf, so they come from the library. */
const FROM_LIBRARY = [
  'descriptor',
  'api',
  'type',
  'source_context',
  'cpp_features',
  'java_features',
  'go_features',
] as const;
const WELL_KNOWN = ['any', 'duration', 'empty', 'field_mask', 'struct', 'timestamp', 'wrappers'];

const linked = new Map<string, LinkedFile>();
let bodies: Map<string, string> | undefined;

export function builtInImport(path: string): LinkedFile | undefined {
  if (linked.has(path)) return linked.get(path);
  const [, folder, name] =
    /^(google\/protobuf|google\/type|confluent|confluent\/types?)\/(\w+)\.proto$/.exec(path) ?? [];
  const node = folder === undefined ? null : parsed(folder, name!);
  if (node !== null) linked.set(path, link(node, builtInImport));
  return linked.get(path);
}

export function wellKnownTypes(): LinkedFile[] {
  return WELL_KNOWN.map((name) => builtInImport(`google/protobuf/${name}.proto`)!);
}

export function allBuiltInFiles(): LinkedFile[] {
  const paths = [...Object.keys(declarations()), ...FROM_LIBRARY.map((name) => `google/protobuf/${name}`)];
  return paths.map((path) => builtInImport(`${path}.proto`)!);
}

function parsed(folder: string, name: string): ProtoFile | null {
  const fromLibrary = FROM_LIBRARY.find((known) => folder === 'google/protobuf' && known === name);
  if (fromLibrary !== undefined)
    return fromDescriptor(descriptors().wkt[`file_google_protobuf_${fromLibrary}`].proto, null);
  bodies ??= new Map(Object.entries(declarations()));
  const body = bodies.get(`${folder}/${name}`);
  return body === undefined ? null : parseProto(`syntax = "proto3"; package ${folder.replace('/', '.')}; ${body}`);
}

/** The fields are separated by commas, and are numbered from 1. */
function message(name: string, fields: string): string {
  return `message ${name} { ${fields
    .split(', ')
    .map((field, index) => `${field} = ${index + 1};`)
    .join(' ')} }`;
}

/** The values are separated by spaces, and are numbered from 0. */
function enumeration(name: string, values: string): string {
  return `enum ${name} { ${values
    .split(' ')
    .map((value, index) => `${value} = ${index};`)
    .join(' ')} }`;
}

function declarations(): Record<string, string> {
  const wrappers = ['Double', 'Float', 'Int64', 'UInt64', 'Int32', 'UInt32', 'Bool', 'String', 'Bytes'];
  const metaTargets = { File: 'file', Message: 'message', Field: 'field', Enum: 'enum', EnumValue: 'enum_value' };

  return {
    'google/protobuf/any': message('Any', 'string type_url, bytes value'),
    'google/protobuf/duration': message('Duration', 'int64 seconds, int32 nanos'),
    'google/protobuf/empty': 'message Empty {}',
    'google/protobuf/field_mask': message('FieldMask', 'repeated string paths'),
    'google/protobuf/struct': `${message('Struct', 'map<string,Value> fields')}
      message Value { oneof kind { NullValue null_value = 1; double number_value = 2; string string_value = 3;
        bool bool_value = 4; Struct struct_value = 5; ListValue list_value = 6; } }
      ${enumeration('NullValue', 'NULL_VALUE')} ${message('ListValue', 'repeated Value values')}`,
    'google/protobuf/timestamp': message('Timestamp', 'int64 seconds, int32 nanos'),
    'google/protobuf/wrappers': wrappers
      .map((name) => message(`${name}Value`, `${name.toLowerCase()} value`))
      .join(' '),
    'google/type/calendar_period': enumeration(
      'CalendarPeriod',
      'CALENDAR_PERIOD_UNSPECIFIED DAY WEEK FORTNIGHT MONTH QUARTER HALF YEAR',
    ),
    'google/type/color': `import "google/protobuf/wrappers.proto";
      ${message('Color', 'float red, float green, float blue, google.protobuf.FloatValue alpha')}`,
    'google/type/date': message('Date', 'int32 year, int32 month, int32 day'),
    'google/type/datetime': `import "google/protobuf/duration.proto";
      message DateTime { int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5;
        int32 seconds = 6; int32 nanos = 7;
        oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; } }
      ${message('TimeZone', 'string id, string version')}`,
    'google/type/dayofweek': enumeration(
      'DayOfWeek',
      'DAY_OF_WEEK_UNSPECIFIED MONDAY TUESDAY WEDNESDAY THURSDAY FRIDAY SATURDAY SUNDAY',
    ),
    'google/type/decimal': message('Decimal', 'string value'),
    'google/type/expr': message('Expr', 'string expression, string title, string description, string location'),
    'google/type/fraction': message('Fraction', 'int64 numerator, int64 denominator'),
    'google/type/interval': `import "google/protobuf/timestamp.proto";
      ${message('Interval', 'google.protobuf.Timestamp start_time, google.protobuf.Timestamp end_time')}`,
    'google/type/latlng': message('LatLng', 'double latitude, double longitude'),
    'google/type/localized_text': message('LocalizedText', 'string text, string language_code'),
    'google/type/money': message('Money', 'string currency_code, int64 units, int32 nanos'),
    'google/type/month': enumeration(
      'Month',
      'MONTH_UNSPECIFIED JANUARY FEBRUARY MARCH APRIL MAY JUNE JULY AUGUST SEPTEMBER OCTOBER NOVEMBER DECEMBER',
    ),
    'google/type/phone_number': `message PhoneNumber { ${message('ShortCode', 'string region_code, string number')}
      oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; }`,
    'google/type/postal_address': message(
      'PostalAddress',
      'int32 revision, string region_code, string language_code, string postal_code, string sorting_code, ' +
        'string administrative_area, string locality, string sublocality, repeated string address_lines, ' +
        'repeated string recipients, string organization',
    ),
    'google/type/quaternion': message('Quaternion', 'double x, double y, double z, double w'),
    'google/type/timeofday': message('TimeOfDay', 'int32 hours, int32 minutes, int32 seconds, int32 nanos'),
    'confluent/meta': `import "google/protobuf/descriptor.proto";
      ${message('Meta', 'string doc, map<string,string> params, repeated string tags, repeated Rule rules')}
      ${message('Rule', 'string name, string doc, string expr, string sql')}
      ${Object.entries(metaTargets)
        .map(([target, name]) => `extend google.protobuf.${target}Options { Meta ${name}_meta = 1088; }`)
        .join(' ')}`,
    'confluent/type/decimal': message('Decimal', 'bytes value, uint32 precision, int32 scale'),
    // Confluent's Python client also has the decimal under this path.
    'confluent/types/decimal': 'import public "confluent/type/decimal.proto";',
    'confluent/type/variant': message('Variant', 'bytes metadata, bytes value'),
  };
}
