/** `kafka-get-offsets`, which prints an offset of each chosen partition. */
import { LOOKUP_CLIENT_ID } from '../../base/client-traits.ts';
import { type LocatedPartition, offsetsAt, partitionsOf } from '../../toolkit/client/log-offsets.ts';
import { partitionName } from '../../toolkit/client/phrases.ts';
import type { Tool } from './tool.ts';
import { CONNECTION_OPTIONS } from './tool-connection.ts';
import { ToolError } from './tool-error.ts';
import { isInteger, parseInteger, type ToolOptions } from './tool-options.ts';
import { matcherOf } from './topics/selection.ts';

/** The names of the timestamps -1, -2 and so on. */
const TIMES = ['latest', 'earliest', 'max-timestamp', 'earliest-local', 'latest-tiered', 'earliest-pending-upload'];

type Rule = (partition: LocatedPartition) => boolean;

export const kafkaGetOffsets: Tool = {
  summary: 'Prints topic:partition:offset for each partition.',
  options: {
    ...CONNECTION_OPTIONS,
    'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], aliases: ['broker-list'] },
    topic: { value: 'pattern', help: 'the topics (default: all)' },
    partitions: { value: 'list', help: 'the partitions, such as 0,2 (default: all)' },
    'topic-partitions': { value: 'list', help: 'patterns with a partition or a range, such as a:1,b.*:0-3' },
    time: { value: 'time', help: `milliseconds since the epoch, or one of ${TIMES.join(', ')}` },
    'exclude-internal-topics': { help: 'leave out internal topics' },
    offsets: { value: 'count', help: 'has no effect, as in Kafka 2.8' },
    'max-wait-ms': { value: 'ms', help: 'has no effect, as in Kafka 2.8' },
  },
  async run({ options, output, connect }) {
    const rules = rulesOf(options);
    const time = options.get('time') ?? 'latest';
    const timestamp = TIMES.includes(time)
      ? -1 - TIMES.indexOf(time)
      : parseInteger(time, `Unless it is one of ${TIMES.join(', ')}, --time`, 64);
    if (!Number.isSafeInteger(timestamp)) throw new ToolError('--time is out of range. Give it in milliseconds.');
    for (const name of ['offsets', 'max-wait-ms']) if (options.has(name)) output.warn(`--${name} has no effect.`);
    const { client } = await connect({ clientId: LOOKUP_CLIENT_ID });
    const lines = await client.retrying(async () => {
      const chosen = (await client.metadata(null)).topics
        .filter(({ isInternal }) => !(isInternal && options.has('exclude-internal-topics')))
        .flatMap(partitionsOf)
        .filter((each) => rules.some((matches) => matches(each)))
        // Kafka sorts by this text, so partition 10 precedes partition 2.
        .sort((a, b) => (`${a.topic}-${a.partition}` < `${b.topic}-${b.partition}` ? -1 : 1));
      if (chosen.length === 0) throw new ToolError('No partition matches. kafka-topics --describe lists them.');
      const offsets = await offsetsAt(client, chosen, timestamp);
      return chosen.flatMap((each) => {
        if (each.leader === null) output.warn(`Skipped ${partitionName(each)}, which has no leader.`);
        const offset = offsets.get(partitionName(each));
        return offset === undefined ? [] : `${each.topic}:${each.partition}:${offset}`;
      });
    });
    await output.lines(lines);
    return 0;
  },
};

function rulesOf(options: ToolOptions): Rule[] {
  options.refuseWith('topic-partitions', ['topic', 'partitions']);
  const list = options.get('topic-partitions');
  if (list !== undefined)
    return list
      .replace(/,+$/, '')
      .split(',')
      .map((text) => parseRule(text, options));
  const matches = matcherOf(options.get('topic') ?? '.*');
  const ids = options.list('partitions')?.map((id) => parseInteger(id, 'Each of --partitions')) ?? [];
  return [({ topic, partition }) => matches(topic) && (ids.length === 0 || ids.includes(partition))];
}

/** The end of a range is exclusive. */
function parseRule(text: string, options: ToolOptions): Rule {
  const parts = /^([^:]*)(?::(\d*)(?:-(\d*))?)?$/.exec(text);
  if (parts === null) throw new ToolError(`--topic-partitions takes items such as a, a:1 or a:0-3, not "${text}".`);
  const [, pattern, from, to] = parts;
  if ([from, to].some((id) => id && !isInteger(id, 32)))
    options.tolerate(`the partition in ${text}, which exceeds 32 bits`, 'Leave out the end of an open range.');
  const matches = matcherOf(pattern || '.*');
  const start = Number(from || 0);
  const end = from && to === undefined ? start + 1 : Number(to || Infinity);
  return ({ topic, partition }) => partition >= start && partition < end && matches(topic);
}
