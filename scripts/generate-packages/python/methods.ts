/** Generates the method of an operation that takes one request and has no logic of its own. */
import type { Field, Operation } from '../model.ts';
import { METHOD_DOCS, METHOD_NAMES, PARAMETERS, type Parameter } from './exceptions.ts';
import { type Models, optional } from './models.ts';
import { bracketed, docstring, identifier, inPythonTerms } from './syntax.ts';

export function methodName({ name }: Operation): string {
  return METHOD_NAMES[name] ?? identifier(name);
}

/** Durations and times take Python's types, and containers their abstract types. */
function parameterOf(field: Field, models: Models): Parameter {
  const name = identifier(field.name.replace(/Ms$/, ''));
  const type = models
    .annotation(field.type, 'models.', 'Mapping[str, Any]')
    .replaceAll('dict[', 'Mapping[')
    .replace(/^list\[/, 'Iterable[');
  const plain = { name, type, value: name, doc: inPythonTerms(field.description) };
  if (field.name.endsWith('Ms')) {
    const value = name === 'timeout' ? 'self._timeout_ms(timeout)' : `duration_ms("${name}", ${name})`;
    const doc = name === 'timeout' ? "The time limit, by default the broker's `timeout`." : plain.doc;
    return { name, type: 'Duration', value, doc: doc.replace(/\b(milliseconds|ms)\b/g, 'seconds') };
  }
  if (type === 'int' && /^(timestamp|since|until)$/.test(name))
    return { ...plain, type: 'Time', value: `epoch_ms(${name})` };
  if (field.type.kind === 'list' && field.type.of.kind === 'string') return { ...plain, value: `names(${name})` };
  if (field.type.kind === 'list') return { ...plain, value: `None if ${name} is None else list(${name})` };
  if (field.type.kind === 'map' && name === 'configs') return { ...plain, value: 'exact_settings(configs)' };
  return field.required && field.type.nullable ? { ...plain, value: `NULL if ${name} is None else ${name}` } : plain;
}

export function methodSource(operation: Operation, models: Models): string {
  const name = methodName(operation);
  const parameters = operation.inputs.map((field) => ({
    field,
    ...parameterOf(field, models),
    ...PARAMETERS.find(([place]) => place.test(`${operation.name}.${field.name}`))?.[1],
  }));
  const positional = parameters.filter(({ field }) => field.required);
  const keywords = parameters.filter((each) => !positional.includes(each));
  const declare = ({ name, type, field, fallback }: Parameter & { field: Field }): string =>
    `${name}: ${field.required ? type : fallback ? `${type} = ${fallback}` : `${optional(type)} = None`}`;
  const signature = ['self', ...positional.map(declare), ...(keywords.length ? ['*'] : []), ...keywords.map(declare)];
  const result = operation.output ? models.annotation(operation.output, 'models.') : 'None';
  const args = [...positional, ...keywords].filter(({ doc }) => doc).map(({ name, doc }) => `${name}: ${doc}`);
  const sent = parameters.map(({ field, value }) => `${identifier(field.name)}=${value}`);
  const [start, kind] = operation.output ? ['return ', result] : ['', 'object'];
  const waits = operation.inputs.some((field) => field.name === 'timeoutMs');
  return [
    bracketed('    ', `def ${name}(`, signature, `) -> ${result}:`),
    ...docstring(METHOD_DOCS[name] ?? `${operation.summary}.`, '        ', args),
    ...(waits ? [`        refuse_to_block("${name}()", "ottla.aio.${name}(...)")`] : []),
    bracketed('        ', `${start}self._port.call(`, [`"${operation.name}"`, kind, ...sent], ')'),
  ].join('\n');
}
