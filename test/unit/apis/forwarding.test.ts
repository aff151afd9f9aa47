import { expect, test } from 'vitest';
import type { TopicController, TopicVisibility } from '../../../src/apis/admin/topic-controller.ts';
import { createdTopicsVisible, createTopicsHandler } from '../../../src/apis/create-topics.ts';
import { type DeleteTopicsServices, deletedTopicsGone, deleteTopicsHandler } from '../../../src/apis/delete-topics.ts';
import type { Handler } from '../../../src/apis/handler.ts';
import { type Forwarding, forwarded, ofActiveController } from '../../../src/apis/pipeline/forwarding.ts';
import { emptyImage, type MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { errorCode, KafkaError } from '../../../src/wire/errors.ts';
import { addRaftVoterRequest, addRaftVoterResponse } from '../../../src/wire/schema/add-raft-voter.ts';
import {
  type CreateTopicsRequest,
  createTopicsRequest,
  createTopicsResponse,
} from '../../../src/wire/schema/create-topics.ts';
import { describeQuorumRequest, describeQuorumResponse } from '../../../src/wire/schema/describe-quorum.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../../src/wire/schema.ts';
import { contextOf, noQuotas } from './api-fakes.ts';

const topicController: Pick<TopicController, 'createTopics'> = { createTopics: async () => [] };
const createTopics = createTopicsHandler({ topicController: topicController as TopicController, quotas: noQuotas });
// The handler never runs locally, so it needs no services.
const deleteTopics = deleteTopicsHandler({} as DeleteTopicsServices);

function controllerElsewhere(answer: unknown): Forwarding {
  // The cast is safe because each test passes a response of the handler's API.
  return { atActiveController: ({ elsewhere }) => elsewhere(), forward: (async () => answer) as Forwarding['forward'] };
}

test('the broker applies the throttle time that a remote controller returns', async () => {
  const forwarding = controllerElsewhere({ topics: [], throttleTimeMs: 70 });
  const context = contextOf(7);
  await forwarded(createTopics, forwarding).handle({ topics: [], timeoutMs: 1, validateOnly: false }, context);
  expect(context.usage.throttleTimeMs).toBe(70);
});

/** Holds a broker's current metadata image, and records whether each response had to wait for it. */
class Shown implements TopicVisibility {
  readonly waits: boolean[] = [];
  image = emptyImage;

  hears(topic: { readonly name: string; readonly topicId: string } | null): void {
    const topics = topic === null ? [] : [{ ...topic, partitions: new Map() }];
    this.image = {
      ...emptyImage,
      topicsByName: new Map(topics.map((each) => [each.name, each])),
      topicsById: new Map(topics.map((each) => [each.topicId, each])),
    };
  }

  async untilVisible(isShown: (image: MetadataImage) => boolean): Promise<void> {
    this.waits.push(!isShown(this.image));
  }
}

const [oldId, newId] = ['KCr-Tq-pSDeiAlpDBYHmQw', 'sIxiCmWPSWCZUpwbx8d0jg'];

test('the broker responds only once topics created by a remote controller are in its metadata', async () => {
  const shown = new Shown();
  const create = async (version: number, validateOnly = false): Promise<void> => {
    const created = { name: 'new', ...(version < 7 ? {} : { topicId: newId }) };
    const answer = { topics: [created, { name: 'old', errorCode: errorCode('TOPIC_ALREADY_EXISTS') }] };
    const handler = forwarded(createTopics, controllerElsewhere(answer), createdTopicsVisible(shown));
    const request: CreateTopicsRequest = { topics: [], timeoutMs: 1, validateOnly };
    expect(await handler.handle(request, contextOf(version))).toBe(answer);
  };
  await create(7, true);
  expect(shown.waits).toEqual([]);
  await create(7);
  // A topic with that name was just deleted, and the broker's metadata still has it.
  shown.hears({ name: 'new', topicId: oldId });
  await create(7);
  await create(6);
  shown.hears({ name: 'new', topicId: newId });
  await create(7);
  expect(shown.waits).toEqual([true, true, false, false]);
});

test('the broker responds only once topics deleted by a remote controller are gone from its metadata', async () => {
  const shown = new Shown();
  const remove = async (version: number): Promise<void> => {
    const deleted = { name: 't', ...(version < 6 ? {} : { topicId: oldId }) };
    const answer = { responses: [deleted, { name: 'other', errorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION') }] };
    const handler = forwarded(deleteTopics, controllerElsewhere(answer), deletedTopicsGone(shown));
    expect(await handler.handle({ topics: [], topicNames: [], timeoutMs: 1 }, contextOf(version))).toBe(answer);
  };
  shown.hears({ name: 't', topicId: oldId });
  await remove(5);
  await remove(6);
  shown.hears({ name: 't', topicId: newId });
  await remove(6);
  shown.hears(null);
  await remove(5);
  expect(shown.waits).toEqual([true, true, false, false]);
});

/** Returns the outcome of a response to a request that arrived in an Envelope. */
async function heard<Req extends MessageSchema, Res extends MessageSchema>(
  messages: { readonly request: Req; readonly response: Res },
  answer: InputOf<Res>,
): Promise<unknown> {
  const handler: Handler<Req, Res> = { ...messages, handle: () => answer, failed: () => answer };
  // The handler ignores the request.
  return ofActiveController(handler).handle({} as ValueOf<Req>, contextOf(0));
}

test('a not-the-active-controller error in any part of a response fails the whole forwarded request', async () => {
  const refused = new KafkaError('NOT_CONTROLLER');
  const createTopicsMessages = { request: createTopicsRequest, response: createTopicsResponse };
  const topics = [{ name: 'a' }, { name: 'b', errorCode: errorCode('NOT_CONTROLLER') }];
  await expect(heard(createTopicsMessages, { topics })).rejects.toEqual(refused);
  await expect(heard(createTopicsMessages, { topics: topics.slice(0, 1) })).resolves.toBeDefined();

  const notLeader = errorCode('NOT_LEADER_OR_FOLLOWER');
  const partitions = [{ partitionIndex: 0, errorCode: notLeader }];
  const quorum = { topics: [{ topicName: '__cluster_metadata', partitions }] };
  const describeQuorum = { request: describeQuorumRequest, response: describeQuorumResponse };
  await expect(heard(describeQuorum, quorum)).rejects.toEqual(refused);
  // Apache Kafka passes this error on to the client.
  const addRaftVoter = { request: addRaftVoterRequest, response: addRaftVoterResponse };
  await expect(heard(addRaftVoter, { errorCode: notLeader })).resolves.toEqual({ errorCode: notLeader });
});
