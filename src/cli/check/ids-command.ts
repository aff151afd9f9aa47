/** Runs `--ids-command`. */
import { exec } from 'node:child_process';
import { shortened } from '../../base/phrases.ts';
import { decodeTextFile, numberedLines } from '../../base/text-file.ts';
import { Inconclusive } from './verdict.ts';

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/** A failure is a value, because the table may not exist yet, or may be locked for a moment. */
export function listIds(command: string, env: NodeJS.ProcessEnv, timeoutMs: number): Promise<string[] | Inconclusive> {
  const options = { env, timeout: Math.ceil(timeoutMs), killSignal: 'SIGKILL', maxBuffer: OUTPUT_BYTES_MAX } as const;
  return new Promise((resolve) => {
    exec(command, { ...options, encoding: 'buffer' }, (error, stdout, stderr) => {
      const fail = (problem: string) => resolve(new Inconclusive('ids-command', `--ids-command ${problem}`.trim()));
      if (error?.killed) return fail('did not finish within --timeout.');
      if (error)
        return fail(
          `failed with ${error.signal ?? `code ${error.code}`}. ${shortened(String(stderr).replace(/\s+/g, ' '))}`,
        );
      const text = decodeTextFile(stdout);
      if (text === null) return fail('must print UTF-8 text, with one ID per line.');
      resolve(Array.from(numberedLines(text), ([, line]) => line.trim()));
    }).stdin?.end();
  });
}
