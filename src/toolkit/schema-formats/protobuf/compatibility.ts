/**
 * Finds the changes that Confluent's registry refuses. Messages match by name and fields by number. The rules are stated
 * for a reader and a writer, and the findings are worded for the old and the new schema.
 */
import { abbreviatedList } from '../../../base/phrases.ts';
import { type ComparisonOptions, type Direction, type Incompatibility, SchemaError } from '../parsed-schema.ts';
import {
  type Field,
  type FieldType,
  isMessage,
  isPackable,
  type LinkedFile,
  type MessageType,
  mapOf,
  typeNameOf,
} from './linked-file.ts';

/** The comparison stops when it has this many findings. */
const FINDINGS_MAX = 100;
/** The limit on the fields and messages that one comparison visits. */
const STEPS_MAX = 2_000_000;

export function incompatibilities(
  newer: LinkedFile,
  older: LinkedFile,
  direction: Direction,
  options: ComparisonOptions = {},
): Incompatibility[] {
  const isBackward = direction === 'backward';
  const [reader, writer] = isBackward ? [newer, older] : [older, newer];
  return new Comparison(comparedFile(reader), comparedFile(writer), isBackward).run(options);
}

class Comparison {
  readonly #reader: LinkedFile;
  readonly #writer: LinkedFile;
  /** Whether the reader is the new schema. */
  readonly #isBackward: boolean;
  readonly #findings: Incompatibility[] = [];
  readonly #queue: [reader: MessageType, writer: MessageType][] = [];
  readonly #queued = new Map<MessageType, Set<MessageType>>();

  constructor(reader: LinkedFile, writer: LinkedFile, isBackward: boolean) {
    this.#reader = reader;
    this.#writer = writer;
    this.#isBackward = isBackward;
  }

  run({ onWork }: ComparisonOptions): Incompatibility[] {
    const [before, after] = this.#oldAndNew(this.#reader.node.package, this.#writer.node.package);
    if (before !== after) {
      const remedy = before === '' ? 'Remove the package statement.' : `Keep the package ${before}.`;
      this.#report(
        'package',
        'PACKAGE_CHANGED',
        `The package changed from ${before || 'none'} to ${after || 'none'}.`,
        remedy,
      );
    }
    this.#matchMessages(this.#reader.messages, this.#writer.messages);
    let steps = 0;
    for (const [reader, writer] of this.#queue) {
      if (this.#findings.length >= FINDINGS_MAX) break;
      steps += 1 + reader.members.size + writer.members.size;
      if (steps > STEPS_MAX) throw new SchemaError(`The schemas are too large to compare in ${STEPS_MAX} steps.`);
      this.#compareFields(reader, writer);
      this.#compareOneofs(reader, writer);
      this.#matchMessages(reader.nested, writer.nested);
    }
    onWork?.(steps / STEPS_MAX);
    return this.#findings;
  }

