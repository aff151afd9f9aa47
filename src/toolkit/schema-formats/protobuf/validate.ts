/** The rules of protoc. Confluent's registry enforces few of them, so the others only cause a warning. */
import { quoted } from '../../../base/phrases.ts';
import { SchemaError } from '../parsed-schema.ts';
import { valueOfConstant } from './constants.ts';
import {
  type EnumType,
  type Field,
  isMessage,
  isPackable,
  type LinkedFile,
  type MessageType,
  typeNameOf,
} from './linked-file.ts';
import {
  booleanOption,
  FIELD_NUMBER_MAX,
  type OptionValue,
  optionValue,
  type Range,
  type Reserved,
} from './proto-file.ts';

/** Returns the warning, if there is one. Throws a SchemaError if a label does not suit the syntax. */
export function validate(file: LinkedFile): string | undefined {
  for (const { node, fullName } of file.node.syntax === 'proto3' ? file.fields.values() : []) {
    if (node.label === 'required')
      throw new SchemaError(`The field ${fullName} cannot be required in proto3. Remove the label.`);
  }
  try {
    checkFile(file);
    return undefined;
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    return `protoc would refuse this schema. ${error.message}`;
  }
}

function checkFile(file: LinkedFile): void {
  if (file.problem !== undefined) throw new SchemaError(file.problem);
  if (/-|(^|\.)\d/.test(file.node.package)) {
    throw new SchemaError(`The package ${file.node.package} has a hyphen, or a part that begins with a digit.`);
  }
  const isProto3 = file.node.syntax === 'proto3';
  checkUnique(
    file.node.imports.map(({ path }) => path),
    (path) => `The file ${path} is imported twice.`,
  );
  for (const service of file.node.services) {
    checkUnique(
      service.methods.map(({ name }) => name),
      (name) => `The method ${name} of ${service.name} is defined twice.`,
    );
  }
  for (const message of file.types.values()) checkMessage(message, isProto3);
  for (const type of file.enums) checkEnum(type);
  const extensions = new Map<MessageType, Field[]>();
  for (const field of file.fields.values()) {
    const problem = fieldProblem(field) ?? (isProto3 ? proto3Problem(field) : null);
    if (problem !== null) throw new SchemaError(`The field ${field.fullName} ${problem}.`);
    if (field.extendee !== null) extensions.getOrInsertComputed(field.extendee, () => []).push(field);
  }
  for (const [extendee, fields] of extensions) checkExtensions(extendee, fields);
}

/** `messageOf` gets the repeated name in quotes. */
function checkUnique(names: readonly string[], messageOf: (name: string) => string): Set<string> {
  const seen = new Set<string>();
  for (const name of names) {
    if (seen.has(name)) throw new SchemaError(messageOf(quoted(name)));
    seen.add(name);
  }
  return seen;
}

function fieldProblem({ node, type, number, isRepeated, extendee }: Field): string | null {
  if (number >= 19_000 && number <= 19_999) return `has the number ${number}, but Protobuf reserves 19000 to 19999`;
  if (extendee !== null && node.label === 'required') return 'is an extension, so it cannot be required';
  if (booleanOption(node.options, 'packed') === true && !(isRepeated && isPackable(type))) {
    return 'cannot be packed, because only repeated numbers, bools and enums can';
  }
  const jsonName = optionValue(node.options, 'json_name');
  if (jsonName !== undefined && jsonName.kind !== 'string') return 'must have a string as its json_name';
  const constant = optionValue(node.options, 'default');
  if (constant === undefined) return null;
  if (isRepeated || isMessage(type)) return 'cannot have a default, because it is repeated or a message';
  return fitsAsDefault(type, constant) ? null : `has a default that does not fit its type ${typeNameOf(type)}`;
}

/** A default has fewer spellings than a value in an aggregate option. */
function fitsAsDefault(type: Exclude<Field['type'], MessageType>, constant: OptionValue): boolean {
  if (constant.kind === 'string') return type === 'string' || type === 'bytes';
  if (constant.kind !== 'word') return false;
  if (type === 'bool') return constant.text === 'true' || constant.text === 'false';
  return typeof type === 'string' ? valueOfConstant(type, constant) !== null : type.numbers.has(constant.text);
}

function proto3Problem({ node, type, extendee }: Field): string | null {
  if (node.group !== null) return 'cannot be a group in proto3. Use a message';
  if (optionValue(node.options, 'default') !== undefined) return 'cannot have a default in proto3';
  if (typeof type !== 'string' && type.kind === 'enum' && type.isClosed)
    return `cannot use the proto2 enum ${type.fullName} in proto3`;
  if (extendee !== null && !/^google\.protobuf\.\w+Options$/.test(extendee.fullName)) {
    return `cannot extend ${extendee.fullName}, because proto3 allows extensions only for options`;
  }
  return null;
}

