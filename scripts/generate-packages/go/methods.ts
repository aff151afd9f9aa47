/** The methods of `Broker`, and those of `Kafka` that call them and fail the test on an error. */
import type { Operation } from '../model.ts';
import { BROKER_ONLY, SIGNATURES, STRUCTS } from './names.ts';
import { aligned, comment, exported, sentence, tag } from './syntax.ts';
import { type GoField, type GoTypes, isTime } from './types.ts';

/** Go's keywords, and the names that the body of a method uses. */
const RESERVED = `break case chan const continue default defer else fallthrough for func go goto if import interface map
  package range return select struct switch type var b body call context ctx err fetch get k options post query remove
  result time`.split(/\s+/);

/** `goName` is the name of a parameter, or an expression such as `options.Topic`. */
type Argument = GoField;
type Options = { name: string; type: string; fields: readonly GoField[] };
type Method = { name: string; positional: readonly Argument[]; options: Options | undefined; result: string };

export function brokerMethod(operation: Operation, types: GoTypes): string {
  const [, ownName, list = '', ownResult] = /(\w+)\((.*)\) ?(.*)/.exec(SIGNATURES[operation.name] ?? '') ?? [];
  const name = ownName ?? exported(operation.name);
  const result = ownResult || (operation.output ? types.typeOf(operation.output) : '');
  const required = operation.inputs.filter((input) => input.required);
  const positional: Argument[] = [];
  let options: Options | undefined;
  for (const [, goName = '', goType = ''] of list.matchAll(/(\w+) ([^,]+)/g)) {
    const input = required[positional.length] ?? operation.inputs[positional.length];
    if (goType in STRUCTS) options = { name: goName, type: goType, fields: types.fieldsOf(goType) };
    else if (input !== undefined) positional.push({ ...input, goName, goType });
  }
  for (const input of ownName === undefined ? required : []) {
    const field = types.field(name, input, 'options');
    const goName = field.goName.replace(/^[A-Z]+?(?=[A-Z][a-z]{2}|[^A-Z]|$)/, (start) => start.toLowerCase());
    positional.push({ ...field, goName: RESERVED.includes(goName) ? `${goName}Value` : goName });
  }
  const rest = operation.inputs.filter((input) => !positional.some((each) => each.name === input.name));
  if (options === undefined && rest.length > 0) {
    const type = types.unusedName(`${name}Options`);
    options = { name: 'options', type, fields: rest.map((input) => types.field(type, input, 'options')) };
    types.declare(type, options.fields, 'options', `${type} holds the options of [Broker.${name}].`);
  }
  return method(operation, { name, positional, options, result });
}

function method(operation: Operation, { name, positional, options, result }: Method): string {
  const optional = options?.fields.map((field) => ({ ...field, goName: `${options.name}.${field.goName}` })) ?? [];
  const all = [...positional, ...optional];
  const segments = operation.path.split('/').slice(1);
  const path = segments.map((segment) => all.find((each) => `{${each.name}}` === segment)?.goName ?? `"${segment}"`);
  let call = `${operation.method === 'DELETE' ? 'remove' : operation.method.toLowerCase()}(${path.join(', ')})`;
  const lines: string[] = [];

  const wait = all.find((each) => each.name === 'timeoutMs' || each.name === 'waitMs');
  if (wait?.name === 'timeoutMs') lines.push(`\t${wait.goName} = b.timeoutOr(${wait.goName})`);
  if (wait !== undefined) call += `.waiting(${wait.goName})`;

  const query = all.filter((each) => each.in === 'query');
  if (query.length > 0) {
    const needsPointer = (each: Argument): boolean => each.required && /^(int|float|bool)/.test(each.goType);
    const rows = query.map((each) => [`"${each.name}":`, `${needsPointer(each) ? '&' : ''}${encoded(each)},`]);
    call += ['.withQuery(query{', ...aligned(rows, '\t\t'), '\t})'].join('\n');
  }

  const embedded = options?.fields.some((each) => each.in === 'body') ? [options] : [];
  const added = [...positional, ...optional.filter(isTime)].filter((each) => each.in === 'body');
  const values = [...embedded.map((each) => each.name), ...added.map(encoded)].join(', ');
  if (added.some((each) => each.name !== 'body' || each.type.kind !== 'list')) {
    const rows = added.map((each) => [
      exported(each.name),
      isTime(each) ? '*int64' : each.goType,
      tag(each.name, !each.required),
    ]);
    lines.push(
      '\tbody := struct {',
      ...embedded.map(({ type }) => `\t\t${type}`),
      ...aligned(rows, '\t\t'),
      `\t}{${values}}`,
    );
    call += '.withBody(body)';
  } else if (values !== '') call += `.withBody(${values})`;

  const parameters = ['ctx context.Context', ...positional.map(({ goName, goType }) => `${goName} ${goType}`)];
  if (options !== undefined) parameters.push(`${options.name} ${options.type}`);
  return [
    ...comment(`Broker.${name}`, sentence(name, `${operation.summary}.`)),
    `func (b *Broker) ${name}(${parameters.join(', ')}) ${result ? `(${result}, error)` : 'error'} {`,
    ...lines,
    `\treturn ${result ? `fetch[${result}](ctx, b` : 'b.run(ctx'}, ${call})`,
    '}',
  ].join('\n');
}

function encoded({ goName, goType, required }: Argument): string {
  if (goType === 'time.Duration') return required ? `optionalMs(&${goName})` : `durationMs(${goName})`;
  if (goType === '*time.Duration') return `optionalMs(${goName})`;
  return goType === 'time.Time' ? `epochMs(${goName})` : goName;
}

const BROKER_METHOD =
  /((?:^\/\/.*\n)+)func \(b \*Broker\) ([A-Z]\w*)\(ctx context\.Context(?:, )?(.*?)\) (?:\((.*?), error\)|error) \{/gm;

/** Wraps the methods of `Broker` in `source`, whether generated or not, except those that `Kafka` has there. */
export function kafkaMethods(source: string): string[] {
  return [...source.matchAll(BROKER_METHOD)].flatMap(([, doc = '', name = '', parameters = '', result]) => {
    if (BROKER_ONLY.includes(name) || source.includes(`func (k *Kafka) ${name}(`)) return [];
    const values = parameters.replace(/(\w+) (\.\.\.)?[^,]+/g, '$1$2');
    const call = `k.broker.${name}(context.Background()${values && `, ${values}`})`;
    const body = result ? `result, err := ${call}\n\tk.check(err)\n\treturn result` : `k.check(${call})`;
    const text = comment(`Kafka.${name}`, doc.replace(/\n?^\/\//gm, '')).join('\n');
    return `${text}\nfunc (k *Kafka) ${name}(${parameters}) ${result ? `${result} ` : ''}{\n\tk.t.Helper()\n\t${body}\n}`;
  });
}
