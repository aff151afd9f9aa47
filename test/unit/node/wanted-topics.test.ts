// Creates the startup topics while the controller may be unavailable.
import { expect, test } from 'vitest';
import { parseTopicSpec } from '../../../src/config/sources/topic-spec.ts';
import { createWantedTopics } from '../../../src/node/wanted-topics.ts';
import { type ErrorName, errorCode, KafkaError } from '../../../src/wire/errors.ts';
import { FakeTime, outcome, settle } from '../replication/fakes.ts';

type Answer = ErrorName | Error;

/** The fake controller returns these responses in order, and then repeats the last one. */
function wanting(...answers: readonly [Answer, ...Answer[]]) {
  const time = new FakeTime();
  const asked: string[] = [];
  const createTopics = async ({ topics }: { readonly topics: readonly { readonly name: string }[] }) => {
    const answer = answers[Math.min(asked.length, answers.length - 1)]!;
    asked.push(topics.map(({ name }) => name).join());
    if (answer instanceof Error) throw answer;
    return topics.map(({ name }) => ({ name, errorCode: errorCode(answer), errorMessage: null }));
  };
  const wanted = ['a:3', 'b'].map(parseTopicSpec);
  return { time, asked, done: createWantedTopics({ createTopics }, wanted, { clock: time, timer: time }) };
}

test('creation is retried while there is no active controller', async () => {
  const { time, asked, done } = wanting('NOT_CONTROLLER', new KafkaError('REQUEST_TIMED_OUT'), 'NONE');
  for (let times = 0; times < 2; times++) {
    await settle();
    expect(await outcome(done)).toBe('waiting');
    time.advance(200);
  }
  await done;
  expect(asked).toEqual(['a,b', 'a,b', 'a,b']);
});

test('a topic that already exists is not an error', async () => {
  await wanting('TOPIC_ALREADY_EXISTS').done;
});

test('a non-retriable error is reported at once', async () => {
  const { asked, done } = wanting('INVALID_REPLICATION_FACTOR');
  await expect(done).rejects.toThrow('topic a cannot be created: INVALID_REPLICATION_FACTOR');
  expect(asked).toHaveLength(1);
});

test('the wait for a controller times out', async () => {
  const { time, done } = wanting('NOT_CONTROLLER');
  const told = expect(done).rejects.toThrow('topic a cannot be created: NOT_CONTROLLER');
  for (let times = 0; times < 151; times++) {
    await settle();
    time.advance(200);
  }
  await told;
});
