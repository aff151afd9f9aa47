/**
 * Decides what a caller may see of an event. An event is hidden if its fields or its text name a resource that the
 * caller may not describe. Any other string counts as sensitive unless it is known to name no resource, so an event that
 * declares too little shows too little, and never too much.
 */
import { type RecordedEvent, TEXT_LENGTH_MAX } from '../../../base/event-log.ts';
import type { NamedResource } from '../../../base/event-text.ts';
import { printable } from '../../../base/printable.ts';
import { type Permissions, SUPER_USER_PERMISSIONS } from '../../../security/authorization/permissions.ts';
import type { EventKind, KafkaEvent } from '../../public/events.ts';
import { topicsOf } from './public-event.ts';

const HIDDEN = '[hidden: this text may name resources that you may not describe]';
const RESOURCE_TYPES = ['TOPIC', 'GROUP', 'TRANSACTIONAL_ID'] as const;

/** These events are about a connection, and are raised where no topic, group or transactional ID is known. */
const KINDS_WITHOUT_RESOURCES: ReadonlySet<EventKind> = new Set<EventKind>([
  'login-denied',
  'login-warning',
  'client-throttled',
  'address-unreachable',
]);

/** The details whose strings name no resource, or only one that `isVisible` checks. */
const SAFE_DETAILS: ReadonlySet<string> = new Set([
  ...[
    'topics',
    'resource',
    'resourceType',
    'resourceName',
    'fix',
    'command',
    'suggestion',
    'operation',
    'api',
    'cause',
  ],
  ...['member', 'memberId', 'instanceId', 'replaces', 'protocol', 'protocolType', 'protocols'],
  ...['principal', 'host', 'clientAddress', 'listener', 'mechanism', 'fault', 'disk', 'snapshot'],
]);

/** Whether the caller may describe every topic, group and transactional ID in the event's fields. */
export function isVisible(
  { topic, group, transactionalId, details }: Pick<KafkaEvent, 'topic' | 'group' | 'transactionalId' | 'details'>,
  permissions: Permissions,
): boolean {
  if (isUnrestricted(permissions)) return true;
  const allows = (type: NamedResource[0], name: unknown): boolean =>
    typeof name !== 'string' || mayDescribe(permissions, [type, name]);
  return (
    allows('GROUP', group) &&
    allows('TRANSACTIONAL_ID', transactionalId) &&
    [topic, ...topicsOf(details)].every((name) => allows('TOPIC', name))
  );
}

/** What one caller sees of the events in one response. */
export class EventView {
  readonly #permissions: Permissions;
  readonly #harmlessWords = new Map<string, boolean>();

  constructor(permissions: Permissions) {
    this.#permissions = permissions;
  }

  /** Returns null if the event is hidden. */
  of(event: KafkaEvent, { explanation, resources = [], unchecked = [] }: RecordedEvent): KafkaEvent | null {
    const permissions = this.#permissions;
    if (isUnrestricted(permissions)) return event;
    if (!isVisible(event, permissions) || !resources.every((each) => mayDescribe(permissions, each))) return null;
    if (KINDS_WITHOUT_RESOURCES.has(event.kind)) return event;
    let message = explanation;
    for (const [start, end, about] of unchecked.toReversed()) {
      const isShown = about ? mayDescribe(permissions, about) : this.#isHarmless(explanation.slice(start, end));
      if (!isShown) message = message.slice(0, start) + (about ? '' : HIDDEN) + message.slice(end);
    }
    const details = Object.entries(event.details).filter(
      ([name, value]) => SAFE_DETAILS.has(name) || this.#isHarmless(value, message),
    );
    return { ...event, message: printable(message), details: Object.fromEntries(details) };
  }

  /**
   * A string is harmless if the caller has seen it in `shown`, or could describe each of its words whatever type of
   * resource that word may be, as with ACLs for all resources.
   */
  #isHarmless(value: unknown, shown = ''): boolean {
    if (typeof value === 'object' && value !== null)
      return Object.values(value).every((each) => this.#isHarmless(each));
    if (typeof value !== 'string' || shown.includes(value)) return true;
    // A truncated text may end in the middle of a name.
    if (value.includes('…')) return false;
    const words = [...(value.match(/[\w.-]+/g) ?? []), ...value.split(/[\s"']+/)];
    // A name may be followed by a partition number or by punctuation.
    const names = words.flatMap((word) => [word, word.replace(/[.,:;]$/, ''), word.replace(/-\d{1,10}\.?$/, '')]);
    return names.every((name) => name === '' || this.#isHarmlessWord(name));
  }

  #isHarmlessWord(word: string): boolean {
    return this.#harmlessWords.getOrInsertComputed(word, () =>
      RESOURCE_TYPES.every((type) => mayDescribe(this.#permissions, [type, word])),
    );
  }
}

function isUnrestricted(permissions: Permissions): boolean {
  return !permissions.isEnforced || permissions === SUPER_USER_PERMISSIONS;
}

/** A name that the event log has truncated cannot be checked, because an ACL may deny the full name. */
function mayDescribe(permissions: Permissions, [type, name]: NamedResource): boolean {
  return name.length <= TEXT_LENGTH_MAX && permissions.allowsSilently('DESCRIBE', type, name);
}
