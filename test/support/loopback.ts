import { type RunResult, run } from './processes.ts';

export const TIMEOUT_MS = 900_000;

/** The environment without what would configure a broker, or a nested run of Vitest. */
export const plainEnvironment: NodeJS.ProcessEnv = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(OTTLA_|KAFKA_|VITEST|npm_|CI$)/.test(name)),
);

/** Runs code that may use fixed ports in a network of its own, which has only loopback. Its processes end with it. */
export function runOnLoopback(
  command: readonly string[],
  cwd: string,
  env: NodeJS.ProcessEnv = {},
): Promise<RunResult> {
  const namespaces = ['--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'];
  // The shell stays as process 1, which reaps orphans.
  const shell = ['sh', '-c', 'ip link set lo up && "$@"; exit $?', 'sh'];
  return run('unshare', [...namespaces, ...shell, ...command], {
    cwd,
    env: { ...plainEnvironment, ...env },
    timeoutMs: TIMEOUT_MS,
  });
}
