/** Parses the text of a proto2 or proto3 file. Names are resolved later, in link.ts. */
import type { DeclarationCount } from './declaration-count.ts';
import { acceptOption, bracketedOptions } from './parse-options.ts';
import {
  type Declarations,
  ENUM_NUMBER_MAX,
  type EnumNode,
  type ExtendNode,
  emptyMessage,
  FIELD_NUMBER_MAX,
  type FieldNode,
  type Import,
  type Label,
  MESSAGE_NESTING_MAX,
  type MessageNode,
  type MethodNode,
  type OneofNode,
  type ProtoFile,
  type Range,
  type Reserved,
  type ServiceNode,
} from './proto-file.ts';
import { Tokens } from './tokens.ts';

const LABELS: readonly Label[] = ['optional', 'required', 'repeated'];
/** A descriptor repeats the options of an `extensions` statement for each of its ranges. */
const RANGES_WITH_OPTIONS_MAX = 16;
/** A map implies a message with two fields and an option, which a descriptor writes out. */
const MAP_ENTRY_DECLARATIONS = 4;

/** Throws a SchemaError. */
export function parseProto(text: string, declarations?: DeclarationCount): ProtoFile {
  return new Parser(new Tokens(text, declarations)).file();
}

class Parser {
  readonly #tokens: Tokens;
  #syntax: ProtoFile['syntax'] = null;
  #depth = 0;

  constructor(tokens: Tokens) {
    this.#tokens = tokens;
  }

