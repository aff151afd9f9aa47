/** Generates the start options of Python, Java and Go from the table. */
import { readdirSync, readFileSync } from 'node:fs';
import { isCallback, PLAIN_TYPES, type StartOption } from '../../src/local/start/option-table.ts';
import { aligned, exported, sentence, sourceFile, tag } from './go/syntax.ts';
import { identifier as javaName, method, pathOf } from './java/source.ts';
import type { Files } from './model.ts';
import { docstring, identifier, inPythonTerms } from './python/syntax.ts';
import { wrap } from './text.ts';

type Option = { name: string; type: string; doc: string };

/** The table's descriptions of these name defaults or methods that only JavaScript has. */
const DOCS: Record<string, string> = {
  project: "Reads an ottla.yaml file. The other options take precedence, and the file's port and storage do not apply.",
  brokers: 'Starts a cluster with IDs from 1. Only the brokers of a cluster, even of one, can be killed and restarted.',
  port: 'The port, from which those of a cluster count up. The default is 0, which takes free ports.',
  dataDir: 'Keeps the data in a directory instead of in memory. An empty directory is formatted.',
  ephemeral: 'Whether the data is only in memory. That is the default without `dataDir`.',
  users: 'Requires a SASL login. It maps names to passwords.',
  tls: 'Encrypts all connections, with a certificate from a generated CA.',
};
const TYPES: Record<string, { python: string; java: string; go: string }> = {
  boolean: { python: 'bool', java: 'boolean', go: 'bool' },
  number: { python: 'int', java: 'int', go: 'int' },
  string: { python: 'str', java: 'String', go: 'string' },
  path: { python: 'FilePath', java: 'Path', go: 'string' },
  paths: { python: 'Iterable[FilePath]', java: 'Path...', go: '[]string' },
  texts: { python: 'Iterable[str]', java: 'String...', go: '[]string' },
};
const PYTHON_ENCODED: Record<string, [annotation: string, encoder: string]> = {
  path: ['FilePath', 'encode_path'],
  paths: ['Iterable[FilePath]', 'encode_texts'],
  texts: ['Iterable[str]', 'encode_texts'],
  settings: ['Settings', 'exact_settings'],
  topics: ['Iterable[str | NewTopic]', 'encode_topics'],
  schemas: ['Mapping[str, NewSchema]', 'encode_schemas'],
  snapshot: ['ExportedSnapshot | FilePath', 'encode_snapshot'],
  users: ['Mapping[str, str]', 'encode_users'],
  acls: ['AclRules', 'None if acls is None else encode_acls'],
};
/** These only turn a feature on. Any other boolean takes a parameter, so that it can overrule a project file. */
const GO_SWITCHES: Record<string, string> = {
  tls: 'TLS',
  kerberos: 'Kerberos',
  awsIam: 'AWSIAM',
  oidc: 'OIDC',
  acl: 'ACL',
};
const GO_FOLDER = 'packages/go/ottlatest';

const read = (path: string): string => readFileSync(path, 'utf8').replaceAll('\r\n', '\n');

export function languageOptionFiles(rows: readonly (readonly [string, StartOption])[]): Files {
  const kinds: Record<string, string> = { ...PLAIN_TYPES, path: 'path' };
  const options = rows
    .filter(([, row]) => !row.flagOnly && !isCallback(row))
    .map(([name, { type, description }]) => ({
      name,
      type: kinds[type] ?? type,
      doc: DOCS[name] ?? description!.replace(' Defaults to `false`.', ''),
    }));
  const plain = options.filter(({ type }) => type in TYPES);
  return {
    ...withSections('packages/python/src/ottla/_broker.py', pythonSections(options)),
    ...withSections(pathOf('Ottla'), [
      plain
        .map(javaSetter)
        .join('\n')
        .replace(/^(?=.)/gm, '  ')
        .trimEnd(),
    ]),
    [`${GO_FOLDER}/options_gen.go`]: goOptions(plain),
  };
}

