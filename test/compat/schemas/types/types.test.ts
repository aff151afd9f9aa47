// A value in each language's usual type gets the bytes of the official serializer, or is refused with its field.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { firstMissing, JAVA_REQUIREMENTS, suiteTitle } from '../../../support/toolchain.ts';
import { oracle, protoc } from '../protoc.ts';
import { PROGRAMS } from './programs.ts';
import { inRecord, ROWS, schemaOf } from './table.ts';

const what = await firstMissing([...JAVA_REQUIREMENTS, { what: 'go', command: 'go', args: ['version'] }]);
const toolchain = what === null ? protoc : ({ kind: 'missing', what } as const);
const LANGUAGES = ['node', 'python', 'java', 'go'] as const;

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('the table of types', toolchain), () => {
  const folder = temporaryFolder('types');
  const printed: Record<string, string> = { node: '' };
  const official: string[] = [];
  let kafka: Broker;

  beforeAll(async () => {
    kafka = await Broker.start({ port: 0, ephemeral: true });
    for (const [index, row] of ROWS.entries()) {
      await kafka.createTopic(`row-${index}`);
      await kafka.registerSchema(`row-${index}-value`, schemaOf(row));
      for (const options of row.node === undefined ? [] : [{}, { valueSchema: `row-${index}-value` }]) {
        await kafka.produce(`row-${index}`, [{ key: 'node', value: inRecord(row.node) }], options).catch((error) => {
          printed['node'] += `${index} ${error.message}\n`;
        });
      }
    }
    await Promise.all(
      Object.entries(PROGRAMS).map(async ([language, run]) => {
        printed[language] = await run(folder.path, kafka.bootstrapServers);
      }),
    );

    for (const [, index, hex] of printed['java']!.matchAll(/^official (\d+) (.*)$/gm)) official[Number(index)] = hex!;
    const messages = ROWS.filter(({ json, refusal }) => json !== undefined && !refusal);
    const results = await oracle(
      messages.map((row) => ({
        text: schemaOf(row).schema,
        message: 'R',
        json: JSON.stringify(inRecord(row.json)),
        bytes: '',
      })),
    );
    // The index path of the first message is one zero byte.
    for (const [index, row] of messages.entries())
      official[ROWS.indexOf(row)] = `00${Buffer.from(results[index]!.bytes, 'base64').toString('hex')}`;
  }, 900_000);

  afterAll(async () => {
    await kafka?.stop();
    folder.remove();
  });

  const cases = ROWS.flatMap((row, index) =>
    LANGUAGES.filter((language) => row[language] !== undefined).map((language) => ({ row, index, language })),
  );
  for (const { row, index, language } of cases) {
    const verb = row.refusal ? 'refuses' : 'writes';
    test(`${language} ${verb} ${row[language]} as ${JSON.stringify(row.type)} (row ${index})`, async () => {
      const errors = printed[language]!.split('\n').filter((line) => line.startsWith(`${index} `));
      const records = await kafka.records(`row-${index}`, { filter: (record) => `${record.key}` === language });
      const payloads = records.map(({ value }) => value!.toString('hex', 5));

      if (row.refusal === undefined) {
        expect({ errors, payloads }).toEqual({ errors: [], payloads: [official[index], official[index]] });
        return;
      }
      expect({ errors, payloads }).toEqual({ errors: Array(2).fill(expect.stringMatching(row.refusal)), payloads: [] });
      for (const error of errors) expect(error).toMatch(/[./](plain|choice|list|map)\b/);
    });
  }
});
