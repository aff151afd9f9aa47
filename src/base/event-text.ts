/**
 * The text of an event, together with the resources that it names. A caller may see an event only if it may describe
 * those resources.
 *
 * The tag `text` accepts numbers and string literals, but no other string. A variable therefore has to pass through one
 * of the functions below, which say what it is, and a name cannot enter a text without being recorded.
 */

export type NamedResource = readonly [type: 'TOPIC' | 'GROUP' | 'TRANSACTIONAL_ID', name: string];

interface Part {
  readonly text: string;
  readonly resource?: NamedResource;
  /** The text was written elsewhere, so it may name anything. */
  readonly isUnchecked?: true;
  /** Only a caller that may describe this resource sees the text. */
  readonly about?: NamedResource;
}

export class EventText {
  readonly parts: readonly Part[];

  constructor(parts: readonly Part[]) {
    this.parts = parts;
  }

  toString(): string {
    return this.parts.map((part) => part.text).join('');
  }
}

type Value = EventText | number | string;

/** Excludes `string` and template literal types, which can hold any name. */
type Known<T> = T extends string ? (Record<never, never> extends Record<T, 1> ? never : T) : T;

export function text<const Values extends readonly Value[]>(
  literals: TemplateStringsArray,
  ...values: Values & { readonly [Index in keyof Values]: Known<Values[Index]> }
): EventText {
  const parts: Part[] = [{ text: literals[0]! }];
  for (const [index, value] of (values as readonly Value[]).entries()) {
    if (value instanceof EventText) parts.push(...value.parts);
    else parts.push({ text: String(value) });
    parts.push({ text: literals[index + 1]! });
  }
  return new EventText(parts);
}

export function resourceName(resource: NamedResource): EventText {
  return new EventText([{ text: resource[1], resource }]);
}

export const topicName = (name: string): EventText => resourceName(['TOPIC', name]);
export const groupName = (groupId: string): EventText => resourceName(['GROUP', groupId]);
export const transactionName = (transactionalId: string): EventText =>
  resourceName(['TRANSACTIONAL_ID', transactionalId]);

export function partitionName(topic: string, partition: number): EventText {
  return text`${topicName(topic)}-${partition}`;
}

/** A string that names no topic, group or transactional id, such as a client id, a member id or a setting. */
export function plain(value: string): EventText {
  return new EventText([{ text: value }]);
}

/** A string that may name anything, such as an error message or a client's reason. It is hidden from most callers. */
export function unchecked(value: string): EventText {
  return new EventText([{ text: value, isUnchecked: true }]);
}

/** A remark that names only this resource. A caller that may not describe it sees the event without the remark. */
export function aside(about: NamedResource, value: string): EventText {
  return new EventText([{ text: value, about }]);
}

export function joined(texts: readonly EventText[], separator: string): EventText {
  return new EventText(texts.flatMap(({ parts }, index) => (index === 0 ? parts : [{ text: separator }, ...parts])));
}

/** Marks the topics in a message that can name no others than `topics`. */
export function namingTopics(message: string, topics: ReadonlySet<string>): EventText {
  return new EventText(
    message.split(/([\w.-]+)/).flatMap((word): readonly Part[] => {
      if (topics.has(word)) return topicName(word).parts;
      // The name may be the last word of a sentence.
      const name = word.slice(0, -1);
      return word.endsWith('.') && topics.has(name) ? text`${topicName(name)}.`.parts : [{ text: word }];
    }),
  );
}

/** The parts of an event's message that ends with a command. The public event has them as `details.suggestion`. */
export interface EventSuggestion {
  /** The message without its advice. It must contain no unchecked text. */
  readonly summary: string;
  readonly purpose: string;
  /** The arguments of a client command. */
  readonly command: readonly string[];
}

export function suggestionOf(event: { readonly details: Record<string, unknown> }): EventSuggestion | undefined {
  return event.details['suggestion'] as EventSuggestion | undefined;
}