/** Replaces the lines between the comments that enclose each generated section. */
function withSections(path: string, sections: string[]): Files {
  const section = /(?<=writes the next lines[^\n]*\n).*?(?=^[ #/]+End of the generated code)/gms;
  return { [path]: read(path).replace(section, () => `${sections.shift()}\n`) };
}

function pythonSections(options: readonly Option[]): string[] {
  const nameOf = (name: string): string => (name === 'from' ? 'from_snapshot' : identifier(name));
  const parameters = options.map(({ name, type }) =>
    name === 'port'
      ? 'port: int = 0'
      : `${nameOf(name)}: ${TYPES[type]?.python ?? PYTHON_ENCODED[type]![0]} | None = None`,
  );
  const head = [
    ...[...parameters, 'log_level: str | None = None', 'start_timeout: Duration = 120'].map(
      (each) => `        ${each},`,
    ),
    '    ) -> Broker:',
    ...docstring(
      'Returns when the broker serves, or raises a `StartError`. Use the result in a `with` block, or call `stop`.',
      '        ',
      [
        ...options.map(({ name, doc }) => `${nameOf(name)}: ${inPythonTerms(doc)}`),
        'log_level: The level of the lines that `log` returns, such as "debug".',
        'start_timeout: The time limit for the start.',
      ],
    ),
  ];
  const fields = options.map(({ name, type }) => {
    const encoder = PYTHON_ENCODED[type]?.[1];
    return `                "${name}": ${encoder ? `${encoder}(${nameOf(name)})` : nameOf(name)},`;
  });
  return [head.join('\n'), fields.join('\n')];
}

function javaSetter({ name, type, doc }: Option): string {
  const own = javaName(name);
  const encoded: Record<string, string> = {
    path: `${own}.toAbsolutePath().toString()`,
    paths: `List.of(${own}).stream().map(path -> path.toAbsolutePath().toString()).toList()`,
    texts: `List.of(${own})`,
  };
  const value = encoded[type] ?? own;
  return method(doc, `public Builder ${own}(${TYPES[type]!.java} ${own})`, `set("${name}", ${value})`, 'return this');
}

function goOptions(plain: readonly Option[]): string {
  const others = readdirSync(GO_FOLDER).flatMap((file) =>
    file === 'options_gen.go' ? [] : read(`${GO_FOLDER}/${file}`),
  );
  const options = plain.filter(({ name }) => !new RegExp(`json:"${name}[",]`).test(read(`${GO_FOLDER}/options.go`)));
  const fields = options.map(({ name, type }) => [
    exported(name),
    `${name in GO_SWITCHES ? '' : '*'}${TYPES[type]!.go}`,
    tag(name, true),
  ]);
  const functions = options.map(({ name, type, doc }) => {
    const field = exported(name);
    // The options share the package's namespace with its types and the options of a topic.
    const isTaken = others.some((source) => new RegExp(`^(func|type) ${field}\\b`, 'm').test(source));
    const own = GO_SWITCHES[name] ?? (isTaken ? `With${field}` : field);
    const [parameter, value] =
      name in GO_SWITCHES ? ['', 'true'] : [`value ${TYPES[type]!.go.replace('[]', '...')}`, '&value'];
    // A nil slice would be sent as null.
    const copy = parameter.includes('...') ? ['\tvalue = append([]string{}, value...)'] : [];
    const body = `\treturn func(o *launchOptions) { o.broker.${field} = ${value} }`;
    return [
      ...wrap(
        sentence(own, doc).replace(/(?<=^\w+): (\w+s )/, (_, verb) => ` ${verb.toLowerCase()}`),
        '// ',
      ),
      `func ${own}(${parameter}) Option {`,
      ...copy,
      body,
      '}',
    ].join('\n');
  });
  return sourceFile([['type plainOptions struct {', ...aligned(fields, '\t'), '}'].join('\n'), ...functions]).replace(
    'OpenAPI description',
    'table of start options',
  );
}
