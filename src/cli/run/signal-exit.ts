/** How `run` and `check` end after a signal. Unlike death by the signal, an exit removes the temporary files. */
import { spawnSync } from 'node:child_process';
import { convertProcessSignalToExitCode } from 'node:util';
import { IS_WINDOWS, readOrEmpty } from './process-tree.ts';

/** These are the shells, and npm, which passes the signal on to its own shell. */
const SHELL = /(^-?|\/)((ba|da|a|z|m?k|t?c|fi)?sh|npm)\b/;

/**
 * At Ctrl-C, a shell ends its script or loop only if its child died of SIGINT, which it reports as code 130 too. Other
 * parents can tell the two apart, so they get the documented exit code.
 */
export function exitAfterSignal(signal: NodeJS.Signals): never {
  if (signal === 'SIGINT' && !IS_WINDOWS && SHELL.test(parentName())) {
    // This listener is the last one, so the files are gone when it runs.
    process.on('exit', () => process.removeAllListeners(signal).kill(process.pid, signal));
  }
  process.exit(convertProcessSignalToExitCode(signal));
}

function parentName(): string {
  if (process.platform === 'linux') return readOrEmpty(`/proc/${process.ppid}/cmdline`).split('\0')[0]!;
  return spawnSync('ps', ['-o', 'comm=', '-p', String(process.ppid)], { encoding: 'utf8' }).stdout ?? '';
}
