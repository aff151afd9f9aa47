import { defineConfig } from 'vitest/config';

// A test must outlast its waits, so that a failure shows Ottla's explanation instead of Vitest's timeout.
export default defineConfig({ test: { testTimeout: 60_000, hookTimeout: 60_000 } });
