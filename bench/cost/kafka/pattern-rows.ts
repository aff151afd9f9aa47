/** The Kafka rows for regular expressions. Each expression is sent to every API that takes one. */
import type { CostRow } from '../row.ts';
import { range } from './broker.ts';
import { type RequestRowOptions, requestRow } from './exchange.ts';

interface Expression extends Pick<RequestRowOptions, 'usual' | 'pastLimit'> {
  readonly text: (size: number) => string;
}

const expressions: Readonly<Record<string, Expression>> = {
  'a list of names': {
    usual: 40,
    pastLimit: 1000,
    text: (size) =>
      range(size)
        .map((index) => `team${index}\\.customer-payments`)
        .join('|'),
  },
  'wide ranges with case folding': {
    usual: 1,
    pastLimit: 2400,
    text: (size) => `(?i)${'[B-\\x{1E942}]'.repeat(size)}`,
  },
  'Unicode classes': { usual: 15, pastLimit: 400, text: (size) => '\\pL'.repeat(size) },
  'optional parts': { usual: 120, pastLimit: 1300, text: (size) => '.?'.repeat(size) },
  'anchored optional parts': {
    usual: 100,
    text: (size) => `^${String.fromCharCode(...range(size).flatMap((index) => [0x4e00 + index, 0x3f]))}$`,
  },
  'repetitions after a quoted bracket': { pastLimit: 500, text: (size) => `\\Q[\\E${'(.?){1000}'.repeat(size)}` },
  'nested groups': { usual: 50, pastLimit: 3000, text: (size) => `${'(?:'.repeat(size)}a${'b.)'.repeat(size)}` },
};

const limit = /the limit is .*\d+/;
let lastGroup = 0;

export const patternRows: readonly CostRow[] = Object.entries(expressions).flatMap(([name, { text, ...sizes }]) => [
  // The response has no error message, so only its error code can be checked.
  requestRow('ListTransactions', name, { ...sizes, limit: /INVALID_REGULAR_EXPRESSION/ }, (size) => ({
    transactionalIdPattern: text(size),
  })),
  requestRow('ConsumerGroupHeartbeat', name, { ...sizes, limit }, (size) => ({
    groupId: `pattern-${++lastGroup}`,
    memberId: 'member',
    rebalanceTimeoutMs: 60_000,
    subscribedTopicRegex: text(size),
    topicPartitions: [],
  })),
  requestRow('IncrementalAlterConfigs', name, { ...sizes, limit, refusals: ['INVALID_CONFIG'] }, (size) => {
    const configs = [{ name: 'match', value: `client_id=${text(size)}` }];
    return { resources: [{ resourceType: 16, resourceName: 'metrics', configs }], validateOnly: true };
  }),
]);
