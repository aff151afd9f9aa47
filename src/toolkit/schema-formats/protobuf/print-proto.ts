/**
 * Prints a file in the layout that Confluent's registry returns. Statements are grouped by their kind, so the text does not
 * depend on how kinds were interleaved. Messages keep their order, because records name them by index.
 */
import { SCHEMA_LENGTH_MAX, SchemaError } from '../parsed-schema.ts';
import {
  type Declarations,
  ENUM_NUMBER_MAX,
  type EnumNode,
  type ExtendNode,
  FIELD_NUMBER_MAX,
  type FieldNode,
  isPseudoOption,
  type MessageNode,
  type MethodNode,
  type Option,
  type OptionValue,
  type ProtoFile,
  type Range,
  type Reserved,
} from './proto-file.ts';
import { stringLiteral } from './string-literals.ts';

/** Prints one statement, without its line break. */
type Statement = () => void;

/** Throws a SchemaError if the text is too long to be parsed again. */
export function printProto(file: ProtoFile): string {
  return new Printer().file(file);
}

class Printer {
  #text = '';
  #indent = '';

  file(file: ProtoFile): string {
    if (file.syntax !== null) this.#write(`syntax = "${file.syntax}";\n`);
    if (file.package !== '') this.#write(`package ${file.package};\n`);
    const imports = file.imports.toSorted((a, b) => Number(a.modifier === 'public') - Number(b.modifier === 'public'));
    this.#sections([
      imports.map(
        ({ path, modifier }) =>
          () =>
            this.#write(`import ${prefix(modifier)}${stringLiteral(Buffer.from(path))};`),
      ),
      this.#optionStatements(file.options),
      this.#types(file),
      file.extends.map((extend) => () => this.#extend(extend)),
      file.services.map(
        ({ name, options, methods }) =>
          () =>
            this.#block(`service ${name}`, [
              this.#optionStatements(options),
              methods.map((method) => () => this.#method(method)),
            ]),
      ),
    ]);
    return this.#text;
  }

  #write(text: string): void {
    this.#text += text;
    if (this.#text.length > SCHEMA_LENGTH_MAX) {
      throw new SchemaError(
        `The schema is longer than ${SCHEMA_LENGTH_MAX} characters when it is formatted. Split it with references.`,
      );
    }
  }

  /** A line break precedes each section that is not empty. */
  #sections(sections: readonly (readonly Statement[])[]): void {
    for (const section of sections) {
      if (section.length > 0) this.#write('\n');
      for (const statement of section) {
        this.#write(this.#indent);
        statement();
        this.#write('\n');
      }
    }
  }

  #indented(open: string, sections: readonly (readonly Statement[])[], close: string): void {
    const outer = this.#indent;
    this.#write(open);
    this.#indent += '  ';
    this.#sections(sections);
    this.#indent = outer;
    this.#write(sections.some((section) => section.length > 0) ? outer + close : close);
  }

  #block(head: string, sections: readonly (readonly Statement[])[]): void {
    this.#indented(`${head} {`, sections, '}');
  }

  #commaSeparated<Item>(open: string, items: readonly Item[], print: (item: Item) => void, close: string): void {
    const lines = items.map((item, index) => () => {
      print(item);
      if (index < items.length - 1) this.#write(',');
    });
    this.#indented(open, [lines], close);
  }

  #types({ messages, enums }: Declarations): Statement[] {
    return [
      ...messages.map((message) => () => this.#message(`message ${message.name}`, message)),
      ...enums.map((node) => () => this.#enum(node)),
    ];
  }

  #message(head: string, message: MessageNode): void {
    this.#block(head, [
      this.#reserved(message.reserved, FIELD_NUMBER_MAX),
      this.#optionStatements(message.options),
      this.#fields(message.fields),
      message.oneofs.map(
        ({ name, options, fields }) =>
          () =>
            this.#block(`oneof ${name}`, [this.#optionStatements(options), this.#fields(fields)]),
      ),
      message.extensions.map(
        ({ ranges, options }) =>
          () =>
            this.#withOptions(
              `extensions ${ranges.map((range) => rangeText(range, FIELD_NUMBER_MAX)).join(', ')}`,
              options,
              ';',
            ),
      ),
      this.#types(message),
      message.extends.map((extend) => () => this.#extend(extend)),
    ]);
  }

  #fields(fields: readonly FieldNode[]): Statement[] {
    return fields.map(({ label, type, mapKey, name, number, options, group }) => () => {
      const typeText = mapKey === null ? type : `map<${mapKey}, ${type}>`;
      const head = `${prefix(label)}${group === null ? `${typeText} ${name}` : `group ${group.name}`} = ${number}`;
      const ordered = options.toSorted((a, b) => Number(isPseudoOption(a)) - Number(isPseudoOption(b)));
      this.#withOptions(head, ordered, group === null ? ';' : '');
      if (group !== null) this.#message('', group);
    });
  }

  #enum({ name, reserved, options, values }: EnumNode): void {
    const constants = values.map(
      (value) => () => this.#withOptions(`${value.name} = ${value.number}`, value.options, ';'),
    );
    this.#block(`enum ${name}`, [
      this.#reserved(reserved, ENUM_NUMBER_MAX),
      [...this.#optionStatements(options), ...constants],
    ]);
  }

  #extend({ extendee, fields }: ExtendNode): void {
    this.#block(`extend ${extendee}`, [this.#fields(fields)]);
  }

  #method({ name, input, output, options }: MethodNode): void {
    const [from, to] = [input, output].map(({ type, isStream }) => `(${isStream ? 'stream ' : ''}${type})`);
    const head = `rpc ${name} ${from} returns ${to}`;
    if (options.length === 0) this.#write(head);
    else this.#block(head, [this.#optionStatements(options)]);
    this.#write(';');
  }

  #reserved(statements: readonly Reserved[], max: number): Statement[] {
    const textOf = (item: Range | string) =>
      typeof item === 'string' ? stringLiteral(Buffer.from(item)) : rangeText(item, max);
    return statements.map((items) => () => this.#write(`reserved ${items.map(textOf).join(', ')};`));
  }

  #optionStatements(options: readonly Option[]): Statement[] {
    return options.map((option) => () => {
      this.#value(`option ${option.path.join('.')} = `, option.value);
      this.#write(';');
    });
  }

  #withOptions(head: string, options: readonly Option[], end: string): void {
    const print = ({ path, value }: Option) => this.#value(`${path.join('.')} = `, value);
    this.#write(head);
    if (options.length > 1) this.#commaSeparated(' [', options, print, ']');
    else if (options.length === 1) {
      this.#write(' [');
      print(options[0]!);
      this.#write(']');
    }
    this.#write(end);
  }

  #value(head: string, value: OptionValue): void {
    this.#write(head);
    if (value.kind === 'word') this.#write(value.text);
    else if (value.kind === 'string') this.#write(stringLiteral(value.bytes));
    else if (value.kind === 'list') this.#commaSeparated('[', value.items, (item) => this.#value('', item), ']');
    else this.#commaSeparated('{', value.entries, (entry) => this.#value(`${entry.name}: `, entry.value), '}');
  }
}

function prefix(keyword: string | null): string {
  return keyword === null ? '' : `${keyword} `;
}

function rangeText({ from, to }: Range, max: number): string {
  return from === to ? `${from}` : `${from} to ${to === max ? 'max' : to}`;
}