function checkMessage({ fullName, node, fields, fieldsByJsonName }: MessageType, isProto3: boolean): void {
  const empty = node.oneofs.find((oneof) => oneof.fields.length === 0);
  if (empty !== undefined) throw new SchemaError(`The oneof ${fullName}.${empty.name} must have at least one field.`);
  const ranges = node.extensions.flatMap((statement) => statement.ranges);
  if (isProto3 && ranges.length > 0)
    throw new SchemaError(`The message ${fullName} cannot have extension ranges in proto3.`);
  if (
    booleanOption(node.options, 'message_set_wire_format') !== true &&
    ranges.some(({ to }) => to > FIELD_NUMBER_MAX)
  ) {
    throw new SchemaError(`The extension ranges of ${fullName} must end at or below ${FIELD_NUMBER_MAX}.`);
  }
  checkReserved(
    fullName,
    node.reserved,
    Array.from(fields.values(), (field) => field.node),
    ranges,
  );
  for (const field of isProto3 ? fields.values() : []) {
    const other = fieldsByJsonName.get(field.jsonName)!;
    if (other === field) continue;
    throw new SchemaError(
      `The fields ${field.key} and ${other.key} of ${fullName} both have the JSON name ${quoted(field.jsonName)}.`,
    );
  }
}

function checkEnum({ fullName, node, names, isClosed }: EnumType): void {
  if (!isClosed && node.values[0]!.number !== 0) {
    throw new SchemaError(`The first value of the enum ${fullName} must be 0 in proto3, because it is the default.`);
  }
  const alias = node.values.find(({ name, number }) => names.get(number) !== name);
  const allowsAlias = booleanOption(node.options, 'allow_alias') === true;
  if (alias !== undefined && !allowsAlias) {
    throw new SchemaError(
      `The values ${names.get(alias.number)} and ${alias.name} of ${fullName} both have the number ${alias.number}. Change one, or add "option allow_alias = true;".`,
    );
  }
  if (alias === undefined && allowsAlias)
    throw new SchemaError(`The enum ${fullName} has no aliases, so it cannot have the option allow_alias.`);
  checkReserved(fullName, node.reserved, node.values, []);
}

function checkReserved(
  owner: string,
  reserved: readonly Reserved[],
  members: readonly { name: string; number: number }[],
  extensionRanges: readonly Range[],
): void {
  const items = reserved.flat();
  const names = checkUnique(
    items.filter((item) => typeof item === 'string'),
    (name) => `The name ${name} is reserved twice in ${owner}.`,
  );
  const named = members.find(({ name }) => names.has(name));
  if (named !== undefined) throw new SchemaError(`The name of ${owner}.${named.name} is reserved.`);
  const ranges = [...items.filter((item) => typeof item !== 'string'), ...extensionRanges].sort(
    (a, b) => a.from - b.from,
  );
  const overlap = ranges.find(({ from }, index) => index > 0 && from <= ranges[index - 1]!.to);
  if (overlap !== undefined) throw new SchemaError(`The number ${overlap.from} is in two ranges of ${owner}.`);
  const numbered = members.find(({ number }) => contains(ranges, number));
  if (numbered !== undefined) {
    throw new SchemaError(
      `The number ${numbered.number} of ${owner}.${numbered.name} is reserved, or is in an extension range.`,
    );
  }
}

function checkExtensions(extendee: MessageType, fields: readonly Field[]): void {
  const ranges = extendee.node.extensions.flatMap((statement) => statement.ranges).sort((a, b) => a.from - b.from);
  const numbers = new Set<number>();
  for (const { fullName, number } of fields) {
    const start = `The extension ${fullName} has the number ${number}, which`;
    if (!contains(ranges, number)) throw new SchemaError(`${start} is in no extension range of ${extendee.fullName}.`);
    if (numbers.has(number)) throw new SchemaError(`${start} another extension of ${extendee.fullName} has too.`);
    numbers.add(number);
  }
}

/** The ranges must be sorted and disjoint. */
function contains(ranges: readonly Range[], number: number): boolean {
  let [low, high] = [0, ranges.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (ranges[middle]!.to < number) low = middle + 1;
    else high = middle;
  }
  return low < ranges.length && ranges[low]!.from <= number;
}
