/** Decodes Avro's binary encoding straight to JSON text, which keeps every digit and builds no objects. */
import { counted } from '../../../base/phrases.ts';
import { parseExactJson } from '../../json/exact-json.ts';
import { scaledText } from '../decimal-numbers.ts';
import { DECODED_LENGTH_MAX, DEPTH_MAX, type DecodedValue, type DecodeOptions, ValueError } from '../parsed-schema.ts';
import {
  type AvroType,
  branchName,
  type FixedType,
  type PrimitiveType,
  type RecordType,
  type UnionType,
} from './avro-types.ts';
import { BinaryReader, damaged } from './binary-reader.ts';
import { bigDecimalText, DECIMAL_BYTES_MAX, decimalText, isBigDecimal } from './decimals.ts';
import { Encoder } from './encode-value.ts';
import { Mismatch } from './mismatch.ts';
import { isDurationType, timeTextOf, timeTypeOf } from './time-types.ts';
import { type Shape, UnionPlan } from './union-plan.ts';

/** Nulls and empty records take no bytes, so a few bytes could otherwise stand for millions of values. */
const VALUES_BASE = 50_000;
const VALUES_PER_BYTE = 16;
/** Bounds the characters and the steps that are spent on finding out whether unions need their wrappers. */
const TRIAL_WORK_BASE = 10_000;
const TRIAL_WORK_PER_BYTE = 32;
const TRIAL_WORK_MAX = 2_000_000;

/** `times` formats dates and times. `logical` also formats durations and big-decimals, and unwraps the scalars of unions. */
type Formatting = 'none' | 'times' | 'logical';

/**
 * A formatted value keeps its plain form until the end, so that unions get the same wrappers as without formatting. The
 * two forms are delimited by tabs, which occur nowhere else in the text.
 */
const BOTH_FORMS = /\t([^\t]+)\t([^\t]+)\t/g;
const BOTH_FORMS_LENGTH_MAX = 64;
const bothForms = (plain: string, formatted: string): string => `\t${plain}\t${formatted}\t`;

/** Holds the JSON text before each field's value, such as `,"total":`. */
let labelsByRecord: WeakMap<RecordType, readonly string[]> | undefined;

export function decodeValue(type: AvroType, bytes: Buffer, options: DecodeOptions = {}): DecodedValue {
  const formatting = options.logical ? 'logical' : options.formatTimes ? 'times' : 'none';
  try {
    const json = new Decoder(bytes, formatting).document(type);
    if (formatting === 'none' || !json.includes('\t')) return { json };
    const formatted = json.replace(BOTH_FORMS, '$2');
    return formatting === 'times'
      ? { json: formatted }
      : { json: json.replace(BOTH_FORMS, '$1'), logicalJson: formatted };
  } catch (error) {
    throw error instanceof Mismatch ? error.toError() : error;
  }
}

class Decoder {
  readonly #in: BinaryReader;
  readonly #formatting: Formatting;
  #valuesLeft: number;
  /** The length of the text so far. A part is counted when it is made, so that nested parts are counted once. */
  #length = 0;
  #trialWorkLeft: number;
  #encoder: Encoder | undefined;

  constructor(bytes: Buffer, formatting: Formatting) {
    this.#formatting = formatting;
    this.#in = new BinaryReader(bytes);
    this.#valuesLeft = VALUES_BASE + VALUES_PER_BYTE * bytes.length;
    this.#trialWorkLeft = Math.min(TRIAL_WORK_BASE + TRIAL_WORK_PER_BYTE * bytes.length, TRIAL_WORK_MAX);
  }

  document(type: AvroType): string {
    const { length } = this.#in.bytes;
    // The serializers write top-level bytes without their length.
    const json = type.kind === 'bytes' ? this.#bytes(length, type) : this.#value(type, 0);
    const rest = length - this.#in.position;
    if (rest > 0) throw new ValueError('', `is followed by ${counted(rest, 'byte')} that the schema does not describe`);
    return json;
  }

