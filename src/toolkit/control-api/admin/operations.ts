/** The operations on topics and groups. They use only the Kafka protocol, so they also work against Apache Kafka. */
import * as v from 'valibot';
import { waitFor } from '../../client/admin/conditions.ts';
import { groupOverviews } from '../../client/admin/group-overviews.ts';
import { deleteGroup, describeGroup } from '../../client/admin/groups.ts';
import { listGroups } from '../../client/admin/list-groups.ts';
import { seekGroup } from '../../client/admin/seek.ts';
import { addPartitions, createTopic, deleteTopic, describeTopic, listTopics } from '../../client/admin/topics.ts';
import { trimTopic } from '../../client/admin/trim.ts';
import { integer } from '../../client/checked-input.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { timeoutField } from '../../client/wait-timeouts.ts';
import { filterField, flag, name, noInput, optional, text } from '../input-fields.ts';
import type { Implementations } from '../operation.ts';

const INT16_MAX = 0x7fff;
const INT32_MAX = 0x7fff_ffff;

const topicName = () => name('The name of the topic.');
/** Kafka accepts offsets for an empty group ID, so such a group can exist. */
const groupId = () => v.pipe(text(), v.description('The ID of the group.'));

export const adminOperations = {
  listTopics: {
    input: () => v.strictObject({ internal: optional(flag(), "Whether to include Kafka's internal topics.") }),
    run: listTopics,
  },
  describeTopic: {
    input: () => v.strictObject({ topic: topicName() }),
    run: describeTopic,
  },
  createTopic: {
    input: () =>
      v.strictObject({
        name: topicName(),
        partitions: optional(integer(1, INT32_MAX), 'The number of partitions. Defaults to num.partitions.'),
        replicas: optional(integer(1, INT16_MAX), 'The replication factor. Defaults to default.replication.factor.'),
        configs: optional(
          v.record(
            text(),
            v.union([text(), v.number(), v.boolean()], 'must be a string, a number or a boolean'),
            'must be an object',
          ),
          'Topic-level settings, such as cleanup.policy.',
        ),
      }),
    run: createTopic,
  },
  deleteTopic: {
    input: () => v.strictObject({ topic: topicName() }),
    run: deleteTopic,
  },
  addPartitions: {
    input: () =>
      v.strictObject({
        topic: topicName(),
        count: optional(integer(1, INT32_MAX), 'The number of partitions to add. Give either this or total.'),
        total: optional(integer(1, INT32_MAX), 'The number of partitions that the topic has afterwards.'),
      }),
    run: addPartitions,
  },
  trimTopic: {
    input: () =>
      v.strictObject({
        topic: topicName(),
        to: v.pipe(
          v.union(
            [v.picklist(['latest']), v.strictObject({ offset: integer(0) }), v.strictObject({ timestamp: integer(0) })],
            'must be "latest", { offset: 42 } or { timestamp: 1700000000000 }',
          ),
          v.description('The new start of the log: its end, an offset, or the first record at or after a timestamp.'),
        ),
        partition: optional(integer(0, INT32_MAX), 'Defaults to every partition of the topic.'),
        redirectConsumers: optional(
          flag(),
          'Whether a consumer that is behind continues at the new start, whatever its auto.offset.reset.',
        ),
        dryRun: optional(flag(), 'Whether to return the result without deleting anything.'),
      }),
    run: trimTopic,
  },
  listGroups: {
    input: noInput,
    run: ({ client }) => client.retrying(() => listGroups(client)),
  },
  groupOverviews: {
    input: noInput,
    run: groupOverviews,
  },
  describeGroup: {
    input: () => v.strictObject({ group: groupId() }),
    run: describeGroup,
  },
  seekGroup: {
    input: () =>
      v.strictObject({
        group: groupId(),
        to: v.pipe(
          v.union(
            [
              v.picklist(['earliest', 'latest']),
              v.strictObject({ offset: integer(0) }),
              v.strictObject({ timestamp: integer(0) }),
              v.strictObject({ shift: integer(Number.MIN_SAFE_INTEGER) }),
              v.strictObject({ group: text() }),
            ],
            'must be "earliest", "latest", { offset: 42 }, { timestamp: 1700000000000 }, { shift: -10 } or { group: "other" }',
          ),
          v.description(
            'The start or end of the log, an offset, the first record at or after a timestamp, a shift from the ' +
              'committed offset, or the offsets of another group.',
          ),
        ),
        topic: v.optional(name('Defaults to every topic for which the group has committed an offset.')),
        partition: optional(integer(0, INT32_MAX), 'Defaults to every partition of the topic.'),
        share: optional(flag(), 'Whether a group that does not exist is created as a share group.'),
        dryRun: optional(flag(), 'Whether to return the new offsets without committing them.'),
        waitMs: optional(
          integer(0, INT32_MAX),
          'How long to wait for the members to time out, if all of them have disconnected without leaving.',
        ),
      }),
    run: seekGroup,
  },
  deleteGroup: {
    input: () => v.strictObject({ group: groupId() }),
    run: deleteGroup,
  },
  wait: {
    input: () =>
      v.strictObject({
        group: v.optional(name('Waits for this group. Without members or lag, waits until it is stable.')),
        members: optional(integer(0), 'Waits until the group is stable with exactly this many members.'),
        lag: optional(integer(0), 'Waits until the total lag of the group is at most this.'),
        topic: v.optional(name('Waits until this topic exists.')),
        leaders: optional(flag(), 'Also waits until every partition of the topic has a live leader.'),
        filter: filterField(),
        atLeast: optional(integer(0), 'Waits until the topic has this many committed records, or matches of filter.'),
        timeoutMs: v.pipe(timeoutField(), v.description('How long to wait for the condition. Defaults to 4000.')),
      }),
    run: waitFor,
  },
} satisfies Implementations<ClientSession>;
