/** The records from which the check makes its input. */

import { errorMessage } from '../../base/error-text.ts';
import { quoted } from '../../base/phrases.ts';
import type { Sample, SampleSource } from '../../toolkit/check/topic-feeder.ts';
import { type EncodedRecord, type Input, TYPED } from '../../toolkit/client/records/encoded-record.ts';
import { type Json, JsonNumber, parseExactJson, printExactJson } from '../../toolkit/json/exact-json.ts';
import { invalid } from '../../toolkit/public/errors.ts';
import { asUtf8 } from '../client/input/input-encoding.ts';
import { fromFormat } from '../client/produce/binary-input.ts';
import { splitJson } from '../client/produce/json-input.ts';
import { recordParser } from '../client/produce/record-input.ts';
import type { CheckArguments } from './check-arguments.ts';

type Flags = CheckArguments['flags'];

const PLACEHOLDER = '{id}';
const SAMPLES_MAX = 1000;
const DEPTH_MAX = 100;

const DEFAULT_NAME = 'The default input';

export function sampleSource(flags: Flags): SampleSource {
  const ofValue = (json: string, message: string | undefined): Sample => {
    const { headers } = recordParser({ header: flags.header ?? [] }, false, () => DEFAULT_NAME)(Buffer.from(json), 1)!;
    const valueInput = { form: 'decoded', ...(message !== undefined && { message }) } as const;
    // As in the default input, no two values have the same id.
    const record = (id: string) => ({
      key: null,
      value: withField(Buffer.from(json), ['id'], id),
      headers,
      valueInput,
    });
    return { name: DEFAULT_NAME, withId: (id) => withId(record(id), id, flags) };
  };
  return {
    read: (hasValueSchema) => readSamples(flags, hasValueSchema),
    ofValue: (flags.input ?? flags.value) === undefined ? ofValue : null,
  };
}

async function readSamples(flags: Flags, hasValueSchema: boolean): Promise<Sample[]> {
  const { input, value = '{"id":"{id}"}', header = [] } = flags;
  const samples: Sample[] = [];
  const add = (piece: Buffer, name: string): void => {
    const record = recordParser({ header, json: input !== undefined }, hasValueSchema, () => name)(piece, 1);
    if (record !== null) samples.push({ name, withId: (id) => withId(record, id, flags) });
  };
  if (input === undefined) add(Buffer.from(value), flags.value === undefined ? DEFAULT_NAME : '--value');
  else {
    try {
      const stream = process.getBuiltinModule('node:fs').createReadStream(input);
      const { pieces, isArray } = await splitJson(asUtf8(stream));
      let index = 0;
      for await (const group of pieces) {
        for (const piece of group) add(piece, isArray ? `records[${index++}]` : `line ${++index}`);
        if (samples.length > SAMPLES_MAX) throw invalid(`it has more than ${SAMPLES_MAX} records. A few are enough.`);
      }
    } catch (error) {
      throw invalid(`Cannot read --input ${quoted(input)}: ${errorMessage(error)}`);
    }
  }
  if (samples.length === 0) throw invalid(`${input === undefined ? '--value' : quoted(input)} holds no record.`);
  return samples;
}

/** A sample is sent many times, so the part that identifies it is replaced even if it has no placeholder. */
function withId(sample: EncodedRecord, id: string, flags: Flags): EncodedRecord {
  const filled = (bytes: Buffer | null): Buffer | null =>
    bytes && Buffer.from(bytes.toString('latin1').replaceAll(PLACEHOLDER, id), 'latin1');
  const isKeyTheId = (flags.id ?? 'key') === 'key' && flags.idHeader === undefined;
  const ownKey = isKeyTheId && !sample.key?.includes(PLACEHOLDER) ? null : sample.key;
  const keepsKey = flags.key === undefined && ownKey !== null;
  const key = filled(flags.key === undefined ? ownKey : Buffer.from(flags.key)) ?? Buffer.from(id);
  const headers = sample.headers
    .filter(([name, bytes]) => name !== flags.idHeader || bytes?.includes(PLACEHOLDER))
    .map(([name, bytes]) => [name, filled(bytes)] as const);
  if (flags.idHeader !== undefined && !headers.some(([name]) => name === flags.idHeader)) {
    headers.push([flags.idHeader, Buffer.from(id)]);
  }
  const path = /^value\.([\w.]+)$/.exec(flags.id ?? '')?.[1]?.split('.');
  const filledValue = (bytes: Buffer | null): Buffer | null => {
    const value = filled(bytes);
    return path && value ? withField(value, path, id) : value;
  };
  const filledInput = (input: Input | undefined, fill: typeof filled): Input | undefined =>
    input?.json === undefined ? input : { ...input, json: fill(input.json)! };
  return {
    key: fromFormat(key, flags.keyFormat, '--key-format: the key'),
    keyInput: keepsKey ? filledInput(sample.keyInput, filled) : TYPED,
    headers,
    value: filledValue(sample.value),
    valueInput: filledInput(sample.valueInput, filledValue),
  };
}

/** Leaves a value without that field as it is. The comparison then reports that it has no ID. */
function withField(value: Buffer, path: readonly string[], id: string): Buffer {
  let root: Json;
  try {
    root = parseExactJson(value.toString(), { depthMax: DEPTH_MAX });
  } catch {
    return value;
  }
  let parent: Json | undefined = root;
  for (const name of path.slice(0, -1)) parent = parent instanceof Map ? parent.get(name) : undefined;
  const field = path.at(-1)!;
  if (!(parent instanceof Map && parent.has(field))) return value;
  const old = parent.get(field);
  // The field had a placeholder.
  if (printExactJson(old!).includes(id)) return value;
  // A service may parse a UUID, so it stays one.
  const prefix = typeof old === 'string' && /^\w{8}(-\w{4}){3}-\w{12}$/.test(old) ? old.slice(0, -id.length) : '';
  parent.set(field, old instanceof JsonNumber ? new JsonNumber(id) : prefix + id);
  return Buffer.from(printExactJson(root));
}
