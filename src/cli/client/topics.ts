/** `ottla topics` */
import { type Command, Option } from 'commander';
import { counted, quoted } from '../../base/phrases.ts';
import { reachableLogRanges } from '../../toolkit/client/admin/missing-majority.ts';
import { topicDetails } from '../../toolkit/client/admin/topics.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { NewPartitions, TopicDetails } from '../../toolkit/public/topics.ts';
import { table } from '../banner.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { collectPair, given, INT32_MAX, wholeNumber } from './flags/flag-values.ts';
import type { Output } from './output/output.ts';
import { forEachTopic } from './topics-each.ts';
import { defineTrims } from './topics-trim.ts';

interface CreateFlags {
  partitions?: number;
  replicas?: number;
  config?: [string, string][];
  ifNotExists?: boolean;
}

export function defineTopics(topics: Command, select: Select): void {
  const selectEach = (names: string[], action: (context: Context, topic: string) => Promise<void>): void =>
    select((context) => forEachTopic(context, names, (topic) => action(context, topic)));

  defaultSubcommand(topics, 'list')
    .description('list the topics (the default)')
    .option('--internal', "include Kafka's internal topics")
    .action(({ internal = false }) => select((context) => list(context, internal)));

  topics
    .command('create <topic...>')
    .description('create topics, and wait until their partitions have leaders')
    .option('--partitions <count>', "the number of partitions (default: the broker's)", wholeNumber(1, INT32_MAX))
    .option('--replicas <count>', "the replication factor (default: the broker's)", wholeNumber(1, 32_767))
    .option('--config <name=value>', 'set a topic setting; repeatable', collectPair)
    .option('--if-not-exists', 'succeed if the topic exists already')
    .action((names: string[], flags: CreateFlags) => {
      const number = names.slice(1).find((name) => /^\d+$/.test(name));
      if (number !== undefined) {
        topics.error(
          `error: did you mean --partitions ${number}? To create a topic named ${number}, put that name first.`,
        );
      }
      selectEach(names, (context, name) => create(context, name, flags));
    });

  topics
    .command('describe <topic...>')
    .description('show the partitions, offsets and settings of topics')
    .action((names: string[]) =>
      selectEach(names, async ({ session, output }, topic) => {
        const details = await topicDetails(session.client, topic, (located, omitsEnd) =>
          reachableLogRanges(session, located, omitsEnd),
        );
        const lines = description(details, output);
        if (output.isTerminal) return output.result(details, topic === names[0] ? lines : ['', ...lines]);
        await output.result(details, names.length === 1 ? lines : lines.map((line) => `${topic}\t${line}`));
      }),
    );

  topics
    .command('add-partitions <topic...>')
    .description('add partitions, after which a key may go to another partition')
    .option('--count <count>', 'the number of partitions to add', wholeNumber(1, INT32_MAX))
    .addOption(
      new Option('--total <count>', 'the number of partitions to have afterwards')
        .argParser(wholeNumber(1, INT32_MAX))
        .conflicts('count'),
    )
    .action((names: string[], { count, total }: { count?: number; total?: number }) => {
      const size = count !== undefined ? { count } : total !== undefined ? { total } : null;
      if (size === null)
        return topics.error('error: say how many partitions to add with --count, or to have with --total.');
      selectEach(names, (context, topic) => addPartitions(context, topic, size));
    });

  defineTrims(topics, select);

  topics
    .command('delete <topic...>')
    .description('delete topics and their records')
    .option('--if-exists', 'succeed if there is no such topic')
    .action((names: string[], { ifExists = false }) =>
      selectEach(names, (context, topic) => remove(context, topic, ifExists)),
    );

  addExamples(topics, [
    ['ottla topics', ''],
    ['ottla topics create orders --partitions 3', ''],
    ['ottla topics create prices --config cleanup.policy=compact', ''],
    ['ottla topics describe orders --json', ''],
    ['ottla topics add-partitions orders --total 6', ''],
    ['ottla topics trim orders payments --to-time 1h', 'keep the last hour'],
  ]);
}

async function list({ kafka, output }: Context, internal: boolean): Promise<void> {
  const topics = await kafka('listTopics', { internal });
  const rows = topics.map(({ name, partitionCount, replicas }) => [name, partitionCount, replicas]);
  const columns = ['TOPIC', 'PARTITIONS', 'REPLICAS'];
  await output.result(topics, output.table({ columns, rows }, 'There are no topics.'));
}

async function create({ kafka, output }: Context, name: string, flags: CreateFlags): Promise<void> {
  const { partitions, replicas, config = [], ifNotExists } = flags;
  const input = { name, configs: Object.fromEntries(config), ...given({ partitions, replicas }) };
  const created = await kafka('createTopic', input).catch((error: unknown) => {
    if (ifNotExists === true && error instanceof TestkitError && error.code === 'OTTLA_ALREADY_EXISTS') return null;
    throw error;
  });
  if (created === null) {
    return output.done(await kafka('describeTopic', { topic: name }), `Topic ${quoted(name)} exists already.`);
  }
  // A user who may not describe the topic is not told the default number of partitions.
  const size = created.partitionCount < 0 ? '' : ` with ${counted(created.partitionCount, 'partition')}`;
  await output.done(created, `Created topic ${quoted(name)}${size}.`);
}

async function addPartitions({ kafka, output }: Context, topic: string, size: NewPartitions): Promise<void> {
  const details = await kafka('addPartitions', { topic, ...size });
  await output.done(details, `Topic ${quoted(topic)} now has ${counted(details.partitionCount, 'partition')}.`);
}

async function remove({ kafka, output }: Context, topic: string, ifExists: boolean): Promise<void> {
  try {
    await kafka('deleteTopic', { topic });
  } catch (error) {
    if (!ifExists || !(error instanceof TestkitError) || error.code !== 'OTTLA_NOT_FOUND') throw error;
    return output.done({ topic, deleted: false }, `There is no topic ${quoted(topic)}.`);
  }
  await output.done({ topic, deleted: true }, `Deleted topic ${quoted(topic)}.`);
}

/** A pipe gets only the partitions, so that all its lines have the same columns. */
function description({ name, id, partitions, configs }: TopicDetails, output: Output): string[] {
  const columns = ['PARTITION', 'LEADER', 'REPLICAS', 'ISR', 'START', 'END'];
  const rows = partitions.map((each) => [
    each.partition,
    each.leader,
    each.replicas.join(','),
    each.isr.join(','),
    each.startOffset,
    each.endOffset,
  ]);
  const lines = output.table({ columns, rows }, 'The topic has no partitions.');
  if (!output.isTerminal) return lines;
  const settings = Object.entries(configs).map(
    ([key, value], index) => [index === 0 ? 'settings' : '', `${key}=${value}`] as const,
  );
  return [...table([['topic', name], ['id', id], ...settings], ''), '', ...lines];
}
