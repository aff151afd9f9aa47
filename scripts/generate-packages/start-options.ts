/** Generates `BrokerOptions`, the JSON Schema of ottla.yaml and the reference page from the table of start options. */
import { readFileSync } from 'node:fs';
import { PROJECT_SHAPE } from '../../src/local/project/fields.ts';
import { flagOf, isCallback, OPTION_ROWS, PLAIN_TYPES } from '../../src/local/start/option-table.ts';
import { languageOptionFiles } from './language-options.ts';
import type { Files } from './model.ts';
import { wrap } from './text.ts';

const TYPES: Readonly<Record<string, string>> = {
  ...PLAIN_TYPES,
  paths: 'readonly string[]',
  texts: 'readonly string[]',
  settings: 'Settings',
  topics: 'readonly (string | BrokerTopic)[]',
  schemas: 'Readonly<Record<string, NewSchema>>',
  snapshot: 'Snapshot | ExportedSnapshot',
  users: 'readonly BrokerUser[]',
  acls: 'readonly AclRule[]',
  authorizer: 'AuthorizerFunction',
  policies: 'Policies',
  logger: 'LogSink',
};
const MERGES = { 'by-name': 'Merged by name', append: 'Added' };

export function startOptionFiles(): Files {
  const options = OPTION_ROWS.filter(([, { flagOnly }]) => !flagOnly);
  const members = options
    .filter(([name]) => name !== 'brokers')
    .flatMap(([name, { type, description }]) => [
      '  /**',
      ...wrap(description!, '   * '),
      '   */',
      `  readonly ${name}?: ${TYPES[type]};`,
    ]);
  const rows = options.map(([name, row]) => {
    const merge = isCallback(row) || name === 'project' ? '' : row.merge ? MERGES[row.merge] : 'Replaces it';
    const meaning = `${row.description}${isCallback(row) ? ' Only JavaScript has it.' : ''}`;
    return `| \`${name}\` | ${row.flag ? `\`${flagOf(name)}\`` : ''} | ${meaning} | ${merge} |`;
  });
  const schema = {
    $schema: 'http://json-schema.org/draft-07/schema#',
    ...PROJECT_SHAPE,
    patternProperties: { '^(x-|\\$schema$)': {} },
  };
  return {
    ...languageOptionFiles(OPTION_ROWS),
    'ottla.schema.json': `${JSON.stringify(schema, null, 2)}\n`,
    ...afterMarker('src/local/broker-options.ts', [
      '/** The options of `Broker.start` for a single broker. Unknown options are rejected. */',
      'export interface BrokerOptions {',
      ...members,
      '}',
    ]),
    ...afterMarker('docs/reference/start-options.md', [
      "| Option | Flag | Meaning | Beside the file's value |\n| --- | --- | --- | --- |",
      ...rows,
      '\nThese [flags](flags.md#start) have no option of the same name:\n\n| Flag | Elsewhere |\n| --- | --- |',
      ...OPTION_ROWS.flatMap(([name, { flagOnly }]) => (flagOnly ? `| \`${flagOf(name)}\` | ${flagOnly} |` : [])),
    ]),
  };
}

function afterMarker(path: string, lines: readonly string[]): Files {
  const [written] = /^[\s\S]*?npm run generate. writes the rest.*/.exec(readFileSync(path, 'utf8'))!;
  return { [path]: `${written}\n\n${lines.join('\n')}\n` };
}
