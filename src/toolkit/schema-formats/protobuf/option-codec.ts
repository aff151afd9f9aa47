/**
 * Converts between options as they are written and the options messages of a descriptor. A custom option is an extension of
 * such a message, so it can be converted only if its definition is known.
 */
import type { BinaryWriter } from '@bufbuild/protobuf/wire';
import type { Catalog } from './catalog.ts';
import { constantOfValue, valueOfConstant } from './constants.ts';
import { wire } from './library.ts';
import { type Field, isMessage, lookUp, type MessageType, mapOf, type Scope } from './linked-file.ts';
import type { Option, OptionEntry, OptionValue } from './proto-file.ts';
import {
  checkDepth,
  FieldReader,
  isZero,
  MESSAGE_DEPTH_MAX,
  type WireValue,
  writeMessage,
  writeScalars,
} from './wire-fields.ts';

/** The start of the name of an options message, such as FieldOptions. */
export type OptionTarget =
  'File' | 'Message' | 'Field' | 'Oneof' | 'Enum' | 'EnumValue' | 'Service' | 'Method' | 'ExtensionRange';

export class OptionCodec {
  readonly #catalog: Catalog;

  /** The catalog must contain descriptor.proto. */
  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  /** `unknown` has the options that have no definition, or whose value does not fit it. */
  encode(target: OptionTarget, scope: Scope, options: readonly Option[]): { bytes: Buffer; unknown: Option[] } {
    const parts: Uint8Array[] = [];
    const unknown: Option[] = [];
    for (const option of options) {
      const writer = new (wire().BinaryWriter)();
      const nested = option.path.reduceRight<OptionValue>(
        (value, part) => ({ kind: 'message', entries: [{ name: part.replace(/^\((.*)\)$/, '[$1]'), value }] }),
        option.value,
      );
      if (this.#write(writer, this.#typeOf(target), scope, nested, 0)) parts.push(writer.finish());
      else unknown.push(option);
    }
    return { bytes: Buffer.concat(parts), unknown };
  }

  /** Leaves out the options that have no definition. Throws a ValueError. */
  decode(target: OptionTarget, bytes: Uint8Array): Option[] {
    return this.#entries(new FieldReader(this.#catalog), this.#typeOf(target), [bytes], 0).flatMap(
      ({ name, value }) => {
        const path = [name.replace(/^\[(.*)\]$/, '($1)')];
        // Outside an aggregate, a repeated option is written once for each value.
        return (value.kind === 'list' ? value.items : [value]).map((item) => ({ path, value: item }));
      },
    );
  }

  #typeOf(target: OptionTarget): MessageType {
    return this.#catalog.message(`google.protobuf.${target}Options`)!;
  }

  #write(writer: BinaryWriter, type: MessageType, scope: Scope, message: OptionValue, depth: number): boolean {
    if (message.kind !== 'message' || depth >= MESSAGE_DEPTH_MAX) return false;
    return message.entries.every(({ name, value }) => {
      const field = this.#field(type, scope, name);
      if (field === undefined || (value.kind === 'list' && !field.isRepeated)) return false;
      const items = value.kind === 'list' ? value.items : [value];
      const itemType = field.type;
      if (isMessage(itemType)) {
        let fits = true;
        for (const item of items)
          writeMessage(writer, field, () => {
            fits &&= this.#write(writer, itemType, scope, item, depth + 1);
          });
        return fits;
      }
      const values = items.map((item) => valueOfConstant(itemType, item)).filter((item) => item !== null);
      writeScalars(writer, field, values);
      return values.length === items.length;
    });
  }

  #field(type: MessageType, scope: Scope, name: string): Field | undefined {
    if (!name.startsWith('[')) {
      // The text format names a group by its type.
      const group = this.#catalog.fieldNamed(type, name.toLowerCase());
      return this.#catalog.fieldNamed(type, name) ?? (group?.node.group?.name === name ? group : undefined);
    }
    const found = lookUp(scope, name.slice(1, -1), ['field']);
    if (found?.kind === 'field' && found.extendee?.fullName === type.fullName) return found;
    return this.#catalog.fieldNamed(type, name.replace('[.', '['));
  }

  #entries(reader: FieldReader, type: MessageType, parts: readonly WireValue[], depth: number): OptionEntry[] {
    checkDepth(depth);
    const fields = [...reader.read(type, parts)].sort(([a], [b]) => a.number - b.number);
    return fields.flatMap(([field, values]): OptionEntry[] => {
      const name = field.extendee === null ? (field.node.group?.name ?? field.key) : field.key;
      const constantOf = (occurrences: readonly WireValue[]): OptionValue =>
        isMessage(field.type)
          ? { kind: 'message', entries: this.#entries(reader, field.type, occurrences, depth + 1) }
          : constantOfValue(field.type, occurrences.at(-1)!);
      if (!field.isRepeated) {
        return field.hasPresence || type.isMapEntry || !isZero(values.at(-1)!)
          ? [{ name, value: constantOf(values) }]
          : [];
      }
      const items = values.map((value) => constantOf([value]));
      return items.length === 0
        ? []
        : [{ name, value: { kind: 'list', items: mapOf(field) === null ? items : sortedByKey(items) } }];
    });
  }
}

/** The order of a map's entries has no meaning, and differs between the libraries that write descriptors. */
function sortedByKey(entries: readonly OptionValue[]): OptionValue[] {
  const keyed = entries.map((entry) => {
    const key = entry.kind === 'message' ? entry.entries[0]?.value : undefined;
    return { entry, key: key?.kind === 'string' ? key.bytes : Buffer.from(key?.kind === 'word' ? key.text : '') };
  });
  return keyed.sort((a, b) => a.key.compare(b.key)).map(({ entry }) => entry);
}
