/** Generates `ottla.models`: a frozen dataclass for each object in a result. */
import { type Api, type Field, type ObjectType, type Operation, type Type, typesIn } from '../model.ts';
import {
  ALIASES,
  ANNOTATIONS,
  HAND_WRITTEN_TYPES,
  MEMBERS,
  OMITTED_FIELDS,
  RESULT_NAMES,
  SETTING_SOURCES,
  TYPE_DOCS,
} from './exceptions.ts';
import { released, releasedPositions } from './released.ts';
import { bracketed, docstring, identifier, inPythonTerms, pythonModule } from './syntax.ts';

const SCALARS = { string: 'str', integer: 'int', number: 'float', boolean: 'bool', any: 'Any' };
const EMPTY: Record<string, string> = { bool: 'False', int: '0', float: '0', str: '""' };
const quoted = (text: string): string => JSON.stringify(text);
const positionsOf = (name: string): string[] => releasedPositions(`models.${name}.__init__`);

export const optional = (annotation: string): string => annotation.replace(/(?<!None|^Any)$/, ' | None');

export class Models {
  readonly #api: Api;
  /** The Python name of each of the description's types. */
  readonly #names = new Map<string, string>();
  readonly #classes = new Map<string, ObjectType>();
  readonly #aliases = new Map<string, readonly string[]>();

