import { expect, test } from 'vitest';
import { parseSchemaFile, readSchemaFile } from '../../../src/local/schema-file.ts';

const TEXT = '\n// Größe\nsyntax = "proto3";\nmessage A {}';
const utf16 = (text: string) => Buffer.from(text, 'utf16le');

test.each([
  ['a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['CRLF', Buffer.from(TEXT.replaceAll('\n', '\r\n'))],
  ['doubled carriage returns', Buffer.from(TEXT.replaceAll('\n', '\r\r\n'))],
  ['only carriage returns', Buffer.from(TEXT.replaceAll('\n', '\r'))],
  ['UTF-16', utf16(`\ufeff${TEXT}\r\n`)],
  ['big-endian UTF-16', utf16(`\ufeff${TEXT}`).swap16()],
])('a file with %s keeps its text and its line numbers', (_, bytes) => {
  expect(parseSchemaFile('A.PROTO', bytes)).toEqual({ type: 'PROTOBUF', schema: TEXT });
});

test('a .json file is Avro only if JSON Schema could not have its type', () => {
  const typeOf = (text: string) => parseSchemaFile('a.json', Buffer.from(text)).type;
  expect(['{"type":"record"}', '{"type":"string"}', 'true'].map(typeOf)).toEqual(['AVRO', 'JSON', 'JSON']);
  expect(parseSchemaFile('a.json', Buffer.from('"int"'), 'AVRO').type).toBe('AVRO');
});

test.each([
  ['a.avsc', Buffer.from('\r\n{\r\n  "type": "int",\r\n}'), /a\.avsc is not valid JSON.*line 4, column 1/],
  ['a.proto', Buffer.from(TEXT, 'latin1'), /a\.proto, line 2: the text is not valid UTF-8/],
  ['a.proto', Buffer.of(0xff, 0xfe, 0, 0, 0x61, 0, 0, 0), /a\.proto, line 1: the text has a NUL.*Save it as UTF-8/],
  ['a.avsc', Buffer.from('\ufeff\n'), /a\.avsc is empty/],
  ['a.avsc', Buffer.alloc(1024 * 1024 + 1, '1'), /a\.avsc is longer than 1048576 characters/],
  ['a.json', Buffer.from('{"schema":"\\"int\\""}'), /jq -r \.schema/],
  ['a.avdl', Buffer.from('protocol A {}'), /a\.avdl is Avro IDL\. Convert it to \.avsc/],
  ['a.txt', Buffer.from('"int"'), /a\.txt.*--type/],
])('%s is refused with the cause (%#)', (path, bytes, message) => {
  expect(() => parseSchemaFile(path, bytes)).toThrow(message);
});

test('a missing file and a directory are named', () => {
  expect(() => readSchemaFile('missing.avsc')).toThrow(`missing.avsc: there is no such file in ${process.cwd()}`);
  expect(() => readSchemaFile('/missing/a.avsc')).toThrow(/there is no such file(?! in)/);
  expect(() => readSchemaFile(import.meta.dirname)).toThrow('it is a directory');
});
