/** Runs `--ids-command` or `--saved-command`. */
import { exec } from 'node:child_process';
import { shortened } from '../../base/phrases.ts';
import { decodeTextFile, numberedLines } from '../../base/text-file.ts';
import type { RowQuery } from '../../toolkit/check/rows.ts';
import { Inconclusive } from '../../toolkit/check/verdict.ts';
import type { Mask } from './dependency/passwords.ts';

/** What the user's commands run with. */
export interface Shell {
  readonly env: NodeJS.ProcessEnv;
  readonly timeoutMs: number;
  readonly mask: Mask;
}

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

export function idsQuery(flag: 'ids-command' | 'saved-command', command: string, shell: Shell): RowQuery {
  const { env, timeoutMs } = shell;
  const options = { env, timeout: Math.ceil(timeoutMs), killSignal: 'SIGKILL', maxBuffer: OUTPUT_BYTES_MAX } as const;
  return () =>
    new Promise((resolve) => {
      exec(command, { ...options, encoding: 'buffer' }, (error, stdout, stderr) => {
        const fail = (problem: string) => resolve(new Inconclusive(flag, `--${flag} ${problem}`));
        if (error?.killed) return fail('did not finish within --timeout.');
        if (error) return fail(exitText(error, String(stderr), shell));
        try {
          const text = decodeTextFile(stdout, () => new Error('must print UTF-8 text, with one ID per line.'));
          resolve(Array.from(numberedLines(text), ([, line]) => line.trim()));
        } catch (refusal) {
          fail((refusal as Error).message);
        }
      }).stdin?.end();
    });
}

export function exitText({ code, signal }: { code?: unknown; signal?: unknown }, stderr: string, shell: Shell): string {
  const said = shortened(shell.mask(stderr).replace(/\s+/g, ' ').trim()).replace(/[^.!?…]$/, '$&.');
  return `failed with ${signal ?? `code ${code}`}. ${said}`.trim();
}
