/** Go's structs and constants. */
import { type Api, type Field, type Type, typesIn } from '../model.ts';
import { EMBEDDED, ENUMS, FIELD_NAMES, FIELD_TYPES, FLAGS, STRUCTS } from './names.ts';
import { aligned, comment, exported, sentence, tag } from './syntax.ts';

/** A method converts the times in its `options`, but it sends an `input` within them as it is. */
type Role = 'options' | 'input' | 'output';
export type GoField = Field & { readonly goName: string; readonly goType: string; readonly in?: string };

/** Go's own time types have no unit. */
const MILLISECONDS = /^(In m|M)illiseconds since the epoch\. ?|,? in milliseconds( since the epoch)?/;

export const isTime = ({ goType }: Pick<GoField, 'goType'>): boolean => /^\*?time\./.test(goType);

export class GoTypes {
  /** The text of each generated struct, by its name. */
  readonly structs = new Map<string, string>();
  readonly #names = new Map<string, string>();
  readonly #api: Api;
  readonly #handWritten: string;

  constructor(api: Api, handWritten: string) {
    this.#api = api;
    this.#handWritten = handWritten;
    for (const [name, place] of Object.entries(STRUCTS)) {
      const { type } = this.#at(place);
      if (type?.kind === 'object') this.#names.set(type.name, name);
    }
    for (const name of Object.keys(STRUCTS))
      if (!this.#isHandWritten(name)) this.declare(name, this.fieldsOf(name), roleAt(STRUCTS[name] ?? ''), '');
  }

  fieldsOf(name: string): GoField[] {
    const place = STRUCTS[name] ?? '';
    const inherited = EMBEDDED[name] === undefined ? [] : this.#fieldNames(EMBEDDED[name]);
    return this.#at(place)
      .fields.filter((field) => !inherited.includes(field.name) && FIELD_TYPES[name]?.[field.name] !== '')
      .map((field) => this.field(name, field, roleAt(place)));
  }

  field(owner: string, field: Field, role: Role): GoField {
    const goType = FIELD_TYPES[owner]?.[field.name] ?? this.#fieldType(field, role);
    const name = isTime({ goType }) ? field.name.replace(/Ms$/, '') : field.name;
    return { ...field, goType, goName: FIELD_NAMES[`${owner}.${field.name}`] ?? exported(name) };
  }

  /** Returns the Go form of a type, and declares the structs that it needs. */
  typeOf(type: Type, fieldName = ''): string {
    if (type.kind === 'object') return (type.nullable ? '*' : '') + this.#structName(type.name);
    if (type.kind === 'list' || type.kind === 'map') {
      const item = this.typeOf(type.of, fieldName);
      return (type.kind === 'list' ? '[]' : 'map[string]') + (type.of.nullable ? pointerTo(item) : item);
    }
    if (type.kind === 'integer') return /[oO]ffset|[bB]ytes|[tT]ime|^lag$|Ms$/.test(fieldName) ? 'int64' : 'int';
    if (type.kind !== 'string') return { number: 'float64', boolean: 'bool', any: 'any', union: 'any' }[type.kind];
    return (
      Object.entries(ENUMS).find(([, [place]]) => this.#values(place).join() === type.values?.join())?.[0] ?? 'string'
    );
  }

  unusedName(name: string): string {
    const isTaken = name in STRUCTS || name in ENUMS || this.structs.has(name) || this.#isHandWritten(name);
    return isTaken ? this.unusedName(`${name}Data`) : name;
  }

  declare(name: string, fields: readonly GoField[], role: Role, description: string): void {
    const hasTags = fields.some((field) => field.in !== 'query');
    const rows = fields.flatMap((field) => {
      const isConverted = isTime(field) || field.goType === 'SeekTarget' || field.in === 'query';
      const json = isConverted ? tag('-') : tag(field.name, role !== 'output' && !field.required);
      const row = [field.goName, field.goType, hasTags ? json : ''];
      return [...comment(`${name}.${field.goName}`, describe(field), '\t'), row];
    });
    const embedded = name in EMBEDDED ? [`\t${EMBEDDED[name]}`] : [];
    const decoder = role === 'output' && fields.some(isTime) ? unmarshal(name, fields.filter(isTime)) : [];
    const struct = [`type ${name} struct {`, ...embedded, ...aligned(rows, '\t'), '}'];
    this.structs.set(name, [...comment(name, description), ...struct, ...decoder].join('\n'));
  }

  constants(): string[] {
    return Object.entries(ENUMS).map(([name, [place, prefix]]) => {
      const rows = this.#values(place).map((value) => [prefix + exported(value.toLowerCase()), name, `= "${value}"`]);
      const values = [`// The values of [${name}].`, 'const (', ...aligned(rows, '\t'), ')'];
      return [...comment(name, ''), `type ${name} string`, '', ...values].join('\n');
    });
  }

  #fieldType({ name, type, required }: Field, role: Role): string {
    if (type.kind === 'integer' && role !== 'input') {
      if (/(^t|T)ime(stamp(Ms)?)?$/.test(name)) return 'time.Time';
      if (name.endsWith('Ms')) return 'time.Duration';
    }
    const plain = this.typeOf(type, name);
    if (type.kind === 'string') return type.nullable && role !== 'output' ? pointerTo(plain) : plain;
    if (type.kind === 'boolean' && !type.nullable && (role === 'output' || FLAGS.includes(name))) return plain;
    return required && !type.nullable ? plain : pointerTo(plain);
  }

  #structName(component: string): string {
    const known = this.#names.get(component);
    if (known !== undefined) return known;
    const name = this.unusedName(exported(component));
    this.#names.set(component, name);
    const inputs = this.#api.operations.flatMap((operation) => operation.inputs.map(({ type }) => type));
    const role = typesIn(this.#api, inputs).some((type) => type.name === component) ? 'input' : 'output';
    const { fields = [], description = '' } = this.#api.types.get(component) ?? {};
    const converted = fields.map((field) => this.field(name, field, role));
    this.declare(name, converted, role, sentence(name, description) || `${name} is an ${role} of the control API.`);
    return name;
  }

  #isHandWritten(name: string): boolean {
    return new RegExp(`^(type|func|const) ${name}\\b|^\\t${name} +\\w+ = `, 'm').test(this.#handWritten);
  }

  #fieldNames(name: string): string[] {
    const names = this.#at(STRUCTS[name] ?? '').fields.map((field) => field.name);
    return names.filter((field) => FIELD_TYPES[name]?.[field] !== '');
  }

