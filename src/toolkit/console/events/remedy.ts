/** Says what to change after an event: a setting and where it is set, an ACL, or something in the application. */
import { suggestionOf } from '../../../base/event-text.ts';
import type { KafkaEvent } from '../../public/events.ts';

export type Remedy =
  | { readonly type: 'topic'; readonly setting: string; readonly topic: string }
  | { readonly type: 'broker'; readonly setting: string; readonly nodeId: number }
  | { readonly type: 'group'; readonly setting: string; readonly group: string | undefined }
  | { readonly type: 'client' | 'quota'; readonly setting: string }
  | { readonly type: 'acl'; readonly command: readonly string[] }
  | { readonly type: 'advice'; readonly text: string };

/** The names are those of the Java client. */
const CLIENT_SETTINGS = [
  'auto.offset.reset',
  'group.id',
  'group.instance.id',
  'group.protocol',
  'group.remote.assignor',
  'max.poll.interval.ms',
  'partition.assignment.strategy',
  'security.protocol',
  'session.timeout.ms',
  'transaction.timeout.ms',
  'transactional.id',
];

const TOPIC_SETTINGS = [
  'cleanup.policy',
  'errors.deadletterqueue.group.enable',
  'max.message.bytes',
  'message.timestamp.after.max.ms',
  'message.timestamp.before.max.ms',
  'min.insync.replicas',
  'segment.bytes',
  'unclean.leader.election.enable',
];

/** The configs of consumer, share and streams groups. The broker's defaults for them start with `group.`. */
const GROUP_SETTING = /^(consumer\.|share\.(?!version$|coordinator\.)|streams\.(?!version$))/;
const DEAD_LETTER_GROUP_SETTINGS = ['errors.deadletterqueue.topic.name', 'errors.deadletterqueue.copy.record.enable'];

/** For these kinds, the application is a more likely cause than the setting. */
const ADVICE_WITH_SETTING: Partial<Record<KafkaEvent['kind'], string>> = {
  'old-client': 'Upgrade the client, or remove the broker version to which it is pinned.',
  'consumer-blocked': 'Restart the producer with the same transactional.id, or abort its transaction.',
  'lock-expired': 'Acknowledge records sooner, or renew their locks.',
  'record-archived': 'Find out why the consumers release these records or do not acknowledge them.',
};

/** The advice for the errors that no setting causes. */
const ADVICE: Readonly<Record<string, string>> = {
  UNKNOWN_SERVER_ERROR: "The failure is in the broker. Remove the cause that the message or the broker's log names.",
  UNKNOWN_TOPIC_OR_PARTITION: 'Create the topic or add partitions, or correct the name in the client.',
  INVALID_TOPIC_EXCEPTION: 'Use a name of up to 249 letters, digits, dots, underscores and hyphens.',
  INVALID_REPLICATION_FACTOR: 'Ask for fewer replicas, or start more brokers.',
  INVALID_PARTITIONS: 'Ask for more partitions than the topic has, and for at least one.',
  INVALID_CONFIG: 'Correct the name or the value of the setting.',
  INVALID_REGULAR_EXPRESSION: 'Correct the subscription pattern, which must use RE2 syntax.',
  GROUP_ID_NOT_FOUND: "Give the client another group.id, or the group's group.protocol.",
  POLICY_VIOLATION: "Change the request, or the broker's policy.",
  MESSAGE_TOO_LARGE: 'Send smaller batches.',
  OUT_OF_ORDER_SEQUENCE_NUMBER: 'Create a new producer if the error persists.',
  UNKNOWN_PRODUCER_ID: 'Create a new producer if the error persists.',
  INVALID_PRODUCER_ID_MAPPING: 'Close the producer, and create a new one.',
  PRODUCER_FENCED: 'Close the producer, and give each instance its own transactional.id.',
  INVALID_PRODUCER_EPOCH:
    'Abort the transaction or close the producer, and give each instance its own transactional.id.',
};

export function remediesOf(event: KafkaEvent): Remedy[] {
  const { setting, details } = event;
  // The setting of this kind is the one that the release lacks, so it cannot be changed.
  if (event.kind === 'feature-unavailable')
    return [{ type: 'advice', text: 'Do without it in the application, or choose another release with --emulate.' }];
  const remedies: Remedy[] = setting === undefined ? [] : [settingRemedy(setting, event)];
  const command = suggestionOf({ details })?.command;
  if (command !== undefined) remedies.unshift({ type: 'acl', command });
  if (event.kind === 'record-rejected' && setting === 'cleanup.policy')
    remedies.unshift({ type: 'advice', text: 'Give every record a key.' });
  const text = ADVICE_WITH_SETTING[event.kind] ?? (remedies.length === 0 ? adviceOf(event) : undefined);
  return text === undefined ? remedies : [...remedies, { type: 'advice', text }];
}

function settingRemedy(setting: string, { kind, topic, group, nodeId }: KafkaEvent): Remedy {
  if (kind === 'client-throttled') return { type: 'quota', setting };
  if (CLIENT_SETTINGS.includes(setting)) return { type: 'client', setting };
  if (GROUP_SETTING.test(setting) || DEAD_LETTER_GROUP_SETTINGS.includes(setting))
    return { type: 'group', setting, group };
  if (topic !== undefined && TOPIC_SETTINGS.includes(setting)) return { type: 'topic', setting, topic };
  return { type: 'broker', setting, nodeId };
}

function adviceOf({ kind, error, details }: KafkaEvent): string | undefined {
  if (kind === 'producer-fenced' && details['cause'] === 'committed')
    return 'The records are committed; do not resend them.';
  switch (kind) {
    case 'access-denied':
      return 'Allow this operation for the principal in the ACLs or in the authorizer function.';
    case 'dead-letter-failed':
      return 'Remove the cause that the message names. Records that are already archived are not written later.';
    case 'schema-rejected':
      return "Change the schema as the message says, or change the subject's compatibility level.";
    case 'schema-warning':
      return 'Correct the schema before you generate code from it.';
    case 'partitions-unassigned':
      return 'Restart the consumers, or create the topic and its partitions before they start.';
    case 'login-warning':
      return "Correct the client's AWS region.";
    case 'login-denied':
      if (details['cause'] === 'session-expired') return 'Use a client that re-authenticates, or let it reconnect.';
      if (details['cause'] === 'repeated-nonce') return 'Upgrade the client.';
      if (details['cause'] === 'renewal-refused') return 'A test asked for this. Check that the client recovers.';
      return "Check the client's credentials, and that its TLS and SASL settings match the listener.";
    case 'streams-group-blocked':
      return 'Create or repartition the topics that the event names, or see the log of the member that it names.';
    case 'record-rejected':
    case 'request-rejected':
    case 'producer-fenced':
      // A request that cannot be read gets no error, and its connection is closed.
      if (error === undefined) return "Check that this is a Kafka client, and that it uses the listener's protocol.";
      return ADVICE[error] ?? 'Correct the request in the client.';
    default:
      return undefined;
  }
}
