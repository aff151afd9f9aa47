// Runs the registries' tools, and applies their size limits.
import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { spawnSync } from 'cross-spawn';

/** Returns both of the tool's outputs, or throws an error that contains them. */
export function runTool(command: string, args: readonly string[], cwd?: string): string {
  const { status, error, stdout, stderr } = spawnSync(command, args, { cwd, encoding: 'utf8' });
  if (status === 0) return `${stdout}${stderr}`;
  throw new Error(`"${[command, ...args].join(' ')}" failed:\n${error?.message ?? `${stdout}${stderr}`}`);
}

/** Returns a line for the report. */
export function checkSize(path: string, limit: { of: string; mebibytes: number }): string {
  const mebibytes = statSync(path).size / 2 ** 20;
  const size = `${basename(path)} has ${mebibytes.toFixed(1)} MiB`;
  if (mebibytes >= limit.mebibytes) throw new Error(`${size}, but the limit of ${limit.of} is ${limit.mebibytes} MiB.`);
  return `Passed: ${size}, and the limit of ${limit.of} is ${limit.mebibytes} MiB.`;
}
