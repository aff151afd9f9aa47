// `ottla/vitest`. Like Vitest itself, it can only be imported. The build copies this folder next to the bundle.
import { test as base } from 'vitest';
import bundle from './load.cjs';

const pooled = base.extend({ ottlaPool: bundle.vitestFixtures().ottlaPool });

/** @param {import('../src/local/fixtures/fixture-options.js').FixtureOptions} [options] */
export function kafkaTest(options) {
  const { kafka, sharedKafka } = bundle.vitestFixtures(options);
  try {
    return pooled.extend({ sharedKafka, kafka });
  } catch (cause) {
    // Vitest refuses a file's fixture inside `describe`, which matters only to the tests that use it.
    const message = 'sharedKafka needs a kafkaTest() at the top level of the file.';
    // biome-ignore lint/correctness/noEmptyPattern: Vitest requires the pattern.
    return pooled.extend({ kafka, sharedKafka: ({}) => Promise.reject(new Error(message, { cause })) });
  }
}

export const test = kafkaTest();
export const it = test;