  file(): ProtoFile {
    const tokens = this.#tokens;
    if (tokens.is('edition'))
      throw tokens.error('editions are not supported, as in Confluent\'s registry. Use syntax = "proto3" or "proto2"');
    if (tokens.accept('syntax')) this.#syntaxStatement();
    const declarations: Declarations = { options: [], messages: [], enums: [], extends: [] };
    const imports: Import[] = [];
    const services: ServiceNode[] = [];
    let packageName = '';
    while (tokens.kind !== 'end') {
      if (tokens.accept(';') || this.#declaration(declarations)) continue;
      if (tokens.accept('import')) imports.push(this.#import());
      else if (tokens.accept('service')) services.push(this.#service());
      else if (tokens.is('package') && packageName !== '') throw tokens.error('a file can have only one package');
      else if (tokens.accept('package')) {
        if (tokens.text.startsWith('.')) throw tokens.expected('the name of the package');
        packageName = tokens.typeName('the name of the package');
        tokens.expect(';');
      } else throw tokens.expected('a statement such as "message"');
    }
    return { ...declarations, syntax: this.#syntax, package: packageName, imports, services };
  }

  #syntaxStatement(): void {
    const tokens = this.#tokens;
    tokens.expect('=');
    const syntax = tokens.string('"proto2" or "proto3"').toString();
    if (syntax !== 'proto2' && syntax !== 'proto3') throw tokens.error('the syntax must be "proto2" or "proto3"');
    this.#syntax = syntax;
    tokens.expect(';');
  }

  #import(): Import {
    const tokens = this.#tokens;
    tokens.declarations?.add();
    const modifier = (['public', 'weak'] as const).find((keyword) => tokens.accept(keyword)) ?? null;
    const path = tokens.string('the path of a file in quotes').toString();
    tokens.expect(';');
    return { path, modifier };
  }

  #declaration(parent: Declarations): boolean {
    const tokens = this.#tokens;
    if (tokens.accept('message')) parent.messages.push(this.#message(tokens.identifier('the name of the message')));
    else if (tokens.accept('enum')) parent.enums.push(this.#enum());
    else if (tokens.accept('extend')) parent.extends.push(this.#extend());
    else return acceptOption(tokens, parent.options);
    return true;
  }

  #block(statement: () => void, { allowsEmptyStatements = true } = {}): void {
    const tokens = this.#tokens;
    tokens.expect('{');
    while (!tokens.accept('}')) {
      if (tokens.kind === 'end') throw tokens.expected('"}"');
      if (!(allowsEmptyStatements && tokens.accept(';'))) statement();
    }
  }

  #message(name: string): MessageNode {
    const tokens = this.#tokens;
    tokens.declarations?.add();
    if (++this.#depth > MESSAGE_NESTING_MAX)
      throw tokens.error(`messages are nested more than ${MESSAGE_NESTING_MAX} levels deep`);
    const message = emptyMessage(name);
    this.#block(() => {
      if (this.#declaration(message)) return;
      if (tokens.accept('oneof')) message.oneofs.push(this.#oneof());
      else if (tokens.accept('reserved')) message.reserved.push(this.#reserved(1, FIELD_NUMBER_MAX));
      else if (tokens.accept('extensions')) {
        // A message set may have extensions with any positive int32.
        const ranges = this.#list(() => this.#range(1, FIELD_NUMBER_MAX, ENUM_NUMBER_MAX));
        if (tokens.is('[') && ranges.length > RANGES_WITH_OPTIONS_MAX) {
          throw tokens.error(`at most ${RANGES_WITH_OPTIONS_MAX} ranges can share options. Split the statement`);
        }
        message.extensions.push({ ranges, options: bracketedOptions(tokens) });
        tokens.expect(';');
      } else message.fields.push(this.#field('message'));
    });
    this.#depth--;
    return message;
  }

  #field(parent: 'message' | 'oneof' | 'extend'): FieldNode {
    const tokens = this.#tokens;
    tokens.declarations?.add();
    const label = LABELS.find((keyword) => tokens.accept(keyword)) ?? null;
    if (label !== null && parent === 'oneof') throw tokens.error(`a field in a oneof cannot be ${label}`);
    let type = tokens.typeName();
    let mapKey: string | null = null;
    if (type === 'map' && tokens.accept('<')) {
      if (label !== null) throw tokens.error(`a map cannot be ${label}`);
      if (parent !== 'message') throw tokens.error(`a map cannot be declared in "${parent}"`);
      tokens.declarations?.add(MAP_ENTRY_DECLARATIONS);
      mapKey = tokens.typeName();
      tokens.expect(',');
      type = tokens.typeName();
      tokens.expect('>');
    } else if (label === null && parent !== 'oneof' && this.#syntax !== 'proto3') {
      throw tokens.error(
        'a proto2 field must be optional, required or repeated. Add a label, or begin the file with syntax = "proto3";',
      );
    }
    const isGroup = type === 'group' && mapKey === null;
    if (isGroup && !/^[A-Z]/.test(tokens.text)) throw tokens.expected('a group name that starts with a capital letter');
    const name = tokens.identifier('the name of the field');
    tokens.expect('=');
    const number = tokens.integer('a field number', 1, FIELD_NUMBER_MAX);
    const field = { label, type, mapKey, name, number, options: bracketedOptions(tokens), group: null };
    if (isGroup) return { ...field, type: name, name: name.toLowerCase(), group: this.#message(name) };
    tokens.expect(';');
    return field;
  }

  #oneof(): OneofNode {
    this.#tokens.declarations?.add();
    const oneof: OneofNode = { name: this.#tokens.identifier('the name of the oneof'), options: [], fields: [] };
    const statement = () => acceptOption(this.#tokens, oneof.options) || oneof.fields.push(this.#field('oneof'));
    this.#block(statement, { allowsEmptyStatements: false });
    return oneof;
  }

  #extend(): ExtendNode {
    this.#tokens.declarations?.add();
    const extend: ExtendNode = { extendee: this.#tokens.typeName(), fields: [] };
    this.#block(() => extend.fields.push(this.#field('extend')), { allowsEmptyStatements: false });
    return extend;
  }

  #enum(): EnumNode {
    const tokens = this.#tokens;
    tokens.declarations?.add();
    const node: EnumNode = { name: tokens.identifier('the name of the enum'), options: [], reserved: [], values: [] };
    this.#block(() => {
      if (acceptOption(tokens, node.options)) return;
      if (tokens.accept('reserved')) node.reserved.push(this.#reserved(-ENUM_NUMBER_MAX - 1, ENUM_NUMBER_MAX));
      else {
        tokens.declarations?.add();
        const name = tokens.identifier('the name of an enum value');
        tokens.expect('=');
        const number = tokens.integer('an enum number', -ENUM_NUMBER_MAX - 1, ENUM_NUMBER_MAX);
        node.values.push({ name, number, options: bracketedOptions(tokens) });
        tokens.expect(';');
      }
    });
    return node;
  }

  #reserved(min: number, max: number): Reserved {
    const tokens = this.#tokens;
    const items = this.#list(() =>
      tokens.kind === 'string' ? tokens.string('a name').toString() : this.#range(min, max, ENUM_NUMBER_MAX),
    );
    tokens.expect(';');
    return items;
  }

  /** `max` is the value of the keyword, and `limit` is the highest number that may be written. */
  #range(min: number, max: number, limit: number): Range {
    const tokens = this.#tokens;
    const from = tokens.integer('a number', min, limit);
    if (!tokens.accept('to')) return { from, to: from };
    return {
      from,
      to: from <= max && tokens.accept('max') ? max : tokens.integer('the end of the range', from, limit),
    };
  }

  #list<Item>(item: () => Item): Item[] {
    const items: Item[] = [];
    do {
      this.#tokens.declarations?.add();
      items.push(item());
    } while (this.#tokens.accept(','));
    return items;
  }

  #service(): ServiceNode {
    this.#tokens.declarations?.add();
    const service: ServiceNode = { name: this.#tokens.identifier('the name of the service'), options: [], methods: [] };
    this.#block(() => {
      if (!acceptOption(this.#tokens, service.options)) service.methods.push(this.#method());
    });
    return service;
  }

  #method(): MethodNode {
    const tokens = this.#tokens;
    tokens.declarations?.add();
    tokens.expect('rpc');
    const name = tokens.identifier('the name of the method');
    const input = this.#methodType();
    tokens.expect('returns');
    const method: MethodNode = { name, input, output: this.#methodType(), options: [] };
    if (tokens.accept(';')) return method;
    this.#block(() => {
      if (!acceptOption(tokens, method.options)) throw tokens.expected('"option" or "}"');
    });
    return method;
  }

  #methodType(): MethodNode['input'] {
    const tokens = this.#tokens;
    tokens.expect('(');
    const isStream = tokens.accept('stream');
    const type = tokens.typeName();
    tokens.expect(')');
    return { type, isStream };
  }
}
