// Confluent's serializers find the schemas of a folder, with their imports, when they may not register any.
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { preparePrograms, SCHEMA_FILES } from './clients/programs.ts';

const programs = await preparePrograms();
const EXTENSIONS = { AVRO: 'avsc', PROTOBUF: 'proto', JSON: 'json' };
const ORDER = { id: 1, customer: { name: 'Ann' } };
const LATEST = Object.keys(EXTENSIONS).map((type) => [type, 'write-latest']);

describe.skipIf(programs.kind === 'missing')(suiteTitle('a folder of schemas', programs), () => {
  test.each([
    ['python', [['AVRO', 'write-known'], ['JSON', 'write-known'], ...LATEST]],
    ['confluent-js', LATEST],
  ])('%s writes with auto.register.schemas=false', async (client, cases) => {
    const { path: schemaDir, remove } = temporaryFolder('schema-folder');
    onTestFinished(remove);
    for (const [type, extension] of Object.entries(EXTENSIONS)) {
      copyFileSync(join(SCHEMA_FILES, `customer.${extension}`), join(schemaDir, `customer.${extension}`));
      copyFileSync(join(SCHEMA_FILES, `order-1.${extension}`), join(schemaDir, `${type}-value.${extension}`));
    }
    const kafka = await Broker.start({ port: 0, ephemeral: true, schemaDir });
    onTestFinished(() => kafka.stop());
    const loaded = await kafka.schemas();
    const { commands, descriptors } = toolsOf(programs);
    const [program, ...args] = [...commands[client], kafka.schemaRegistryUrl, '', '', SCHEMA_FILES, descriptors];
    const input = cases.map(([type, action]) => `${action}\t${type}\t${type}\t1\t${JSON.stringify(ORDER)}\n`).join('');
    const lines = (await runOrThrow(program, args, { input })).trimEnd().split('\n');
    expect(lines).toEqual(cases.map(() => expect.stringMatching(/^00/)));
    await kafka.produce(
      'all',
      lines.map((hex) => ({ value: Buffer.from(hex, 'hex') })),
    );
    expect(await kafka.records('all', { decode: true })).toMatchObject(cases.map(() => ({ decodedValue: ORDER })));
    expect(await kafka.schemas()).toEqual(loaded);
  });
});
