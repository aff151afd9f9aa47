// `ottla/vitest`. Like Vitest itself, it can only be imported. The build copies this folder next to the bundle.
import { test as base } from 'vitest';
import bundle from './load.cjs';

/** @param {import('../src/local/fixtures/fixture-options.js').FixtureOptions} [options] */
export const kafkaTest = (options) => base.extend(bundle.vitestFixtures(options));
export const test = kafkaTest();
export const it = test;