  #oldAndNew<Value>(reader: Value, writer: Value): [Value, Value] {
    return this.#isBackward ? [writer, reader] : [reader, writer];
  }

  #report(path: string, rule: string, problem: string, remedy: string): void {
    if (this.#findings.length < FINDINGS_MAX) this.#findings.push({ path, rule, problem, remedy });
  }

  #enqueue(reader: MessageType, writer: MessageType): void {
    const writers = this.#queued.get(reader) ?? new Set();
    if (reader === writer || writers.has(writer)) return;
    this.#queued.set(reader, writers.add(writer));
    this.#queue.push([reader, writer]);
  }

  #matchMessages(readers: readonly MessageType[], writers: readonly MessageType[]): void {
    const byName = new Map(readers.map((reader) => [reader.node.name, reader]));
    // Maps are compared through their fields.
    for (const writer of writers.filter(({ isMapEntry }) => !isMapEntry)) {
      const reader = byName.get(writer.node.name);
      const path = pathOf(writer);
      if (reader !== undefined) this.#enqueue(reader, writer);
      else if (this.#isBackward) {
        this.#report(
          path,
          'MESSAGE_REMOVED',
          `The message ${path} was removed or renamed.`,
          'Keep the message under its old name, even if no field uses it.',
        );
      } else {
        const problem = `The message ${path} was added, and readers with the old schema do not know it.`;
        this.#report(
          path,
          'MESSAGE_REMOVED',
          problem,
          'Define the message in another file, and import it through a reference.',
        );
      }
    }
  }

  #compareFields(reader: MessageType, writer: MessageType): void {
    for (const written of writer.fields.values()) {
      const read = reader.fields.get(written.number);
      if (read !== undefined) this.#compareField(read, written);
      else this.#checkRequired(written, 'REQUIRED_FIELD_REMOVED', !this.#isBackward);
    }
    for (const read of reader.fields.values()) {
      if (!writer.fields.has(read.number)) this.#checkRequired(read, 'REQUIRED_FIELD_ADDED', this.#isBackward);
    }
  }

  #checkRequired(field: Field, rule: string, isNew: boolean): void {
    if (field.node.label !== 'required') return;
    const problem = `The required field ${described(field)} was ${isNew ? 'added' : 'removed'}.`;
    this.#report(fieldPath(field), rule, problem, isNew ? 'Make the field optional.' : 'Keep the field.');
  }

  #compareField(read: Field, written: Field): void {
    const [before, after] = this.#oldAndNew(read, written);
    const rule = this.#typeRule(read, written);
    if (rule !== null) {
      const problem = `The type of the field ${described(after)} changed from ${typeText(before)} to ${typeText(after)}.`;
      const remedy = `Keep the type ${typeText(before)}, or give the field a new number and reserve ${after.number}.`;
      this.#report(fieldPath(after), rule, problem, remedy);
      return;
    }
    const [from, to] = [before.node.label, after.node.label];
    if (isPackable(read.type) && from !== null && to !== null && from !== to) {
      const problem = `The numeric field ${described(after)} changed from ${from} to ${to}.`;
      const remedy = `Keep the field ${from}, or give it a new number and reserve ${after.number}.`;
      this.#report(fieldPath(after), 'FIELD_NUMERIC_LABEL_CHANGED', problem, remedy);
    }
  }

  /** Returns the rule that the change of type breaks, if any. */
  #typeRule(read: Field, written: Field): string | null {
    const [readMap, writtenMap] = [mapOf(read), mapOf(written)];
    if (readMap === null && writtenMap === null) {
      return (read.node.group === null) === (written.node.group === null)
        ? this.#valueRule(read.type, written.type)
        : 'FIELD_KIND_CHANGED';
    }
    if (readMap === null || writtenMap === null) return 'FIELD_KIND_CHANGED';
    return (
      this.#valueRule(readMap.key.type, writtenMap.key.type) ??
      this.#valueRule(readMap.value.type, writtenMap.value.type)
    );
  }

  #valueRule(read: FieldType, written: FieldType): string | null {
    if (isMessage(read) && isMessage(written)) {
      if (pathOf(read) !== pathOf(written)) return 'FIELD_NAMED_TYPE_CHANGED';
      this.#enqueue(read, written);
      return null;
    }
    if (isMessage(read) || isMessage(written)) return 'FIELD_KIND_CHANGED';
    return groupOf(read) === groupOf(written) ? null : 'FIELD_SCALAR_KIND_CHANGED';
  }

  /** A oneof may go as a whole, and its members may move out of it. Its name matters only if none of them remains. */
  #compareOneofs(reader: MessageType, writer: MessageType): void {
    const [read, written] = [oneofsOf(reader), oneofsOf(writer)];
    for (const [name, members] of written) {
      const removed = members.filter(({ number }) => !reader.fields.has(number));
      if (removed.length === members.length && !read.has(name)) continue;
      const [problem, remedy] = this.#isBackward
        ? [`was removed from the oneof ${name}`, 'Keep the field in the oneof, and mark it as deprecated.']
        : [
            `was added to the oneof ${name}, where readers with the old schema do not expect it`,
            'Declare the field outside the oneof.',
          ];
      for (const field of removed)
        this.#report(fieldPath(field), 'ONEOF_FIELD_REMOVED', `The field ${described(field)} ${problem}.`, remedy);
    }

    for (const [name, members] of read) {
      const existing = members.flatMap(({ number }) => writer.fields.get(number) ?? []);
      // Fields exclude each other only if they are in one oneof.
      if (new Set(existing.map(({ oneof, number }) => oneof ?? number)).size <= 1) continue;
      const subject = `The fields ${abbreviatedList(existing.map(described))}`;
      const outside = existing.filter(({ oneof }) => oneof === null);
      this.#report(
        `${pathOf(reader)}.${name}`,
        outside.length > 1 ? 'MULTIPLE_FIELDS_MOVED_TO_ONEOF' : 'FIELD_MOVED_TO_EXISTING_ONEOF',
        `${subject} are ${this.#isBackward ? 'now' : 'no longer'} together in the oneof ${name}, so a record may set several of its members.`,
        this.#isBackward
          ? 'Leave existing fields where they were, and give new members new numbers.'
          : 'Keep the fields in the oneof.',
      );
    }
  }
}

function oneofsOf({ fields }: MessageType): Map<string | null, Field[]> {
  const oneofs = Map.groupBy(fields.values(), ({ oneof }) => oneof);
  oneofs.delete(null);
  return oneofs;
}

/** A file that only passes on one public import is compared as that import. */
function comparedFile(file: LinkedFile): LinkedFile {
  const { node, declared, imports } = file;
  const others = node.imports.filter(({ path, modifier }) => modifier === 'public' || path !== 'confluent/meta.proto');
  const isWrapper = declared.size === 0 && node.services.length === 0 && others.length === 1;
  const inner = isWrapper ? imports.find(({ isPublic }) => isPublic)?.file : undefined;
  return inner !== undefined && inner.messages.length + inner.enums.length > 0 ? inner : file;
}

/** The types of one group have the same encoding. */
function groupOf(type: FieldType): string {
  if (typeof type !== 'string' || /^(u?int|bool)/.test(type)) return 'varint';
  if (type.startsWith('sint')) return 'zigzag';
  return type === 'string' ? 'bytes' : type.replace('sfixed', 'fixed');
}

/** Returns the name of a message without its package. */
function pathOf({ parent, node }: MessageType): string {
  return parent.kind === 'message' ? `${pathOf(parent)}.${node.name}` : node.name;
}

function fieldPath({ scope, key }: Field): string {
  return scope.kind === 'message' ? `${pathOf(scope)}.${key}` : key;
}

function described({ key, number }: Field): string {
  return `${key} = ${number}`;
}

function typeText(field: Field): string {
  const map = mapOf(field);
  if (map !== null) return `map<${typeNameOf(map.key.type)}, ${typeNameOf(map.value.type)}>`;
  return `${field.node.group === null ? '' : 'group '}${typeNameOf(field.type)}`;
}
