// `ottla/vitest`. Like Vitest itself, it can only be imported. The build copies this folder next to the bundle.
import * as vitest from 'vitest';
import bundle from './load.cjs';

// Vitest 4.1 has moved this function, and warns about the old module.
const OLD_MODULE = 'vitest/suite';
const { getCurrentSuite } = vitest.TestRunner ?? (await import(/* @vite-ignore */ OLD_MODULE));

const withPool = () => vitest.test.extend({ ottlaPool: bundle.vitestFixtures().ottlaPool });
// Vitest 4.1 refuses a worker's fixture inside `describe`. Earlier releases need a new base each time, because their
// `extend` also changes the base, and so would mix the fixtures of all options.
const pooled = vitest.TestRunner && withPool();

/** @param {import('../src/local/fixtures/fixture-options.js').FixtureOptions} [options] */
export function kafkaTest(options) {
  const { kafka, sharedKafka, ottlaReset, notingDemand } = bundle.vitestFixtures(options);
  const extend = (fixtures) =>
    notingDemand((pooled ?? withPool()).extend({ ...fixtures, ottlaReset }), getCurrentSuite);
  try {
    return extend({ sharedKafka, kafka });
  } catch (cause) {
    // Vitest refuses a file's fixture inside `describe`, which matters only to the tests that use it.
    const message = 'sharedKafka needs a kafkaTest() at the top level of the file.';
    // biome-ignore lint/correctness/noEmptyPattern: Vitest requires the pattern.
    return extend({ kafka, sharedKafka: ({}) => Promise.reject(new Error(message, { cause })) });
  }
}

export const test = kafkaTest();
export const it = test;
