// `ottla/global-setup` for `require`, with which Jest loads it.
const { join } = require('node:path');
const bundle = require('./load.cjs');

/** @param {import('../src/local/global-setup/setup-options.js').GlobalSetupOptions} [options] */
const createGlobalSetup = (options) => bundle.createGlobalSetup(join(__dirname, 'setup-broker.cjs'), options);

module.exports = createGlobalSetup();
module.exports.createGlobalSetup = createGlobalSetup;