  #values(place: string): readonly string[] {
    const { type } = this.#at(place);
    return (type?.kind === 'string' && type.values) || [];
  }

  #at(place: string): { type: Type | undefined; fields: readonly Field[] } {
    const enter = (type: Type | undefined): { type: Type | undefined; fields: readonly Field[] } => {
      if (type === undefined) throw new Error(`go/names.ts names "${place}", which the control API does not have.`);
      if (type.kind === 'list') return enter(type.of);
      if (type.kind === 'union') return enter(type.options[0]);
      return { type, fields: (type.kind === 'object' && this.#api.types.get(type.name)?.fields) || [] };
    };
    const [root = '', ...path] = place.split('.');
    const operation = this.#api.operations.find(({ name }) => name === root.replace('()', ''));
    const fields = root.endsWith('()') && operation?.inputs.filter((input) => input.in !== 'path');
    let found = fields ? { type: undefined, fields } : enter(operation?.output);
    for (const step of path) found = enter(found.fields.find(({ name }) => name === step)?.type);
    return found;
  }
}

function roleAt(place: string): Role {
  if (place.endsWith('()')) return 'options';
  return place.includes('()') ? 'input' : 'output';
}

function pointerTo(type: string): string {
  return /^(\*|\[|map\[|any$)/.test(type) ? type : `*${type}`;
}

function describe(field: GoField): string {
  const { goName, goType, type } = field;
  let text = isTime(field) ? field.description.replace(MILLISECONDS, '') : field.description;
  const zero = goType === 'string' ? 'empty' : 'zero';
  text = text.replace(/\bnull\b/gi, pointerTo(goType) === goType ? 'nil' : zero);
  const values = goType === 'string' && type.kind === 'string' && type.values?.join(', ').replace(/, (?!.*,)/, ' or ');
  if (!values) return sentence(goName, text);
  return text === '' ? `${goName} is ${values}.` : sentence(goName, `${text} It can be ${values}.`);
}

function unmarshal(name: string, times: readonly GoField[]): string[] {
  const rows = times.map((field) => [field.goName, '*int64', tag(field.name)]);
  const convert = ({ goName, goType }: GoField): string =>
    `\tv.${goName} = ${goType === 'time.Time' ? 'timeOrZero' : 'durationOrZero'}(decoded.${goName})`;
  return `
// UnmarshalJSON reads the form of the HTTP API.
func (v *${name}) UnmarshalJSON(data []byte) error {
	type fields ${name}
	decoded := struct {
		*fields
${aligned(rows, '\t\t').join('\n')}
	}{fields: (*fields)(v)}
	err := json.Unmarshal(data, &decoded)
${times.map(convert).join('\n')}
	return err
}`.split('\n');
}
