import type { GlobalSetup, GlobalSetupOptions } from '../src/local/global-setup/setup-options.js';

export type { GlobalSetup, GlobalSetupOptions };

/** Returns a global set-up for Jest or Vitest, which starts one broker with these options for the whole run. */
export declare function createGlobalSetup(options?: GlobalSetupOptions): GlobalSetup;
declare const setup: GlobalSetup;
export default setup;
