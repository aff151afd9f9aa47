import { expect, test } from 'vitest';
import { runToCompletion } from '../../../src/base/steps.ts';
import { decode, decodeInSteps, encode, encodeInSteps } from '../../../src/wire/codec.ts';
import { Reader } from '../../../src/wire/reader.ts';
import { Writer } from '../../../src/wire/writer.ts';
import { goldenFiles, readGolden } from '../../support/golden.ts';
import { allSchemas } from '../../support/schemas.ts';

const schemas = await allSchemas();

test.each(goldenFiles('messages'))('the time-sliced codecs agree with the plain ones on messages/%s', (file) => {
  const vectors = readGolden<{ name: string; version: number; hex: string }>(`messages/${file}`);
  expect(vectors).not.toEqual([]);
  for (const { name, version, hex } of vectors) {
    const [schema, bytes] = [schemas.get(name)!, Buffer.from(hex, 'hex')];
    const value = decode(schema, version, bytes);
    expect(runToCompletion(decodeInSteps(schema, version, new Reader(bytes))), `${name} v${version}`).toEqual(value);
    const writer = new Writer();
    runToCompletion(encodeInSteps(schema, version, value, writer));
    expect(writer.toBuffer().toString('hex'), `${name} v${version}`).toBe(
      encode(schema, version, value).toString('hex'),
    );
  }
});