  #value(type: AvroType, depth: number): string {
    if (--this.#valuesLeft < 0) throw new ValueError('', 'has too many values that take no bytes, such as nulls');
    const input = this.#in;

    switch (type.kind) {
      case 'string':
        return this.#text(input.size(), 'utf8');
      case 'long':
        return this.#integer(type, input.long());
      case 'int':
        return this.#integer(type, input.int());
      case 'union':
        return this.#union(type, depth);
      case 'record':
        return this.#record(type, deeper(depth));
      case 'null':
        return this.#counted('null');
      case 'double':
        return this.#counted(doubleText(input.bytes.readDoubleLE(input.skip(8))));
      case 'float':
        return this.#counted(floatText(input.bytes.readFloatLE(input.skip(4))));
      case 'boolean': {
        const byte = input.byte();
        if (byte > 1) throw damaged(`has the byte ${byte}, which is not a boolean`);
        return this.#counted(byte === 1 ? 'true' : 'false');
      }
      case 'enum': {
        const index = input.int();
        const symbol = type.symbols[index];
        if (symbol === undefined)
          throw damaged(`has the index ${index}, but the enum has ${counted(type.symbols.length, 'symbol')}`);
        return this.#counted(JSON.stringify(symbol));
      }
      case 'array':
      case 'map':
        return this.#items(type.element, type.kind === 'map', deeper(depth));
      case 'bytes':
        return this.#bytes(input.size(), type);
      case 'fixed':
        return this.#bytes(type.size, type);
    }
  }

  #integer(type: PrimitiveType, value: number | bigint): string {
    const time = this.#formatting === 'none' ? null : timeTypeOf(type);
    const text = time && timeTextOf(BigInt(value), time);
    return this.#counted(text === null ? String(value) : bothForms(String(value), `"${text}"`));
  }

  #counted(text: string): string {
    this.#length += text.length;
    if (this.#length > DECODED_LENGTH_MAX) throw tooLong();
    return text;
  }

  #text(size: number, encoding: 'utf8' | 'latin1'): string {
    if (size > DECODED_LENGTH_MAX && size <= this.#in.bytes.length) throw tooLong();
    return this.#counted(this.#in.quoted(size, encoding));
  }

  #bytes(size: number, type: PrimitiveType | FixedType): string {
    const [{ decimal }, start] = [type, this.#in.position];
    if (decimal === null) {
      const json = this.#text(size, 'latin1');
      const text = this.#formatting === 'logical' && logicalText(type, this.#in.bytes.subarray(start, start + size));
      return text ? bothForms(json, `"${text}"`) : json;
    }
    this.#in.skip(size);
    if (size > DECIMAL_BYTES_MAX) throw damaged(`is a decimal of more than ${DECIMAL_BYTES_MAX} bytes`);
    return this.#counted(`"${decimalText(this.#in.bytes, start, start + size, decimal.scale)}"`);
  }

  #record(type: RecordType, depth: number): string {
    const { fields } = type;
    const labels = labelsOf(type);
    let json = '';
    let index = 0;
    try {
      for (; index < fields.length; index++)
        json += this.#counted(labels[index]!) + this.#value(fields[index]!.type, depth);
    } catch (error) {
      throw error instanceof Mismatch ? error.at(fields[index]!.name) : error;
    }
    return json + this.#counted(index === 0 ? '{}' : '}');
  }

  #items(element: AvroType, isMap: boolean, depth: number): string {
    let json = this.#counted(isMap ? '{' : '[');
    let index = 0;
    for (let count = this.#in.blockCount(); count > 0; count = this.#in.blockCount()) {
      for (; count > 0; count--, index++) {
        if (index > 0) json += this.#counted(',');
        const key = isMap ? this.#text(this.#in.size(), 'utf8') : null;
        if (key !== null) json += key + this.#counted(':');
        try {
          json += this.#value(element, depth);
        } catch (error) {
          throw error instanceof Mismatch ? error.at(key === null ? index : String(JSON.parse(key))) : error;
        }
      }
    }
    return json + this.#counted(isMap ? '}' : ']');
  }

  #union(union: UnionType, depth: number): string {
    const index = this.#in.int();
    const branch = union.branches[index];
    if (branch === undefined)
      throw damaged(`has the index ${index}, but the last branch of the union is ${union.branches.length - 1}`);
    // A union has at most one branch of each of these kinds, and it is the first candidate for their values.
    if (branch.kind === 'null' || branch.kind === 'boolean' || branch.kind === 'array')
      return this.#value(branch, depth);
    const plan = UnionPlan.of(union);
    let json: string;
    if (branch.kind === 'record' || branch.kind === 'map') {
      const isPlain =
        branch.kind === 'record'
          ? plan.isDistinctRecord(index, branch)
          : plan.candidates.object[0] === index && !this.#mapResemblesWrapper(plan);
      if (isPlain) return this.#value(branch, depth);
      json = this.#value(branch, deeper(depth));
    } else {
      json = this.#value(branch, depth);
      if (plan.candidates[scalarShape(branch, json)][0] === index) return json;
      deeper(depth);
    }
    if (this.#encodesBack(union, index, json)) return json;
    const wrapped = this.#counted(`{${JSON.stringify(branchName(branch))}:`) + json + this.#counted('}');
    if (this.#formatting !== 'logical' || branch.kind === 'record' || branch.kind === 'map') return wrapped;
    return bothForms(wrapped.replace(BOTH_FORMS, '$1'), json.replace(BOTH_FORMS, '$2'));
  }

  /** Looks ahead for a map whose first block has one key, which is the name of a branch. */
  #mapResemblesWrapper(plan: UnionPlan): boolean {
    const input = this.#in;
    const start = input.position;
    let resembles = false;
    if (input.blockCount() === 1) {
      const keyStart = input.skip(input.size());
      resembles = plan.wrappers.has(input.bytes.toString('utf8', keyStart, input.position));
    }
    input.position = start;
    return resembles;
  }

  /** A wrapper is always correct, so this returns false once the trials have used up their work. */
  #encodesBack(union: UnionType, index: number, text: string): boolean {
    const mayFit = text.length <= BOTH_FORMS_LENGTH_MAX * this.#trialWorkLeft;
    const json = this.#formatting !== 'none' && mayFit ? text.replace(BOTH_FORMS, '$1') : text;
    if (json.length > this.#trialWorkLeft) return false;
    this.#encoder ??= new Encoder(this.#trialWorkLeft);
    this.#trialWorkLeft -= json.length;
    try {
      return this.#encoder.plainBranchOf(union, parseExactJson(json, { depthMax: DEPTH_MAX })) === index;
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      this.#trialWorkLeft = 0;
      return false;
    }
  }
}

