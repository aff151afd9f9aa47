/** Generates the results and the plain methods of the Java package, and the setters of its builders. */
import { type Api, type Field, type Files, type Operation, type Type, typesIn } from '../model.ts';
import { pascalCase } from '../text.ts';
import { BUILDERS, CONVERTED, HAND_WRITTEN, METHODS, type Method } from './exceptions.ts';
import { completedFile, handWritten, identifier, method, pathOf } from './source.ts';
import { boxed, JavaTypes } from './types.ts';

const builderOf = (operation: string): string | undefined =>
  Object.entries(BUILDERS).find(([, { of }]) => of.includes(operation))?.[0];

export function javaFiles(api: Api): Files {
  const types = new JavaTypes(api);
  const fieldsOf = (type: Type | undefined): readonly Field[] => typesIn(api, [type]).at(-1)?.fields ?? [];

  function find(name: string): Operation {
    const found = api.operations.find((operation) => operation.name === name);
    if (found === undefined) throw new Error(`java/exceptions.ts names the operation ${name}, which does not exist.`);
    return found;
  }

  function resultOf({ output }: Operation): string {
    if (output === undefined) return 'void';
    const item = output.kind === 'list' ? output.of : output;
    const java = boxed(types.of(item, '', 'result'));
    // A class literal has no type arguments.
    const bound = java.includes('<') ? 'Object' : java;
    return output.kind === 'list' ? `List<${bound}>` : bound;
  }

  /** Returns a method with the required inputs, and one that also takes the optional ones if there are any. */
  function overloads(modifier: string, name: string, entry: Method): string[] {
    const operation = find(entry.operation);
    const { inputs, method: verb } = operation;
    if (verb === 'POST' && inputs.some((input) => input.in === 'query' || input.name === 'body'))
      throw new Error(`${name} is not a plain operation. Write its Java method, and list it in java/exceptions.ts.`);
    const builder = builderOf(operation.name);
    const required = inputs.filter((input) => input.in === 'path' || (input.required && !builder));
    const parameters = required.map((input) => {
      if (input.in === 'path' && input.name === 'broker') return 'int nodeId';
      const java = types.of(input.type, input.name, 'input');
      return `${input.type.nullable ? `@Nullable ${boxed(java)}` : java} ${identifier(input.name)}`;
    });
    const path = `"${operation.path}"`
      .replace(/{(\w+)}/g, (_, field) => `" + ${field === 'broker' ? 'nodeId' : `segment(${identifier(field)})`} + "`)
      .replace(' + ""', '');
    const pairs = required
      .flatMap((input) => (input.in === 'path' ? [] : `"${input.name}", ${identifier(input.name)}`))
      .join(', ');
    const result = resultOf(operation);
    const overload = (options?: string): string => {
      const fields = options ? `options.${pairs ? 'with' : 'toJson'}(${pairs})` : pairs && `Fields.json(${pairs})`;
      const request = fields ? `${path}, ${fields}` : path;
      const call = `http(this).${verb.toLowerCase()}(${verb === 'DELETE' && fields ? `withQuery(${request})` : request})`;
      const item = /^List<(.*)>$/.exec(result)?.[1];
      return method(
        entry.doc ?? `${operation.summary}.`,
        `${modifier} ${result} ${name}(${[...parameters, ...(options ? [`${options} options`] : [])].join(', ')})`,
        result === 'void' ? call : `return ${item ? 'bindList' : 'bind'}(${call}, ${item ?? result}.class)`,
      );
    };
    if (builder) return [overload(builder)];
    const fields = inputs.filter((input) => !input.required);
    const options = {
      name: `${pascalCase(name)}Options`,
      description: `The options of {@link ControlApi#${name}}.`,
      fields,
    };
    return fields.length > 0 ? [overload(), overload(types.builder(options))] : [overload()];
  }

  const members: Record<string, string[]> = {};
  for (const [owner, methods] of Object.entries(METHODS))
    members[owner] = Object.entries(methods).flatMap(([name, entry]) => overloads('default', name, entry));

  const listed = Object.values(METHODS).flatMap((methods) => Object.values(methods).map(({ operation }) => operation));
  members.ControlApi = api.operations.flatMap(({ name, inputs }) => {
    const covered = HAND_WRITTEN[name];
    const isCovered = covered && inputs.every((input) => input.required || covered.includes(input.name));
    if (isCovered || listed.includes(name) || builderOf(name)) return [];
    // A hand-written method that lacks an option gets only the overload with options.
    return overloads('public', identifier(name), { operation: name }).slice(covered ? 1 : 0);
  });

  for (const [owner, { of, itemOf, skip = [], notes = {} }] of Object.entries(BUILDERS)) {
    const done = [...skip, ...(handWritten(owner).match(/(?<=\b(?:set|put)\(")\w+/g) ?? [])];
    const inputs = of.flatMap((name) => find(name).inputs.filter((input) => input.in !== 'path'));
    members[owner] = (itemOf ? fieldsOf(find(itemOf).inputs[0]?.type) : inputs)
      .filter(
        (input, index, all) => !done.includes(input.name) && all.findIndex(({ name }) => name === input.name) === index,
      )
      .flatMap((input) => types.setters(owner, input, notes[input.name]));
  }

  // Hand-written methods return generated results too.
  for (const operation of api.operations) if (!CONVERTED.includes(operation.name)) resultOf(operation);
  for (const { name, type } of fieldsOf(find('waitForCrash').output)) types.of(type, name, 'result');
  // A copy returns only after its last step, which has no progress to report.
  types.result({
    name: 'CopyResult',
    description: 'The outcome of a copy.',
    fields: fieldsOf(find('copyRecords').output).filter(({ name }) => name !== 'cursor' && name !== 'remaining'),
  });

  const completed = Object.entries(members).map(([name, generated]) => [pathOf(name), completedFile(name, generated)]);
  return { ...types.files, ...Object.fromEntries(completed) };
}
