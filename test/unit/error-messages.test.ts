import { describe, expect, test } from 'vitest';
import { factsOf, statesSameFacts, withKafkasErrorLines, withKafkasMessages } from '../support/error-messages.ts';

describe('the comparison of error messages with Apache Kafka', () => {
  test('finds names and numbers', () => {
    expect(factsOf("Bad value -5 of retention.ms for 'orders' in orders-0, state EMPTY, id <uuid 2>.")).toEqual([
      '-5',
      'retention.ms',
      'orders',
      'orders-0',
      'EMPTY',
      '<uuid 2>',
    ]);
  });

  test('accepts other words, but no missing or different fact', () => {
    expect(statesSameFacts("No room for 3 in 'a'.", 'Topic "a" needs 3 replicas.')).toBe(true);
    expect(statesSameFacts("No room for 3 in 'a'.", 'Topic "a" needs 30 replicas.')).toBe(false);
    expect(statesSameFacts("No room for 3 in 'b'.", 'The topic needs 3 replicas.')).toBe(false);
    expect(statesSameFacts('Refused.', '')).toBe(false);
  });

  test('leaves absent messages and all other fields as they are', () => {
    const apache = [{ name: 'x', errorMessage: 'Old 1.' }, { errorMessage: null }, { errorMessage: 'Old.' }];
    const ottla = [{ name: 'y', errorMessage: 'New 1.' }, { errorMessage: 'New.' }, { errorMessage: null }];
    expect(withKafkasMessages(ottla, apache)).toEqual([{ name: 'y', errorMessage: 'Old 1.' }, ...ottla.slice(1)]);
  });

  test("lets only a tool's error lines differ, and only in wording", () => {
    const apache = 'Topic: a\nx.TimeoutException: old\nx.TimeoutException: old';
    const ottla = 'Topic: b\nx.TimeoutException: new\nx.OtherException: new';
    expect(withKafkasErrorLines(ottla, apache)).toBe('Topic: b\nx.TimeoutException: old\nx.OtherException: new');
  });
});
