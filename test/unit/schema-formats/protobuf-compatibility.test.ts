import { describe, expect, it } from 'vitest';
import { ORDER, PROTO2, PROTO3, proto } from '../../support/protobuf.ts';

const fileOf = (body: string) =>
  `${/required/.test(body) ? PROTO2 : PROTO3} message A { ${body} } message B {} message C {} enum E { X = 0; }`;
const rulesOf = (older: string, newer: string, direction: 'backward' | 'forward' = 'backward') =>
  proto(fileOf(newer))
    .incompatibilities(proto(fileOf(older)), direction)
    .map(({ rule }) => rule);

describe('the compatibility of Protobuf schemas', () => {
  it.each([
    ['string a = 1;', 'string renamed = 1; int32 b = 2;', null],
    ['string a = 1;', '', null],
    ['int32 a = 1; bool b = 2; E c = 3;', 'uint64 a = 1; E b = 2; int64 c = 3;', null],
    ['sint32 a = 1; string b = 2; fixed32 c = 3;', 'sint64 a = 1; bytes b = 2; sfixed32 c = 3;', null],
    ['int32 a = 1;', 'sint32 a = 1;', 'FIELD_SCALAR_KIND_CHANGED'],
    ['fixed32 a = 1;', 'fixed64 a = 1;', 'FIELD_SCALAR_KIND_CHANGED'],
    ['float a = 1;', 'double a = 1;', 'FIELD_SCALAR_KIND_CHANGED'],
    ['bytes a = 1;', 'B a = 1;', 'FIELD_KIND_CHANGED'],
    ['B a = 1;', 'C a = 1;', 'FIELD_NAMED_TYPE_CHANGED'],
    ['B a = 1;', '.B a = 1;', null],
    ['map<int32, string> a = 1;', 'map<int64, bytes> renamed = 1;', null],
    ['map<int32, string> a = 1;', 'map<string, string> a = 1;', 'FIELD_SCALAR_KIND_CHANGED'],
    ['map<int32, B> a = 1;', 'map<int32, C> a = 1;', 'FIELD_NAMED_TYPE_CHANGED'],
    ['map<int32, B> a = 1;', 'repeated B a = 1;', 'FIELD_KIND_CHANGED'],
    ['map<int32, B> a = 1;', '', null],
    ['message N {}', '', 'MESSAGE_REMOVED'],
    ['enum N { Y = 0; }', '', null],
    ['int32 a = 1;', 'repeated int32 a = 1;', null],
    ['optional string a = 1;', 'repeated string a = 1;', null],
    ['optional int32 a = 1;', 'repeated int32 a = 1;', 'FIELD_NUMERIC_LABEL_CHANGED'],
    ['', 'required string a = 1;', 'REQUIRED_FIELD_ADDED'],
    ['required string a = 1;', '', 'REQUIRED_FIELD_REMOVED'],
    ['oneof o { string a = 1; }', 'oneof o { string a = 1; string b = 2; }', null],
    ['oneof o { string a = 1; string b = 2; }', 'oneof o { string a = 1; }', 'ONEOF_FIELD_REMOVED'],
    ['oneof o { string a = 1; string b = 2; }', 'oneof o { string a = 1; } string b = 2;', null],
    ['oneof o { string a = 1; string b = 2; }', 'oneof renamed { string a = 1; }', 'ONEOF_FIELD_REMOVED'],
    [
      'oneof o { string a = 1; } oneof p { string b = 2; }',
      'oneof o { string a = 1; string b = 2; }',
      'FIELD_MOVED_TO_EXISTING_ONEOF',
    ],
    ['oneof o { string a = 1; string b = 2; }', 'string a = 1; string b = 2;', null],
    ['oneof o { string a = 1; }', 'oneof o { int32 a = 1; }', 'FIELD_SCALAR_KIND_CHANGED'],
    ['string a = 1;', 'oneof o { string a = 1; string b = 2; }', null],
    ['string a = 1; string b = 2;', 'oneof o { string a = 1; string b = 2; }', 'MULTIPLE_FIELDS_MOVED_TO_ONEOF'],
    [
      'string a = 1; oneof o { string b = 2; }',
      'oneof o { string a = 1; string b = 2; }',
      'FIELD_MOVED_TO_EXISTING_ONEOF',
    ],
  ])('from "%s" to "%s" breaks %s', (older, newer, rule) => {
    expect(rulesOf(older, newer)).toEqual(rule === null ? [] : [rule]);
    expect(rulesOf(newer, older, 'forward')).toEqual(rule === null ? [] : [rule]);
  });

  it('reports a changed package once', () => {
    const [older, newer] = [proto(ORDER), proto(ORDER.replace('shop.v1', 'shop.v2'))];
    const findings = newer.incompatibilities(older, 'backward');
    expect(findings.map(({ rule }) => rule)).not.toContain('FIELD_NAMED_TYPE_CHANGED');
    expect(findings).toMatchObject([
      { problem: 'The package changed from shop.v1 to shop.v2.', remedy: 'Keep the package shop.v1.' },
    ]);
  });

  it('treats a descriptor like its text', () => {
    const [text, descriptor] = [proto(ORDER), proto(proto(ORDER).text('serialized'))];
    expect([
      ...text.incompatibilities(descriptor, 'backward'),
      ...text.incompatibilities(descriptor, 'forward'),
    ]).toEqual([]);
  });

  it.each(['backward', 'forward'] as const)(
    'looks through references, and words a %s finding from old to new',
    (direction) => {
      const [older, newer] = ['int64', 'string'].map((type) =>
        proto(`${PROTO3} import "m.proto"; message A { lib.Money m = 1; }`, {
          'm.proto': proto(`${PROTO3} package lib; message Money { ${type} cents = 1; Money next = 2; }`),
        }),
      );
      expect(newer!.incompatibilities(older!, direction)).toEqual([
        {
          path: 'Money.cents',
          rule: 'FIELD_SCALAR_KIND_CHANGED',
          problem: 'The type of the field cents = 1 changed from int64 to string.',
          remedy: 'Keep the type int64, or give the field a new number and reserve 1.',
        },
      ]);
    },
  );
});