  constructor(api: Api) {
    this.#api = api;
    // Records have their own class and decoder.
    const operations = api.operations.filter(({ name }) => name !== 'records');
    for (const { name, output } of operations) this.#nameReleased(output, RESULT_NAMES[name]);
    const outputs = operations.map(({ output }) => output);
    for (const type of typesIn(api, outputs)) if (!this.#names.has(type.name)) this.#classes.set(type.name, type);

    const fields = [
      ...[...api.types.values()].flatMap((type) => type.fields),
      ...operations.flatMap((each) => each.inputs),
    ];
    const enums = fields.flatMap(({ type }) => (type.kind === 'string' && type.values ? [type.values] : []));
    enums.sort((a, b) => a.length - b.length);
    for (const alias of [...released(`models.(\\w+) is '.*'`), ...Object.keys(ALIASES)]) {
      const promised = ALIASES[alias] ?? released(`models.${alias} is '(.*)'`);
      this.#aliases.set(alias, enums.find((values) => promised.every((each) => values.includes(each))) ?? promised);
    }
  }

  /** Gives a released class its name, and likewise the classes of its fields. */
  #nameReleased(root: Type | undefined, given: string | undefined): void {
    const type = typesIn(this.#api, [root]).at(-1);
    const name = given ?? type?.name;
    if (type === undefined || name === undefined || released(`models.(${name})`).length === 0) return;
    if (!this.#names.has(type.name)) this.#names.set(type.name, name);
    if (!this.#classes.has(name)) this.#classes.set(name, type);
    for (const field of type.fields) this.#nameReleased(field.type, releasedClassOf(name, field));
  }

  /** Returns the annotation of a type. `object` replaces the name of its class, and `scope` qualifies names. */
  annotation(type: Type, scope = '', object?: string): string {
    const of = (inner: Type): string => this.annotation(inner, scope, object);
    if (type.nullable) return optional(of({ ...type, nullable: false }));
    if (type.kind === 'list') return `list[${of(type.of)}]`;
    if (type.kind === 'map') return `dict[str, ${of(type.of)}]`;
    if (type.kind === 'union') return [...new Set(type.options.map(of))].join(' | ');
    if (type.kind === 'object') return object ?? scope + (this.#names.get(type.name) ?? type.name);
    if (type.kind !== 'string' || type.values === undefined) return SCALARS[type.kind];
    const key = type.values.toSorted().join();
    const alias = [...this.#aliases].find(([, values]) => values.toSorted().join() === key);
    return alias ? scope + alias[0] : `Literal[${type.values.map(quoted).join(', ')}]`;
  }

  resultOf({ name, output }: Operation): string {
    return output ? this.annotation(output, 'models.', RESULT_NAMES[name] && `models.${RESULT_NAMES[name]}`) : 'None';
  }

  source(): string {
    const sources = new Map<string, string>();
    // The annotations are read at run time, so a class comes after those that it uses.
    const define = (name: string, type: ObjectType | undefined): void => {
      if (type === undefined || sources.has(name) || HAND_WRITTEN_TYPES.includes(name)) return;
      const [base] = released(`models.${name} extends (\\w+)`).sort(
        (a, b) => positionsOf(b).length - positionsOf(a).length,
      );
      const inherited = type.fields.filter((field) => base && positionsOf(base).includes(identifier(field.name)));
      if (base) define(base, this.#classes.get(base) ?? { name: base, description: '', fields: inherited });
      const fields = this.#fields(
        name,
        type.fields.filter((each) => !inherited.includes(each)),
      );
      for (const word of fields.replace(/""".*?"""/gs, '').match(/\w+/g) ?? [])
        if (word !== name) define(word, this.#classes.get(word));
      const source = SETTING_SOURCES[name];
      if (source && !sources.has('_Setting'))
        sources.set(
          '_Setting',
          dataclass('_Setting', 'Generic[_Source]', '', this.#fields('ConfigEntry', type.fields)),
        );
      sources.set(name, dataclass(name, source ? `_Setting[${source}]` : base, type.description, source ? '' : fields));
    };
    for (const [name, type] of this.#classes) define(name, type);
    const names = [...sources.keys(), ...this.#aliases.keys(), ...HAND_WRITTEN_TYPES]
      .filter((name) => name !== '_Setting')
      .sort();
    const aliases = [...this.#aliases].map(([name, values]) =>
      bracketed('', `${name} = Literal[`, values.map(quoted), ']'),
    );
    aliases.push('_Source = TypeVar("_Source")');
    return pythonModule(
      'The results of the control API. They have the fields of the HTTP API, in snake case.\nTimes are milliseconds since the epoch.',
      [
        'import dataclasses',
        'from base64 import b64decode',
        'from typing import Any, Generic, Literal, TypeVar',
        '',
        `from ._files import ${HAND_WRITTEN_TYPES.join(', ')}`,
      ],
      [aliases.join('\n'), ...sources.values(), bracketed('', '__all__ = [', names.map(quoted), ']')].join('\n\n\n'),
    );
  }

  #fields(name: string, fields: readonly Field[]): string {
    const positions = positionsOf(name);
    const required = released(`models.${name}.__init__ requires \\((.*)\\)`)[0]?.split(', ');
    const rank = (field: Field): number => positions.indexOf(identifier(field.name)) + 1 || positions.length + 1;
    const lines = fields
      .toSorted((a, b) => rank(a) - rank(b))
      .flatMap((field) => {
        const attribute = identifier(field.name);
        const place = `${name}.${attribute}`;
        if (OMITTED_FIELDS.includes(place)) return [];
        let declared = ANNOTATIONS[place] ?? this.annotation(field.type, '', releasedClassOf(name, field));
        if (!field.required) declared = optional(declared);
        if (required?.includes(attribute) === false) declared = withDefault(declared, !positions.includes(attribute));
        return [
          `    ${attribute}: ${declared}`,
          ...docstring(TYPE_DOCS[place] ?? inPythonTerms(field.description), '    '),
        ];
      });
    return lines.join('\n');
  }
}

function dataclass(name: string, base: string | undefined, description: string, fields: string): string {
  const parts = [...docstring(TYPE_DOCS[name] ?? inPythonTerms(description), '    '), fields, MEMBERS[name]];
  const body = parts.filter(Boolean).join('\n\n');
  return `@dataclasses.dataclass(frozen=True)\nclass ${name}${base ? `(${base})` : ''}:\n${body || '    pass'}`;
}

function releasedClassOf(owner: string, field: Field): string | undefined {
  return released(`models.${owner}.${identifier(field.name)} is (?:list\\[)?(?!NoneType)([A-Z]\\w+)\\]?`)[0];
}

/** A field that a released class gains is optional and keyword-only, so that calls of the constructor keep working. */
function withDefault(annotation: string, keywordOnly: boolean): string {
  const factory = /^(list|dict)\[.*\]$/.exec(annotation)?.[1];
  const value = EMPTY[annotation] ?? 'None';
  const type = factory || value !== 'None' ? annotation : optional(annotation);
  if (!factory && !keywordOnly) return `${type} = ${value}`;
  const given = factory ? `default_factory=${factory}` : `default=${value}`;
  return `${type} = dataclasses.field(${given}${keywordOnly ? ', kw_only=True' : ''})`;
}
