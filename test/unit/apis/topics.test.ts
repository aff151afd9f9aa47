import { describe, expect, it } from 'vitest';
import type { TopicController, TopicError } from '../../../src/apis/admin/topic-controller.ts';
import { createPartitionsHandler } from '../../../src/apis/create-partitions.ts';
import { createTopicsHandler } from '../../../src/apis/create-topics.ts';
import { deleteTopicsHandler } from '../../../src/apis/delete-topics.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { errorName } from '../../../src/wire/errors.ts';
import type { DeleteTopicsRequest } from '../../../src/wire/schema/delete-topics.ts';
import { broker, contextOf, noQuotas, topic, topicIdA, topicIdB, view } from './api-fakes.ts';

const done: TopicError = { error: 'NONE', message: null };

/** Returns the command without its quota, so that it can be compared as plain data. */
function shown<C extends object>(command: C): Omit<C, 'mutationQuota'> {
  return Object.fromEntries(Object.entries(command).filter(([key]) => key !== 'mutationQuota')) as C;
}

/** Returns a controller that accepts and records every command. */
function recordingController(): { topicController: TopicController; commands: unknown[] } {
  const commands: unknown[] = [];
  return {
    commands,
    topicController: {
      async createTopics(command) {
        commands.push({ ...shown(command), topics: command.topics.map(({ name }) => name) });
        return command.topics.map(({ name }) => ({ name, errorCode: 0, errorMessage: null }));
      },
      async deleteTopics(command) {
        commands.push(shown(command));
        return new Map(command.topicIds.map((topicId) => [topicId, done]));
      },
      async createPartitions(command) {
        commands.push({ ...shown(command), topics: command.topics.map(({ name }) => name) });
        return new Map(command.topics.map(({ name }) => [name, done]));
      },
    },
  };
}

function creatable(name: string) {
  return { name, numPartitions: -1, replicationFactor: -1, assignments: [], configs: [] };
}

describe('CreateTopics', () => {
  it('passes topics to the controller, but rejects duplicates and the metadata topic', async () => {
    const { topicController, commands } = recordingController();
    const response = await createTopicsHandler({ topicController, quotas: noQuotas }).handle(
      {
        topics: ['a', 'twice', 'b', 'twice', 'twice', '__cluster_metadata'].map(creatable),
        timeoutMs: 5000,
        validateOnly: true,
      },
      contextOf(7),
    );
    expect(commands).toEqual([{ topics: ['a', 'b'], timeoutMs: 5000, validateOnly: true }]);
    expect(response!.topics!.map((each) => [each.name, errorName(each.errorCode!), each.errorMessage])).toEqual([
      ['a', 'NONE', null],
      ['b', 'NONE', null],
      ['twice', 'INVALID_REQUEST', 'The request lists this topic more than once. List it once.'],
      [
        '__cluster_metadata',
        'INVALID_REQUEST',
        'The name __cluster_metadata is reserved for the metadata log. Choose another name.',
      ],
    ]);
  });

  it('does not call the controller when there is nothing to create', async () => {
    const { topicController, commands } = recordingController();
    const handler = createTopicsHandler({ topicController, quotas: noQuotas });
    expect(await handler.handle({ topics: [], timeoutMs: 1, validateOnly: false }, contextOf(7))).toEqual({
      topics: [],
    });
    expect(commands).toEqual([]);
  });

  it('gives every topic the error when the whole request failed', () => {
    const handler = createTopicsHandler({ ...recordingController(), quotas: noQuotas });
    const asked = { topics: [creatable('a'), creatable('b')], timeoutMs: 1, validateOnly: false };
    expect(handler.failed(asked, 'REQUEST_TIMED_OUT', 'too late', contextOf(7))!.topics).toEqual([
      { name: 'a', errorCode: 7, errorMessage: 'too late' },
      { name: 'b', errorCode: 7, errorMessage: 'too late' },
    ]);
  });
});

describe('CreatePartitions', () => {
  it('rejects duplicate topics and passes the rest to the controller', async () => {
    const { topicController, commands } = recordingController();
    const grown = (name: string) => ({ name, count: 3, assignments: null });
    const response = await createPartitionsHandler({ topicController, quotas: noQuotas }).handle(
      { topics: ['a', 'twice', 'twice'].map(grown), timeoutMs: 5000, validateOnly: false },
      contextOf(3),
    );
    expect(commands).toEqual([{ topics: ['a'], timeoutMs: 5000, validateOnly: false }]);
    expect(response!.results!.map((each) => [each.name, errorName(each.errorCode!), each.errorMessage])).toEqual([
      ['twice', 'INVALID_REQUEST', 'The request lists this topic more than once. List it once.'],
      ['a', 'NONE', null],
    ]);
  });
});

