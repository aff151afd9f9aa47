/** Chooses the Java type of a field, and generates the builders and records that it needs. */
import type { Api, Field, Files, ObjectType, Type } from '../model.ts';
import { ENUMS, FLAGS, INSTANTS, INTS, RECORDS } from './exceptions.ts';
import { classFile, handWritten, identifier, javadoc, method, pathOf, recordFile } from './source.ts';

const BOXES: Record<string, string> = { int: 'Integer', long: 'Long', double: 'Double', boolean: 'Boolean' };
const SCALARS = { string: 'String', number: 'double', boolean: 'boolean', any: 'Object', union: 'Object' };
export const boxed = (type: string): string => BOXES[type] ?? type;

/** Java's own time types have no unit. */
const MILLISECONDS = /^(In m|M)illiseconds since the epoch\. ?|,? in milliseconds( since the epoch)?/;

function valuesOf(type: Type): string {
  const values = type.kind === 'string' && type.values?.map((value) => `\`${value}\``).join(', ');
  return values && values.length < 200 ? `The values are ${values}.` : '';
}

function docOf({ name, description, type }: Field): string {
  // Some descriptions give only the default.
  const subject = /^(Defaults|By default|$)/.test(description) ? `The \`${name}\` field. ` : '';
  return `${subject}${description} ${valuesOf(type)}`.trim();
}

export class JavaTypes {
  readonly files: Files = {};
  readonly #api: Api;

  constructor(api: Api) {
    this.#api = api;
  }

  of(type: Type, field: string, use: 'input' | 'result'): string {
    if (type.kind === 'list' || type.kind === 'map') {
      const mark = use === 'result' && type.of.nullable ? '@Nullable ' : '';
      const item = mark + boxed(this.of(type.of, field, use));
      return `${type.kind === 'list' ? 'List<' : 'Map<String, '}${use === 'input' && item === 'Object' ? '?' : item}>`;
    }
    if (type.kind === 'integer') {
      if (use === 'input' && field.endsWith('Ms')) return 'Duration';
      if (INSTANTS[use].test(field)) return 'Instant';
      return INTS.includes(field) ? 'int' : 'long';
    }
    if (type.kind === 'string' && use === 'result')
      return Object.entries(ENUMS).find(([value]) => type.values?.includes(value))?.[1] ?? 'String';
    if (type.kind !== 'object') return SCALARS[type.kind];
    const schema = this.#api.types.get(type.name) ?? { name: type.name, description: '', fields: [] };
    const hasBuilder = / extends (Fields|AclResources)/.test(handWritten(type.name));
    // A builder has no accessors, so an input that a result repeats is a map of its fields.
    if (use === 'result') return hasBuilder ? 'Map<String, Object>' : this.result(schema);
    return hasBuilder ? type.name : this.builder({ ...schema, name: `${type.name}Input` });
  }

  result(schema: ObjectType): string {
    const name = RECORDS[schema.name] ?? schema.name;
    if (handWritten(name)) throw new Error(`${pathOf(name)} is hand-written. Rename the result in java/exceptions.ts.`);
    const components = schema.fields.map((field) => {
      const java = this.of(field.type, field.name, 'result');
      // JsonBinder makes an absent list empty.
      const isNullable = field.type.nullable || (!field.required && field.type.kind !== 'list');
      const id = identifier(field.name);
      const renamed = id === field.name ? '' : `@JsonBinder.Name("${field.name}") `;
      return `${renamed}${isNullable ? `@Nullable ${boxed(java)}` : java} ${id}`;
    });
    const tags = schema.fields.flatMap((field) => {
      const java = this.of(field.type, field.name, 'result');
      const description = java === 'Instant' ? field.description.replace(MILLISECONDS, '') : field.description;
      const text = `${description} ${java === 'String' ? valuesOf(field.type) : ''}`.trim();
      return text ? `@param ${identifier(field.name)} ${text}` : [];
    });
    const comment = javadoc(schema.description || 'A result of the control API.', '', tags);
    this.files[pathOf(name)] = recordFile(name, comment, components);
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
    const description = docOf(field).replace(MILLISECONDS, '');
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
