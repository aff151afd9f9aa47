import { create, createFileRegistry, fromBinary, type Registry, toBinary, toJson } from '@bufbuild/protobuf';
import {
  type DescriptorProto,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
  FileDescriptorSetSchema,
  MethodOptionsSchema,
} from '@bufbuild/protobuf/wkt';
import { describe, expect, it } from 'vitest';
import type { ParsedSchema } from '../../../src/toolkit/schema-formats/parsed-schema.ts';
import { builtInImport } from '../../../src/toolkit/schema-formats/protobuf/built-in-imports.ts';
import { printProto } from '../../../src/toolkit/schema-formats/protobuf/print-proto.ts';
import { SeededRandom } from '../../fuzz/seeded-random.ts';
import {
  encoded,
  INVALID,
  LEGACY,
  LEGACY_JSON,
  mutatedProto,
  ORDER,
  ORDER_JSON,
  parsedOrProblem,
  proto,
} from '../../support/protobuf.ts';
import { suiteTitle } from '../../support/toolchain.ts';
import { oracle, protoc, type Result } from './protoc.ts';

const pathsIn = (folder: string, names: string) => names.split(' ').map((name) => `${folder}/${name}.proto`);
const BUILT_IN = [
  ...pathsIn('google/protobuf', 'any duration empty field_mask struct timestamp wrappers'),
  ...pathsIn('google/type', 'calendar_period color date datetime dayofweek decimal expr fraction interval latlng'),
  ...pathsIn('google/type', 'localized_text money month phone_number postal_address quaternion timeofday'),
  ...pathsIn('confluent', 'meta type/decimal type/variant'),
];
/** Each file follows those that it imports. */
const PUBLISHED = [
  ...pathsIn('google/protobuf', 'descriptor type api compiler/plugin'),
  ...pathsIn('google/api', 'http annotations launch_stage client field_behavior resource distribution'),
  ...pathsIn('google/rpc', 'status error_details context/attribute_context'),
  'google/cloud/location/locations.proto',
];

const setOf = ({ descriptors }: Result) => fromBinary(FileDescriptorSetSchema, Buffer.from(descriptors, 'base64'));
const serializedOf = (result: Result) =>
  Buffer.from(toBinary(FileDescriptorProtoSchema, setOf(result).file.at(-1)!)).toString('base64');

/** The canonical text moves oneofs, groups and the entries of maps, so their positions are not compared. */
function comparable(serialized: string, registry: Registry): unknown {
  const file: FileDescriptorProto = fromBinary(FileDescriptorProtoSchema, Buffer.from(serialized, 'base64'));
  const sort = (message: DescriptorProto) => {
    const groups = message.field.filter(({ type }) => type === 10).map(({ typeName }) => typeName.split('.').at(-1));
    const rankOf = ({ name, options }: DescriptorProto) => (options?.mapEntry || groups.includes(name) ? name : '');
    // One floating-point value has several spellings.
    for (const field of message.field.filter(({ type, defaultValue }) => type <= 2 && /\d/.test(defaultValue))) {
      field.defaultValue = `${field.type === 2 ? Math.fround(Number(field.defaultValue)) : Number(field.defaultValue)}`;
    }
    message.field.sort((a, b) => a.number - b.number);
    message.nestedType.sort((a, b) => rankOf(a).localeCompare(rankOf(b))).forEach(sort);
  };
  file.messageType.forEach(sort);
  file.name = '';
  // protoc gives a method with an empty body empty options.
  for (const method of file.service.flatMap((service) => service.method))
    method.options ??= create(MethodOptionsSchema);
  return toJson(FileDescriptorProtoSchema, file, { registry });
}

function expectSameDescriptor(
  schema: ParsedSchema,
  result: Result,
  references: Record<string, ParsedSchema> = {},
): void {
  const registry = createFileRegistry(setOf(result));
  const theirs = serializedOf(result);
  expect(comparable(schema.text('serialized'), registry), result.text).toEqual(comparable(theirs, registry));
  expect(proto(theirs, references).text('normalized'), result.text).toBe(
    proto(schema.text('serialized'), references).text('normalized'),
  );
  expect(proto(theirs, references).formerText!(true), result.text).toBe(schema.formerText!(true));
}

describe.skipIf(protoc.kind === 'missing')(suiteTitle('protoc', protoc), () => {
  it('makes the same descriptors of our samples and of their canonical text', async () => {
    const texts = [ORDER, LEGACY].flatMap((text) => [
      text,
      proto(text).text('canonical'),
      proto(text).text('normalized'),
    ]);
    for (const result of await oracle(texts.map((text) => ({ text })))) {
      expect(result.error).toBeUndefined();
      expectSameDescriptor(proto(result.text), result);
    }
  });

  it("makes the same descriptors of Google's published files", async () => {
    const references: Record<string, ParsedSchema> = {};
    for (const [index, result] of (await oracle(PUBLISHED.map((path) => ({ path })))).entries()) {
      expect(result.error).toBeUndefined();
      const schema = proto(result.text, references);
      expectSameDescriptor(schema, result, references);
      references[PUBLISHED[index]!] = schema;
    }
  });

  it('has the same declarations in the built-in imports', async () => {
    for (const [index, result] of (await oracle(BUILT_IN.map((path) => ({ path })))).entries()) {
      const theirs = proto(serializedOf(result))
        .text('normalized')
        .replace(/\n(option .*\n)+/, '');
      expect(proto(printProto(builtInImport(BUILT_IN[index]!)!.node)).text('normalized')).toBe(theirs);
    }
  });

  it('refuses the files that the unit tests expect a refusal or a warning for', async () => {
    const results = await oracle(INVALID.map(([text]) => ({ text })));
    expect(results.filter(({ error }) => error === undefined).map(({ text }) => text)).toEqual([]);
  });

  it('gives the same verdicts and descriptors for mutated files', async () => {
    const random = new SeededRandom(Number(process.env['OTTLA_FUZZ_SEED'] ?? 1));
    const texts = Array.from({ length: Number(process.env['OTTLA_FUZZ_COUNT'] ?? 600) }, () =>
      mutatedProto(random.pick([ORDER, LEGACY]), random),
    );
    const results = await oracle(texts.map((text) => ({ text })));
    const differences: string[] = [];
    for (const [index, result] of results.entries()) {
      const ours = parsedOrProblem(texts[index]!);
      if (typeof ours === 'string') {
        if (result.error === undefined) differences.push(`Only protoc accepts: ${ours}\n${texts[index]}`);
      } else if (result.error === undefined) expectSameDescriptor(ours, result);
      // The registry accepts any option, and a missing import that is not used. It also lets no field hide an extended message.
      else if (!/\boption\b|File not found|is not a message type/i.test(result.error))
        differences.push(`Only protoc refuses: ${result.error}\n${texts[index]}`);
    }
    expect(differences).toEqual([]);
    expect(results.filter(({ error }) => error === undefined).length).toBeGreaterThan(texts.length / 10);
  });

  it.each([
    ['shop.v1.Order', ORDER, ORDER_JSON],
    ['legacy.Search', LEGACY, LEGACY_JSON],
  ])('reads our %s, and writes one that we read', async (message, text, json) => {
    const schema = proto(text);
    const [result] = await oracle([
      { text, message, json, bytes: encoded(schema, json).subarray(1).toString('base64') },
    ]);
    expect(result!.isEqual).toBe(true);
    expect(schema.decode(Buffer.from(result!.bytes, 'base64'), Buffer.from([0])).json).toBe(json);
  });
});
