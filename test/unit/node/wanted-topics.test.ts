// Topics that are wanted at the start, while controllers come and go.
import { expect, test } from 'vitest';
import { parseTopicSpec } from '../../../src/config/sources/topic-spec.ts';
import { createWantedTopics } from '../../../src/node/wanted-topics.ts';
import { type ErrorName, errorCode, KafkaError } from '../../../src/wire/errors.ts';
import { FakeTime, outcome, settle } from '../replication/fakes.ts';

type Answer = ErrorName | Error;

/** A controller that gives these answers, and the last one from then on. */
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

test('they are asked for again while no controller can decide', async () => {
  const { time, asked, done } = wanting('NOT_CONTROLLER', new KafkaError('REQUEST_TIMED_OUT'), 'NONE');
  for (let times = 0; times < 2; times++) {
    await settle();
    expect(await outcome(done)).toBe('waiting');
    time.advance(200);
  }
  await done;
  expect(asked).toEqual(['a,b', 'a,b', 'a,b']);
});

test('those that are there already are none the worse', async () => {
  await wanting('TOPIC_ALREADY_EXISTS').done;
});

test('what will not get better is told at once', async () => {
  const { asked, done } = wanting('INVALID_REPLICATION_FACTOR');
  await expect(done).rejects.toThrow('topic a cannot be created: INVALID_REPLICATION_FACTOR');
  expect(asked).toHaveLength(1);
});

test('nobody waits for a controller for ever', async () => {
  const { time, done } = wanting('NOT_CONTROLLER');
  const told = expect(done).rejects.toThrow('topic a cannot be created: NOT_CONTROLLER');
  for (let times = 0; times < 151; times++) {
    await settle();
    time.advance(200);
  }
  await told;
});
