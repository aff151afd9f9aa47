import { SchemaError } from '../parsed-schema.ts';
import { parseProto } from './parse-proto.ts';
import type { MessageNode } from './proto-file.ts';

/** Yields the full names of a file's messages, which needs none of its imports. Invalid text has none. */
export function* messageNames(text: string): Generator<string> {
  try {
    const file = parseProto(text);
    yield* namesOf(file.messages, file.package ? `${file.package}.` : '');
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
  }
}

function* namesOf(messages: readonly MessageNode[], prefix: string): Generator<string> {
  for (const message of messages) {
    yield prefix + message.name;
    yield* namesOf(message.messages, `${prefix}${message.name}.`);
  }
}
