/** Generates `ottla.models`: a frozen dataclass for each object in a result. */
import { type Api, type ObjectType, type Type, typesIn } from '../model.ts';
import { ALIASES, HAND_WRITTEN_TYPES, MEMBERS, TYPE_DOCS } from './exceptions.ts';
import { bracketed, docstring, identifier, inPythonTerms, pythonModule } from './syntax.ts';

const SCALARS = { string: 'str', integer: 'int', number: 'float', boolean: 'bool', any: 'Any' };
const OPTIONAL_FIELD = 'dataclasses.field(default=None, kw_only=True)';
const quoted = (text: string): string => JSON.stringify(text);

export const optional = (annotation: string): string => annotation.replace(/(?<!None|^Any)$/, ' | None');

export class Models {
  /** The annotations are read at run time, so a class comes after those that it uses. */
  readonly #classes: readonly ObjectType[];
  readonly #aliases = new Map<string, readonly string[]>();

  constructor(api: Api) {
    // Records have their own class and decoder.
    const operations = api.operations.filter(({ name }) => name !== 'records');
    const outputs = operations.map(({ output }) => output);
    this.#classes = typesIn(api, outputs, HAND_WRITTEN_TYPES);

    const fields = [
      ...[...api.types.values()].flatMap((type) => type.fields),
      ...operations.flatMap((each) => each.inputs),
    ];
    const enums = fields
      .map(({ type }) => (type.kind === 'list' ? type.of : type))
      .flatMap((type) => (type.kind === 'string' && type.values ? [type.values] : []))
      .sort((a, b) => a.length - b.length);
    for (const [alias, some] of Object.entries(ALIASES)) {
      const values = enums.find((all) => some.every((each) => all.includes(each)));
      if (values === undefined) throw new Error(`No enum has the values of ${alias}. Correct ALIASES.`);
      this.#aliases.set(alias, values);
    }
  }

  /** Returns the annotation of a type. `object` replaces the name of its class, and `scope` qualifies names. */
  annotation(type: Type, scope = '', object?: string): string {
    const of = (inner: Type): string => this.annotation(inner, scope, object);
    if (type.nullable) return optional(of({ ...type, nullable: false }));
    if (type.kind === 'list') return `list[${of(type.of)}]`;
    if (type.kind === 'map') return `dict[str, ${of(type.of)}]`;
    if (type.kind === 'union') return [...new Set(type.options.map(of))].join(' | ');
    if (type.kind === 'object') return object ?? scope + type.name;
    if (type.kind !== 'string' || type.values === undefined) return SCALARS[type.kind];
    const key = type.values.toSorted().join();
    const alias = [...this.#aliases].find(([, values]) => values.toSorted().join() === key);
    return alias ? scope + alias[0] : `Literal[${type.values.map(quoted).join(', ')}]`;
  }

  source(): string {
    const names = [...this.#classes.map(({ name }) => name), ...this.#aliases.keys(), ...HAND_WRITTEN_TYPES].sort();
    const aliases = [...this.#aliases].map(([name, values]) =>
      bracketed('', `${name} = Literal[`, values.map(quoted), ']'),
    );
    const classes = this.#classes.map((type) => this.#dataclass(type));
    return pythonModule(
      'The results of the control API. They have the fields of the HTTP API, in snake case.\nTimes are milliseconds since the epoch.',
      [
        'import dataclasses',
        'from base64 import b64decode',
        'from typing import Any, Literal',
        '',
        `from ._files import ${HAND_WRITTEN_TYPES.join(', ')}`,
      ],
      [aliases.join('\n'), ...classes, bracketed('', '__all__ = [', names.map(quoted), ']')].join('\n\n\n'),
    );
  }

  #dataclass({ name, description, fields }: ObjectType): string {
    const lines = fields.flatMap((field) => {
      const attribute = identifier(field.name);
      const annotation = this.annotation(field.type);
      return [
        `    ${attribute}: ${field.required ? annotation : `${optional(annotation)} = ${OPTIONAL_FIELD}`}`,
        ...docstring(TYPE_DOCS[`${name}.${attribute}`] ?? inPythonTerms(field.description), '    '),
      ];
    });
    const parts = [
      ...docstring(TYPE_DOCS[name] ?? inPythonTerms(description), '    '),
      lines.join('\n'),
      MEMBERS[name],
    ];
    return `@dataclasses.dataclass(frozen=True)\nclass ${name}:\n${parts.filter(Boolean).join('\n\n')}`;
  }
}