/** A duration gets Protobuf's form, which has no months. */
function logicalText(type: AvroType, bytes: Buffer): string | null {
  if (isBigDecimal(type)) return bigDecimalText(bytes);
  if (!isDurationType(type) || bytes.readUInt32LE(0) > 0) return null;
  return `${scaledText(BigInt(bytes.readUInt32LE(4)) * 86_400_000n + BigInt(bytes.readUInt32LE(8)), 3)}s`;
}

function deeper(depth: number): number {
  if (depth >= DEPTH_MAX) throw new ValueError('', `has more than ${DEPTH_MAX} levels of nesting`);
  return depth + 1;
}

function tooLong(): ValueError {
  return new ValueError('', `takes more than ${DECODED_LENGTH_MAX} characters as JSON`);
}

function labelsOf(type: RecordType): readonly string[] {
  labelsByRecord ??= new WeakMap();
  let labels = labelsByRecord.get(type);
  if (labels === undefined) {
    labels = type.fields.map(({ name }, index) => [index === 0 ? '{' : ',', JSON.stringify(name), ':'].join(''));
    labelsByRecord.set(type, labels);
  }
  return labels;
}

function scalarShape({ kind }: AvroType, json: string): Shape {
  if (kind === 'int' || kind === 'long') return 'integer';
  if ((kind !== 'float' && kind !== 'double') || json.startsWith('"')) return 'string';
  return /[.e]/.test(json) ? 'fraction' : 'integer';
}

function doubleText(value: number): string {
  if (!Number.isFinite(value)) return `"${value}"`;
  return Object.is(value, -0) ? '-0' : String(value);
}

/** Prints 0.1 instead of 0.10000000149011612, which is the same float. Nine digits identify any float. */
function floatText(value: number): string {
  if (!Number.isFinite(value) || value === 0) return doubleText(value);
  for (let digits = 6; ; digits++) {
    const rounded = Number(value.toPrecision(digits));
    if (Math.fround(rounded) === value) return String(rounded);
  }
}
