/** Generates the data types and the plain methods of the Go module. */
import { readdirSync, readFileSync } from 'node:fs';
import { brokerMethod, kafkaMethods } from './go/methods.ts';
import { HAND_WRITTEN } from './go/names.ts';
import { sourceFile } from './go/syntax.ts';
import { GoTypes } from './go/types.ts';
import type { Api, Files } from './model.ts';

const FOLDER = 'packages/go/ottlatest';

export function goFiles(api: Api): Files {
  const handWritten = readdirSync(FOLDER)
    .filter((name) => /(?<!_gen|_test)\.go$/.test(name))
    .sort()
    .map((name) => readFileSync(`${FOLDER}/${name}`, 'utf8').replaceAll('\r\n', '\n'))
    .join('\n');
  const types = new GoTypes(api, handWritten);
  const plain = api.operations.filter(({ name }) => !HAND_WRITTEN.includes(name));
  const methods = plain.map((operation) => brokerMethod(operation, types));
  return {
    [`${FOLDER}/constants_gen.go`]: sourceFile(types.constants()),
    [`${FOLDER}/types_gen.go`]: sourceFile([...types.structs.values()]),
    [`${FOLDER}/broker_gen.go`]: sourceFile(methods),
    [`${FOLDER}/kafka_gen.go`]: sourceFile(kafkaMethods([...methods, handWritten].join('\n'))),
  };
}
