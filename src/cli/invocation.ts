/** How the user runs this CLI, so that the commands it suggests can be pasted into the same shell. */
import { basename, relative } from 'node:path';

export function invocation(script: string = process.argv[1] ?? 'ottla', environment = process.env): string {
  const isLocalInstall =
    /node_modules[\\/]\.bin[\\/]/.test(script) ||
    (environment['npm_execpath'] !== undefined && script.includes('node_modules'));
  if (isLocalInstall) return 'npx ottla';
  if (basename(script) === 'ottla') return 'ottla';
  return `node ${shellWord(shortPath(script))}`;
}

function shortPath(path: string): string {
  try {
    const short = relative('.', path);
    return short.startsWith('..') ? path : short;
  } catch {
    // The working directory was deleted.
    return path;
  }
}

export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
