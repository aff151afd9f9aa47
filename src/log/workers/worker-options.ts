/**
 * By default a worker thread inherits the Node.js options of its process. When the broker is embedded, those are the
 * host program's options, and some of them break a thread. For example, `--input-type` forbids loading a file, and a
 * preloaded script runs a second time. The broker's threads therefore get only the options that affect module
 * resolution or permissions.
 */
import type { WorkerOptions } from 'node:worker_threads';

/**
 * The size of a worker thread's young generation in V8. Compaction and recovery allocate only short-lived objects, so a
 * larger size would just keep garbage in memory for longer.
 */
const YOUNG_GENERATION_SIZE_MB = 4;

const KEPT_FLAG = /^--(preserve-symlinks(-main)?|permission|allow-[a-z-]+)(=|$)/;
const TAKES_PATH = /^--allow-fs-(read|write)$/;
const HOOK_FLAG = /^(-r|--require|--import|--(experimental-)?loader)(=|$)/;
/** Matches the loader files of Yarn Plug'n'Play. A thread needs them to load any package, including Ottla itself. */
const YARN_HOOK = /\.pnp\.(c?js|loader\.mjs)$/;

export function workerOptions(): WorkerOptions {
  const { NODE_OPTIONS = '', ...env } = process.env;
  return {
    execArgv: workerExecArgv(process.execArgv, NODE_OPTIONS),
    env,
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION_SIZE_MB },
  };
}

export function workerExecArgv(execArgv: readonly string[], nodeOptions: string): string[] {
  const options = [...splitNodeOptions(nodeOptions), ...execArgv];
  return options.flatMap((option, index) => {
    const withValue = option.includes('=') ? [option] : options.slice(index, index + 2);
    if (HOOK_FLAG.test(option)) return YARN_HOOK.test(withValue.at(-1)!) ? withValue : [];
    if (TAKES_PATH.test(option)) return withValue;
    return KEPT_FLAG.test(option) ? [option] : [];
  });
}

/** Spaces separate the options, except between double quotes, where a backslash escapes the next character. */
function splitNodeOptions(text: string): string[] {
  const words = text.match(/(?:[^ "]|"(?:\\.|[^"\\])*")+/g) ?? [];
  return words.map((word) =>
    word.replace(/"((?:\\.|[^"\\])*)"/g, (_all, quoted: string) => quoted.replace(/\\(.)/g, '$1')),
  );
}
