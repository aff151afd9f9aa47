import { defineConfig } from 'vitest/config';

export default defineConfig({
  test: {
    projects: [
      { extends: true, test: { name: 'all', include: ['test/**/*.test.ts'] } },
      {
        extends: true,
        test: {
          name: 'case-insensitive',
          include: ['test/unit/log/*.test.ts'],
          setupFiles: ['test/support/case-insensitive-disks.ts'],
        },
      },
    ],
    // Ends each run with one line, and makes a skip a failure in CI.
    reporters: ['default', './test/support/summary-reporter.ts'],
    pool: 'forks',
    maxWorkers: 2,
    // A net for what hangs; a busy machine is no reason to fail. A test says more only where it takes minutes by itself.
    testTimeout: 300_000,
    hookTimeout: 300_000,
  },
});
