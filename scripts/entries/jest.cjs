// `ottla/jest`. Jest itself provides `@jest/globals`, so that package need not be installed.
const hooks = require('@jest/globals');
const bundle = require('./load.cjs');

/** @param {import('../src/local/fixtures/fixture-options.js').FixtureOptions} [options] */
exports.useKafka = (options) => bundle.useKafka(hooks, globalThis, options);
