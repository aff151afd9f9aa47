/**
 * The index path, which says which message of its file a record holds. It is a count and then the index at each level of
 * nesting, all as zigzag varints. The path of the first message is shortened to one zero byte.
 */
import { abbreviatedList, quoted } from '../../../base/phrases.ts';
import { ValueError } from '../parsed-schema.ts';
import { wire } from './library.ts';
import type { LinkedFile, MessageType } from './linked-file.ts';
import { MESSAGE_NESTING_MAX } from './proto-file.ts';
import { bufferOf } from './wire-fields.ts';

/** `name` may omit the package, or any other prefix if the rest is unique. It defaults to the first message. */
export function messageToEncode(file: LinkedFile, name: string | undefined): MessageType {
  if (name === undefined) return firstMessage(file);
  const types = [...file.types.values()].filter(({ isMapEntry }) => !isMapEntry);
  const exact = [name.replace(/^\./, ''), `${file.node.package}.${name}`].map((wanted) =>
    types.find(({ fullName }) => fullName === wanted),
  );
  const endings = types.filter(({ fullName }) => fullName.endsWith(`.${name}`));
  const type = exact[0] ?? exact[1] ?? (endings.length === 1 ? endings[0] : undefined);
  if (type !== undefined) return type;
  const choices = abbreviatedList((endings.length > 0 ? endings : types).map(({ fullName }) => fullName)) || 'none';
  const reason = endings.length > 0 ? 'the name is ambiguous' : 'the schema has no such message';
  throw new ValueError('', `cannot be encoded as ${quoted(name)}, because ${reason} (it has ${choices})`);
}

export function firstMessage({ messages }: LinkedFile): MessageType {
  if (messages[0] === undefined) throw new ValueError('', 'needs a message, but the schema defines none');
  return messages[0];
}

export function encodePath(file: LinkedFile, type: MessageType): Buffer {
  if (type === file.messages[0]) return Buffer.from([0]);
  const indexesOf = (message: MessageType): number[] =>
    message.parent.kind === 'message'
      ? [...indexesOf(message.parent), message.parent.nested.indexOf(message)]
      : [file.messages.indexOf(message)];
  const indexes = indexesOf(type);
  const writer = new (wire().BinaryWriter)().sint32(indexes.length);
  for (const index of indexes) writer.sint32(index);
  return bufferOf(writer.finish());
}

/** Reads the path at the start of `bytes`. Returns null if there is none, or if the file has no such message. */
export function decodePath(file: LinkedFile, bytes: Buffer): { type: MessageType; length: number } | null {
  if (bytes[0] === 0) return { type: firstMessage(file), length: 1 };
  const reader = new (wire().BinaryReader)(bytes);
  let type: MessageType | undefined;
  try {
    const count = reader.sint32();
    for (let level = 0; level < count && count <= MESSAGE_NESTING_MAX + 1; level++) {
      type = (type?.nested ?? file.messages)[reader.sint32()];
      if (type === undefined) break;
    }
  } catch {
    return null;
  }
  return type === undefined ? null : { type, length: reader.pos };
}
