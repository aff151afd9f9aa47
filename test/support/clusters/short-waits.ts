/** The settings that shorten waits, in the shard that repeats the clients' suites and the chaos tests with them. */
export const SHARD_CONFIG: Readonly<Record<string, string>> =
  process.env['OTTLA_TEST_SHORT_WAITS'] === '1'
    ? { 'ottla.fast.rejoin.enable': 'true', 'ottla.fetch.max.wait.ms': '500' }
    : {};
