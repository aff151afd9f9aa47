// Checks the hand-written start options of the language packages against the table, without their toolchains.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { languageOptionFiles } from '../../scripts/generate-packages/language-options.ts';
import { isCallback, OPTION_ROWS, PLAIN_TYPES, START_OPTIONS } from '../../src/local/start/option-table.ts';

const read = (path) => readFileSync(`packages/${path}`, 'utf8');
const java = (module, name) => read(`java/ottla-${module}/src/main/java/dev/ottla/${module}/${name}.java`);
const names = OPTION_ROWS.filter(([, row]) => !row.flagOnly && !isCallback(row)).map(([name]) => name);

test('Java and Go send exactly the options of the table', () => {
  const builder = read('java/ottla/src/main/java/dev/ottla/Ottla.java');
  expect(new Set(builder.match(/(?<=\b(set|json\.put)\(")\w+/g))).toEqual(new Set(names));
  const go = read('go/ottlatest/options.go') + read('go/ottlatest/options_gen.go');
  const structs = go.match(/^type \w+Options struct.*?^}/gms)!.join();
  expect(structs.match(/(?<=json:")\w+/g)!.sort()).toEqual(names.toSorted());
});

test.each([
  ['count', 'int', 'int', 'int'],
  ['boolean', 'bool', 'boolean', 'bool'],
  ['text', 'str', 'String', 'string'],
  ['path', 'FilePath', 'Path', 'string'],
  ['paths', 'Iterable[FilePath]', 'Path...', '...string'],
  ['texts', 'Iterable[str]', 'String...', '...string'],
] as const)('a new %s row reaches every language', (type, inPython, inJava, inGo) => {
  const row = { type, description: 'A test.' };
  const [python, builder, go] = Object.values(languageOptionFiles(Object.entries({ myOption: row, replicas: row })));
  expect(python).toContain(`my_option: ${inPython} | None = None,`);
  expect(python).toMatch(/"myOption": .*my_option/);
  expect(builder).toContain(`public Builder myOption(${inJava} myOption)`);
  expect(go).toContain(`func MyOption(value ${inGo}) Option`);
  expect(go).toContain('func WithReplicas(');
});

test.each([
  ['OttlaTest', 'junit', ['SharedBroker'], 'partitions replicas'],
  [
    'EmbeddedOttla',
    'spring',
    ['StartOptions', 'AnnotatedBroker'],
    `value count ports partitions brokerProperties brokerPropertiesLocation bootstrapServersProperty adminTimeout
    zeroBasedIds logLevel startTimeout controlledShutdown kraft zookeeperPort zkConnectionTimeout zkSessionTimeout`,
  ],
])('each option of @%s has the type of its row, and is passed on', (annotation, module, readers, others) => {
  const notOptions = `${others} reset resetSchemas keepTopics customizers`.split(/\s+/);
  const code = readers.map((name) => java(module, name)).join('\n');
  const attributes = [...java(module, annotation).matchAll(/(\S+) (\w+)\(\) default/g)];
  expect(attributes.length).toBeGreaterThan(notOptions.length);
  for (const [, type, name] of attributes.filter(([, , each]) => !notOptions.includes(each))) {
    expect(names).toContain(name);
    expect(code).toContain(`.${name}()`);
    const plain = PLAIN_TYPES[START_OPTIONS[name].type];
    if (plain === undefined) continue;
    expect(type, name).toBe({ boolean: 'boolean', number: 'int', string: 'String' }[plain]);
    expect(code).toMatch(new RegExp(`\\.${name}\\(\\)[^;]*(builder\\.|broker\\.|Builder::)${name}\\b`));
  }
});

test('the annotations and the container take any other option through the builder', () => {
  expect(java('junit', 'OttlaTest')).toContain('Consumer<Ottla.Builder>>[] customizers()');
  expect(java('spring', 'EmbeddedOttla')).toContain('Consumer<Ottla.Builder>>[] customizers()');
  expect(java('testcontainers', 'OttlaContainer')).toContain('withOptions(Consumer<Ottla.Builder>');
});
