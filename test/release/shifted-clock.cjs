// Preloaded into a broker so that its wall clock is OTTLA_TEST_CLOCK_SHIFT_MS ahead of the real one.
const { now } = Date;
const shiftMs = Number(process.env.OTTLA_TEST_CLOCK_SHIFT_MS);
Date.now = () => now() + shiftMs;

// The broker mistakes a replaced Date.now for a test runner's fake, and fetches the real one from a new context.
const vm = require('node:vm');
const { runInNewContext } = vm;
vm.runInNewContext = (code, ...rest) => (code === 'Date.now' ? Date.now : runInNewContext(code, ...rest));
