/** Combines the console consumer's flags and client properties into what it reads. */

import { ExpressionError } from '../../../base/re2.ts';
import { resetDurationMs } from '../../../config/reset-duration.ts';
import { compileJavaPattern } from '../../../security/java-patterns.ts';
import type { GroupProtocol } from '../../../toolkit/client/consumer/group-consumer.ts';
import { invalid } from '../../../toolkit/public/errors.ts';
import type { Connection } from '../tool-connection.ts';
import { parseInteger, type ToolOptions } from '../tool-options.ts';
import { choiceOf, type Properties, refuseProperties } from './properties.ts';
import type { SubscriptionOptions } from './subscription.ts';

const ASSIGNORS_BY_CLASS = new Map([
  ['org.apache.kafka.clients.consumer.RangeAssignor', 'range'],
  ['org.apache.kafka.clients.consumer.RoundRobinAssignor', 'roundrobin'],
  ['org.apache.kafka.clients.consumer.StickyAssignor', 'sticky'],
  ['org.apache.kafka.clients.consumer.CooperativeStickyAssignor', 'cooperative-sticky'],
]);

/** Kafka's consumer refuses these settings with the other protocol. */
const SETTINGS_BY_PROTOCOL = {
  classic: ['partition.assignment.strategy', 'session.timeout.ms', 'heartbeat.interval.ms'],
  consumer: ['group.remote.assignor'],
} as const;

export function subscriptionOptions(options: ToolOptions, { settings, session }: Connection): SubscriptionOptions {
  if (options.has('topic') === options.has('include')) throw invalid('Give exactly one of --topic and --include.');
  options.refuseWith('partition', ['include']);
  options.refuseWith('offset', ['from-beginning']);
  refuseProperties(settings, ['group.instance.id', 'interceptor.classes'], "Remove it, or use Apache Kafka's tool.");
  const group = options.get('group') ?? settings.get('group.id');
  if (group !== (settings.get('group.id') ?? group)) throw invalid('--group and group.id name different groups.');
  const partition = options.integer('partition');
  if (partition !== undefined && group !== undefined) throw invalid('--partition cannot be used with a group.');
  if (partition === undefined && options.has('offset')) throw invalid('--offset needs --partition.');
  const isTrue = (name: string, byDefault = true): boolean =>
    choiceOf(settings, name, [`${byDefault}`, `${!byDefault}`]) === 'true';
  return {
    topics: options.get('topic') ?? topicPattern(options.required('include')),
    createsTopic: isTrue('allow.auto.create.topics'),
    excludesInternal: isTrue('exclude.internal.topics'),
    isolation: choiceOf(settings, 'isolation.level', ['read_uncommitted', 'read_committed']),
    reset: resetOf(options, settings, session.clock.nowMs()),
    assigned: partition === undefined ? null : { partition, from: offsetOf(options) },
    group: group ?? `console-consumer-${session.random.nextInt(100_000)}`,
    commits: isTrue('enable.auto.commit', group !== undefined),
    protocol: protocolOf(settings),
  };
}

function protocolOf(settings: Properties): GroupProtocol {
  const name = choiceOf(settings, 'group.protocol', ['classic', 'consumer']);
  const other = name === 'classic' ? 'consumer' : 'classic';
  const misplaced = SETTINGS_BY_PROTOCOL[other].find((each) => settings.get(each)?.trim());
  if (misplaced !== undefined)
    throw invalid(`${misplaced} cannot be set with group.protocol=${name}. Remove it, or set group.protocol=${other}.`);
  if (name === 'consumer') return { name, assignor: settings.get('group.remote.assignor')?.trim() || null };
  return { name, assignors: settings.get('partition.assignment.strategy')?.split(',').map(assignorName) };
}

function offsetOf(options: ToolOptions): 'earliest' | 'latest' | { offset: number } {
  const text = options.get('offset')?.toLowerCase() ?? (options.has('from-beginning') ? 'earliest' : 'latest');
  if (text === 'earliest' || text === 'latest') return text;
  if (!/^\+?\d+$/.test(text)) throw invalid(`--offset must be earliest, latest or a number from 0, but is "${text}".`);
  return { offset: parseInteger(text, '--offset', 64) };
}

function resetOf(options: ToolOptions, settings: Properties, nowMs: number): SubscriptionOptions['reset'] {
  const text = settings.get('auto.offset.reset');
  if (options.has('from-beginning')) {
    if (text === undefined || text === 'earliest') return 'earliest';
    throw invalid(`--from-beginning contradicts auto.offset.reset=${text}. Remove one of them.`);
  }
  const durationMs = resetDurationMs(text ?? '');
  if (durationMs === null && text?.startsWith('by_duration:'))
    throw invalid(`auto.offset.reset=${text} needs a duration in days or less, such as by_duration:P7DT12H.`);
  if (durationMs === null) return choiceOf(settings, 'auto.offset.reset', ['latest', 'earliest', 'none']);
  return { timestamp: nowMs - durationMs };
}

function assignorName(className: string): string {
  const name = ASSIGNORS_BY_CLASS.get(className.trim());
  if (name !== undefined) return name;
  throw invalid(
    `partition.assignment.strategy=${className} is not implemented. Use one of ${[...ASSIGNORS_BY_CLASS.keys()].join(', ')}.`,
  );
}

/** RE2 has most of Java's syntax, and JavaScript adds the lookaround that excludes topics. */
function topicPattern(expression: string): (name: string) => boolean {
  try {
    const pattern = compileJavaPattern(expression);
    return (name) => pattern.matcher(name).matches();
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    const refusal = invalid(`--include is not a supported regular expression: ${error.message}`);
    if (!/\(\?<?[=!]/.test(expression) || expression.includes('&&')) throw refusal;
    try {
      const pattern = new RegExp(`^(?:${expression})$`, 'u');
      return (name) => pattern.test(name);
    } catch {
      throw refusal;
    }
  }
}
