import type * as types from '../src/local/global-setup/setup-options.js' with { 'resolution-mode': 'import' };

declare function setup(...runnerArguments: unknown[]): ReturnType<types.GlobalSetup>;
declare namespace setup {
  type GlobalSetup = types.GlobalSetup;
  type GlobalSetupOptions = types.GlobalSetupOptions;
  /** Returns a global set-up for Jest or Vitest, which starts one broker with these options for the whole run. */
  function createGlobalSetup(options?: GlobalSetupOptions): GlobalSetup;
}
export = setup;
