// Preloaded into a broker so that its wall clock is OTTLA_TEST_CLOCK_SHIFT_MS ahead of the real one.
const { now } = Date;
const shiftMs = Number(process.env.OTTLA_TEST_CLOCK_SHIFT_MS);
Date.now = () => now() + shiftMs;
