// Starts `ottla --managed` as a launcher does.

import { onTestFinished } from 'vitest';
import { startProcess } from '../processes.ts';
import { ottlaMainPath } from './brokers.ts';

/** Resolves with the first line of standard output. `input` is written to standard input, which stays open. */
export async function startManaged(args: readonly string[], { input = '', env = {}, main = ottlaMainPath() } = {}) {
  const lines: string[] = [];
  let onLine: (line: string) => void;
  const first = new Promise<string>((resolve) => {
    onLine = resolve;
  });
  const running = startProcess(process.execPath, [main, '--managed', ...args], {
    stdin: true,
    env: { ...process.env, ...env },
    onStdoutLine(line) {
      lines.push(line);
      onLine(line);
    },
  });
  onTestFinished(() => running.stop());
  running.child.stdin!.write(input);
  const silent = running.exited.then(() => `no line in ${running.output()}`);
  const line = JSON.parse(await Promise.race([first, silent]));
  return {
    ...running,
    line,
    lines,
    /** Calls the control port with the token. A body makes the request a POST. */
    async call(path: string, body?: object) {
      const response = await fetch(`${line.controlUrl}/api/v1${path}`, {
        headers: { authorization: `Bearer ${line.controlToken}`, 'content-type': 'application/json' },
        ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
      });
      const text = await response.text();
      if (!response.ok) throw new Error(`${path}: ${text}`);
      return text === '' ? null : JSON.parse(text);
    },
    closeInput() {
      running.child.stdin!.end();
      return running.exited;
    },
  };
}

export function startWithOptions(options: object) {
  return startManaged(['--options', '-'], { input: `${JSON.stringify({ port: 0, ...options })}\n` });
}
