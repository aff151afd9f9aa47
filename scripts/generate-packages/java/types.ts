/** Chooses the Java type of a field, and generates the builders and result classes that it needs. */
import type { Api, Field, Files, ObjectType, Type } from '../model.ts';
import { FLAGS, INSTANTS, INTS, RECORDS } from './exceptions.ts';
import { classFile, handWritten, identifier, method, pathOf } from './source.ts';

const BOXES: Record<string, string> = { int: 'Integer', long: 'Long', double: 'Double', boolean: 'Boolean' };
const SCALARS = { string: 'String', number: 'double', boolean: 'boolean', any: 'Object', union: 'Object' };
export const boxed = (type: string): string => BOXES[type] ?? type;

function docOf({ name, description, type }: Field): string {
  const values = type.kind === 'string' && type.values?.map((value) => `\`${value}\``).join(', ');
  // Some descriptions give only the default.
  const subject = /^(Defaults|By default|$)/.test(description) ? `The \`${name}\` field. ` : '';
  return `${subject}${description}${values && values.length < 200 ? ` The values are ${values}.` : ''}`.trim();
}

export class JavaTypes {
  readonly files: Files = {};
  readonly #api: Api;

  constructor(api: Api) {
    this.#api = api;
  }

  of(type: Type, field: string, use: 'input' | 'result'): string {
    if (type.kind === 'list' || type.kind === 'map') {
      const item = boxed(this.of(type.of, field, use));
      return `${type.kind === 'list' ? 'List<' : 'Map<String, '}${use === 'input' && item === 'Object' ? '?' : item}>`;
    }
    if (type.kind === 'integer') {
      if (use === 'input' && field.endsWith('Ms')) return 'Duration';
      if (INSTANTS.test(field)) return 'Instant';
      return INTS.test(field) ? 'int' : 'long';
    }
    if (type.kind !== 'object') return SCALARS[type.kind];
    const schema = this.#api.types.get(type.name) ?? { name: type.name, description: '', fields: [] };
    if (use === 'result') return this.result(schema);
    if (/ extends (Fields|AclResources)/.test(handWritten(type.name))) return type.name;
    return this.builder({ ...schema, name: `${type.name}Input` });
  }

  /** A released record is used as it is, because another component would break its callers. */
  result(schema: ObjectType): string {
    const preferred = RECORDS[schema.name] ?? schema.name;
    if (/^public record /m.test(handWritten(preferred))) return preferred;
    const name = handWritten(preferred) || /^(Error|Record)$/.test(preferred) ? `${preferred}Data` : preferred;
    const fields = schema.fields.map((field) => {
      const java = this.of(field.type, field.name, 'result');
      const nullable = field.type.nullable || (!field.required && field.type.kind !== 'list');
      const id = identifier(field.name);
      const declaration = `${nullable ? boxed(java) : java} ${id}`;
      const doc = docOf(field) + (nullable ? ' It may be null.' : '');
      return {
        variable: `  ${id === field.name ? '' : `@JsonName("${field.name}") `}private ${declaration};\n`,
        accessor: method(doc, `public ${nullable ? '@RecentlyNullable ' : ''}${declaration}()`, `return ${id}`),
      };
    });
    this.files[pathOf(name)] = classFile(
      schema.description || 'A result of the control API.',
      `${name} extends Result`,
      [fields.map(({ variable }) => variable).join(''), `  ${name}() {}\n`, ...fields.map(({ accessor }) => accessor)],
    );
    return name;
  }

  builder({ name, description, fields }: ObjectType): string {
    if (handWritten(name))
      throw new Error(`${pathOf(name)} is hand-written. Add it to BUILDERS in java/exceptions.ts.`);
    this.files[pathOf(name)] = classFile(description || 'An input of the control API.', `${name} extends Fields`, [
      `  /** Sets no field. */\n  public ${name}() {}\n`,
      ...fields.flatMap((field) => this.setters(name, field)),
    ]);
    return name;
  }

  /** Returns one overload for each type that the field accepts. */
  setters(owner: string, field: Field, note = ''): string[] {
    const options = field.type.kind === 'union' ? field.type.options : [field.type];
    const types = new Set(options.map((type) => this.of(type, field.name, 'input')));
    const description = docOf(field).replace(/,? in milliseconds( since the epoch)?/, '');
    const doc = `${description} ${field.required ? 'It is required.' : note}`;
    return [...types]
      .filter((type) => !types.has(`List<${type}>`))
      .map((type) => {
        const name = identifier(type === 'Duration' ? field.name.slice(0, -2) : field.name);
        const setter = (text: string, parameter: string, value: string): string =>
          method(text, `public ${owner} ${name}(${parameter})`, `set("${field.name}", ${value})`, 'return this');
        if (type === 'boolean' && FLAGS.test(name))
          return setter(doc.replace(/^Whether to/, 'Makes the call').replace(/^Whether/, 'With this,'), '', 'true');
        const item = /^List<(\w+)>$/.exec(type)?.[1];
        return item ? setter(doc, `${item}... ${name}`, `List.of(${name})`) : setter(doc, `${type} ${name}`, name);
      });
  }
}