describe('DeleteTopics', () => {
  const metadata = view([broker(1)], [topic('a', topicIdA), topic('b', topicIdB)]);

  async function ask(asked: Partial<DeleteTopicsRequest>, apiVersion = 6) {
    const { topicController, commands } = recordingController();
    const handler = deleteTopicsHandler({
      metadata,
      topicController,
      quotas: noQuotas,
      topicDeletion: { enabled: true },
    });
    const response = await handler.handle(
      { topics: [], topicNames: [], timeoutMs: 5000, ...asked },
      contextOf(apiVersion),
    );
    const results = response!.responses!.map((each) => [
      each.name,
      each.topicId,
      errorName(each.errorCode!),
      each.errorMessage,
    ]);
    return { results, commands };
  }

  it('takes names in version 5 and names or ids in version 6', async () => {
    expect(await ask({ topicNames: ['a', 'b'] }, 5)).toEqual({
      commands: [{ topicIds: [topicIdA, topicIdB], timeoutMs: 5000 }],
      results: [
        ['a', topicIdA, 'NONE', null],
        ['b', topicIdB, 'NONE', null],
      ],
    });
    const byBoth = await ask({
      topics: [
        { name: null, topicId: topicIdA },
        { name: 'b', topicId: ZERO_UUID },
      ],
    });
    expect(byBoth.results).toEqual([
      ['a', topicIdA, 'NONE', null],
      ['b', topicIdB, 'NONE', null],
    ]);
  });

  it('rejects ambiguous, unknown and duplicate topics, and deletes the rest', async () => {
    const unknown = 'unknownunknownunknowng';
    const { results, commands } = await ask({
      topics: [
        { name: null, topicId: ZERO_UUID },
        { name: 'a', topicId: topicIdA },
        { name: null, topicId: unknown },
        { name: 'missing', topicId: ZERO_UUID },
        { name: 'twice', topicId: ZERO_UUID },
        { name: 'twice', topicId: ZERO_UUID },
        { name: null, topicId: topicIdB },
        { name: null, topicId: topicIdB },
        { name: 'a', topicId: ZERO_UUID },
      ],
    });
    expect(commands).toEqual([{ topicIds: [topicIdA], timeoutMs: 5000 }]);
    expect(results).toEqual([
      [null, ZERO_UUID, 'INVALID_REQUEST', 'Identify each topic by its name or by its id.'],
      ['a', topicIdA, 'INVALID_REQUEST', 'Identify the topic by its name or by its id, but not by both.'],
      ['twice', ZERO_UUID, 'INVALID_REQUEST', 'The request lists this topic more than once. List it once.'],
      [null, topicIdB, 'INVALID_REQUEST', 'The request lists this topic more than once. List it once.'],
      [null, unknown, 'UNKNOWN_TOPIC_ID', 'No topic has this id.'],
      ['missing', ZERO_UUID, 'UNKNOWN_TOPIC_OR_PARTITION', 'This server does not host this topic-partition.'],
      ['a', topicIdA, 'NONE', null],
    ]);
  });

  it('rejects a name and an id that refer to the same topic', async () => {
    const { results, commands } = await ask({
      topics: [
        { name: null, topicId: topicIdA },
        { name: 'a', topicId: ZERO_UUID },
      ],
    });
    expect(commands).toEqual([]);
    expect(results).toEqual([
      ['a', topicIdA, 'INVALID_REQUEST', 'The request lists this topic both by name and by id. List it once.'],
    ]);
  });

  it('fails if delete.topic.enable is false', async () => {
    const { topicController } = recordingController();
    const handler = deleteTopicsHandler({
      metadata,
      topicController,
      quotas: noQuotas,
      topicDeletion: { enabled: false },
    });
    const asked: DeleteTopicsRequest = { topics: [], topicNames: ['a'], timeoutMs: 1 };
    await expect(handler.handle(asked, contextOf(2))).rejects.toMatchObject({
      error: 'INVALID_REQUEST',
      message: 'Topics cannot be deleted while delete.topic.enable is false.',
    });
    await expect(handler.handle(asked, contextOf(3))).rejects.toMatchObject({ error: 'TOPIC_DELETION_DISABLED' });
    expect(handler.failed(asked, 'TOPIC_DELETION_DISABLED', null, contextOf(3))!.responses).toEqual([
      { name: 'a', topicId: ZERO_UUID, errorCode: 73, errorMessage: null },
    ]);
  });
});
