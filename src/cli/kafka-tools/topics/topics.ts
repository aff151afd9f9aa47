/** `kafka-topics`: its options, and the choice of the action. */

import { TestkitError } from '../../../toolkit/public/errors.ts';
import { exceptionFor } from '../exceptions.ts';
import type { Tool, ToolContext } from '../tool.ts';
import { CONNECTION_OPTIONS } from '../tool-connection.ts';
import { ToolError } from '../tool-error.ts';
import type { ToolOptions } from '../tool-options.ts';
import { alterTopics, createTopic, deleteTopics } from './changes.ts';
import { describeTopics, PARTITION_FILTERS } from './describe.ts';
import { selectedTopics } from './selection.ts';

const ACTIONS = {
  list: listTopics,
  describe: describeTopics,
  create: createTopic,
  alter: alterTopics,
  delete: deleteTopics,
};

/** The actions that each option applies to. */
const ACTIONS_OF: Readonly<Record<string, readonly string[]>> = {
  config: ['create'],
  partitions: ['create', 'alter'],
  'replication-factor': ['create'],
  'replica-assignment': ['create', 'alter'],
  'if-exists': ['alter', 'delete', 'describe'],
  'if-not-exists': ['create'],
  'exclude-internal': ['list', 'describe'],
  'topics-with-overrides': ['describe'],
  ...Object.fromEntries(Object.keys(PARTITION_FILTERS).map((name) => [name, ['describe']])),
};

export const kafkaTopics: Tool = {
  summary: 'Lists, describes, creates, grows or deletes topics.',
  options: {
    ...CONNECTION_OPTIONS,
    list: { help: "print the topics' names" },
    describe: { help: "print the topics' settings and partitions" },
    create: { help: 'create a topic' },
    alter: { help: 'add partitions' },
    delete: { help: 'delete topics' },
    topic: { value: 'name', help: 'the topic; a regular expression, except with --create' },
    'topic-id': { value: 'id', help: 'the ID of the topic to describe' },
    partitions: { value: 'count', help: 'the total number of partitions' },
    'replication-factor': { value: 'count', help: 'the number of replicas of each partition' },
    'replica-assignment': { value: '1:2,2:3', help: 'the brokers of each partition' },
    config: { value: 'name=value', help: 'a setting of the new topic; repeatable' },
    'if-exists': { help: 'succeed if there is no such topic' },
    'if-not-exists': { help: 'succeed if the topic already exists' },
    'exclude-internal': { help: 'leave out internal topics' },
    'topics-with-overrides': { help: 'describe only topics with changed settings' },
    'under-replicated-partitions': { help: 'describe only partitions with a replica outside the ISR' },
    'unavailable-partitions': { help: 'describe only partitions without a leader' },
    'under-min-isr-partitions': { help: 'describe only partitions below min.insync.replicas' },
    'at-min-isr-partitions': { help: 'describe only partitions at min.insync.replicas' },
    'partition-size-limit-per-response': { value: 'count', help: 'the page size of --describe' },
    force: { help: 'ask no questions, which is also the default' },
    'delete-config': 'unimplemented',
    'disable-rack-aware': 'unimplemented',
  },
  async run(context) {
    const { options, output } = context;
    const [action, another] = Object.entries(ACTIONS).filter(([name]) => options.has(name));
    if (action === undefined || another !== undefined) {
      throw new ToolError('Command must include exactly one action: --list, --describe, --create, --alter or --delete');
    }
    checkOptions(options);
    if (options.has('describe') && ['if-exists', 'topic', 'topic-id'].every((name) => options.has(name))) {
      await output.lines([
        'Only topic id will be used when both --topic and --topic-id are specified and topicId is not Uuid.ZERO_UUID',
      ]);
    }
    try {
      await action[1](context);
      return 0;
    } catch (error) {
      if (!(error instanceof ToolError || error instanceof TestkitError)) throw error;
      // Kafka's tool reports a failure on both streams, unless the client's settings are at fault.
      if (error instanceof TestkitError && error.code === 'OTTLA_INVALID_CONFIG') throw error;
      await output.lines([`Error while executing topic command : ${error.message}`]);
      if (output.isTerminal && exceptionFor(error) === null) return 1;
      throw error;
    }
  },
};

function checkOptions(options: ToolOptions): void {
  options.required('bootstrap-server');
  const needsTopic = options.has('describe')
    ? options.has('if-exists') && !options.has('topic-id')
    : !options.has('list');
  if (needsTopic) options.required('topic');
  if (options.has('alter')) {
    if (options.has('config'))
      throw new ToolError('--alter cannot change settings. Use kafka-configs --alter --add-config.');
    options.required('partitions');
  }
  for (const [name, allowed] of Object.entries(ACTIONS_OF)) {
    options.refuseWith(
      name,
      Object.keys(ACTIONS).filter((action) => !allowed.includes(action)),
    );
  }
  if (options.has('create')) options.refuseWith('replica-assignment', ['partitions', 'replication-factor']);
  options.refuseWith('topics-with-overrides', Object.keys(PARTITION_FILTERS));
}

/** Without any topic, Kafka prints an empty line. */
async function listTopics({ options, output, connect }: ToolContext): Promise<void> {
  const topics = await selectedTopics((await connect()).client, options);
  await output.lines(topics.length === 0 ? [''] : topics.map(({ name }) => name!));
}
