/**
 * Rewrites a file so that its text and its descriptor print alike: type names are absolute, maps use `map<>`, known options
 * have the form in which a descriptor returns them, and whatever has no order is sorted. Messages keep their order, because
 * records name them by index.
 */
import { constantOfValue, valueOfConstant } from './constants.ts';
import {
  type Field,
  type FieldType,
  isMessage,
  type LinkedFile,
  type MessageType,
  mapOf,
  messageNamed,
  type Scope,
} from './linked-file.ts';
import { mapEntryName } from './map-entries.ts';
import type { OptionCodec, OptionTarget } from './option-codec.ts';
import {
  type Declarations,
  defaultJsonName,
  type EnumNode,
  type FieldNode,
  isPseudoOption,
  type MessageNode,
  type MethodNode,
  type Option,
  type OptionValue,
  optionValue,
  type ProtoFile,
  type Reserved,
} from './proto-file.ts';

export function normalize(file: LinkedFile, codec: OptionCodec): ProtoFile {
  return new Normalizer(file, codec).file();
}

class Normalizer {
  readonly #file: LinkedFile;
  readonly #codec: OptionCodec;

  constructor(file: LinkedFile, codec: OptionCodec) {
    this.#file = file;
    this.#codec = codec;
  }

  file(): ProtoFile {
    const { node, scope } = this.#file;
    const absolute = ({ type, isStream }: MethodNode['input']) => ({
      type: absoluteName(messageNamed(scope, type)!),
      isStream,
    });
    return {
      syntax: node.syntax === 'proto3' ? 'proto3' : null,
      package: node.package,
      imports: sortedBy([...new Map(node.imports.map((item) => [item.path, item])).values()], ({ path }) => path),
      options: this.#options('File', scope, node.options),
      ...this.#declarations(scope, node, new Set()),
      services: node.services.map(({ name, options, methods }) => ({
        name,
        options: this.#options('Service', scope, options),
        methods: methods.map((method) => ({
          name: method.name,
          input: absolute(method.input),
          output: absolute(method.output),
          options: this.#options('Method', scope, method.options),
        })),
      })),
    };
  }

  #declarations(
    scope: Scope,
    node: Declarations,
    implied: ReadonlySet<MessageNode | undefined>,
  ): Omit<Declarations, 'options'> {
    const extensions = Map.groupBy(
      node.extends.flatMap(({ fields }) => fields),
      (field) => absoluteName(this.#file.fields.get(field)!.extendee!),
    );
    return {
      messages: node.messages.filter((message) => !implied.has(message)).map((message) => this.#message(message)),
      enums: node.enums.map((child) => this.#enum(scope, child)),
      extends: sortedBy([...extensions], ([extendee]) => extendee).map(([extendee, fields]) => ({
        extendee,
        fields: this.#fields(fields),
      })),
    };
  }

  #message(node: MessageNode): MessageNode {
    const type = this.#file.types.get(node)!;
    const oneofs = node.oneofs.map(({ name, options, fields }) => ({
      name,
      options: this.#options('Oneof', type, options),
      fields: this.#fields(fields),
    }));
    const extensions = node.extensions.flatMap(({ ranges, options }) => {
      const shared = this.#options('ExtensionRange', type.parent, options);
      return ranges.map((range) => ({ ranges: [range], options: shared }));
    });
    return {
      name: node.name,
      options: this.#options('Message', type.parent, node.options),
      fields: this.#fields(node.fields),
      oneofs: sortedBy(oneofs, ({ fields }) => fields[0]?.number ?? 0),
      reserved: sortedReserved(node.reserved),
      extensions: sortedBy(extensions, ({ ranges }) => ranges[0]!.from),
      ...this.#declarations(
        type,
        node,
        new Set(Array.from(type.fields.values(), (field) => impliedMap(field)?.entry.node)),
      ),
    };
  }

  #fields(nodes: readonly FieldNode[]): FieldNode[] {
    return sortedBy(nodes, ({ number }) => number).map((node) => {
      const field = this.#file.fields.get(node)!;
      const options = [
        ...this.#options(
          'Field',
          field.scope,
          node.options.filter((option) => !isPseudoOption(option)),
        ),
        ...pseudoOptions(field),
      ];
      const map = impliedMap(field);
      if (map !== null)
        return {
          ...node,
          options,
          label: null,
          mapKey: absoluteName(map.key.type),
          type: absoluteName(map.value.type),
        };
      return { ...node, options, type: absoluteName(field.type), group: node.group && this.#message(node.group) };
    });
  }

  #enum(scope: Scope, node: EnumNode): EnumNode {
    const values = node.values.map((value) => ({
      ...value,
      options: this.#options('EnumValue', scope, value.options),
    }));
    return {
      name: node.name,
      options: this.#options('Enum', scope, node.options),
      reserved: sortedReserved(node.reserved),
      // The first value is the default, so it keeps its place.
      values: [values[0]!, ...sortedBy(values.slice(1), ({ number }) => number)],
    };
  }

  #options(target: OptionTarget, scope: Scope, options: readonly Option[]): Option[] {
    if (options.length === 0) return [];
    const { bytes, unknown } = this.#codec.encode(target, scope, options);
    const others = unknown.map(({ path, value }) => ({ path, value: withSortedEntries(value) }));
    return sortedBy([...this.#codec.decode(target, bytes), ...others], ({ path }) => path.join('.'));
  }
}

/** Returns the map only if `map<>` would imply an entry message of the same full name. */
function impliedMap(field: Field): ReturnType<typeof mapOf> {
  const map = mapOf(field);
  if (map === null || field.extendee !== null || field.node.group !== null) return null;
  return isImplied(map.entry, field) ? map : null;
}

function isImplied({ parent, node, members }: MessageType, field: Field): boolean {
  return parent === field.scope && node.name === mapEntryName(field.key) && members.size === 2;
}

function pseudoOptions({ node, type, jsonName }: Field): Option[] {
  const options: Option[] = [];
  const written = optionValue(node.options, 'default');
  if (written !== undefined && !isMessage(type)) {
    const value = typeof type === 'string' ? valueOfConstant(type, written) : null;
    options.push({ path: ['default'], value: value === null ? written : constantOfValue(type, value) });
  }
  if (jsonName !== defaultJsonName(node.name))
    options.push({ path: ['json_name'], value: { kind: 'string', bytes: Buffer.from(jsonName) } });
  return options;
}

function absoluteName(type: FieldType): string {
  return typeof type === 'string' ? type : `.${type.fullName}`;
}

function withSortedEntries(value: OptionValue): OptionValue {
  if (value.kind === 'list') return { kind: 'list', items: value.items.map(withSortedEntries) };
  if (value.kind !== 'message') return value;
  const entries = value.entries.map((entry) => ({ name: entry.name, value: withSortedEntries(entry.value) }));
  return { kind: 'message', entries: sortedBy(entries, ({ name }) => name) };
}

function sortedReserved(statements: readonly Reserved[]): Reserved[] {
  const items = statements.flat();
  const ranges = sortedBy(
    items.filter((item) => typeof item !== 'string'),
    ({ from }) => from,
  );
  return [...ranges, ...items.filter((item) => typeof item === 'string').sort()].map((item) => [item]);
}

/** The sort is stable, so the values of a repeated option keep their order. */
function sortedBy<Item>(items: readonly Item[], keyOf: (item: Item) => string | number): Item[] {
  const keyed = items.map((item) => ({ item, key: keyOf(item) }));
  return keyed.sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key)).map(({ item }) => item);
}
