/**
 * Everything that a client command prints passes through this class. Records, names and error messages come from other
 * programs, so their control characters are escaped on a terminal. A pipe gets the exact bytes.
 */

import { isUtf8 } from 'node:buffer';
import type { Writable } from 'node:stream';
import { printable } from '../../../base/printable.ts';
import { type Wording, wordingOf } from '../../../base/suggestion.ts';
import { systemClock } from '../../../base/system.ts';
import { ExplainedTimeoutError } from '../../../toolkit/client/findings/failure-findings.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { forUser } from '../../invocation.ts';
import { alignedLines, type Table, tabSeparatedLines } from './table.ts';

export type OutputStream = Writable & { readonly isTTY?: boolean; readonly columns?: number };

/** Work that ends within the first interval shows no progress. */
const PROGRESS_INTERVAL_MS = 250;
const ERASE_LINE = '\r\x1b[K';

/** The reader of standard output has gone, as in `ottla consume orders | head`. This is not a failure. */
export class OutputClosedError extends Error {
  override name = 'OutputClosedError';
}

export function ignoreClosedOutput(error: unknown): void {
  if (!(error instanceof OutputClosedError)) throw error;
}

export class Output {
  readonly isJson: boolean;
  readonly isTerminal: boolean;
  /** The flags with which a suggested command reaches the same broker. */
  connection: readonly string[] = [];
  readonly #stdout: OutputStream;
  readonly #stderr: OutputStream;
  #nextProgressMs = systemClock.monotonicMs() + PROGRESS_INTERVAL_MS;
  #showsProgress = false;
  /** Whether the output has left the terminal's cursor within a line, which progress would overwrite. */
  #isWithinLine = false;
  #isClosed = false;

  constructor({ stdout, stderr, isJson }: { stdout: OutputStream; stderr: OutputStream; isJson: boolean }) {
    this.isJson = isJson;
    this.isTerminal = stdout.isTTY === true;
    this.#stdout = stdout;
    this.#stderr = stderr;
    // A failed write is reported to its callback. Without a listener it would also be an uncaught exception.
    for (const stream of [stdout, stderr]) stream.on('error', () => undefined);
  }

  /** The width of the terminal. It is infinite if the terminal does not report one. */
  get columns(): number {
    return this.#stdout.columns || Number.POSITIVE_INFINITY;
  }

  /** Whether a write has found that the reader of standard output has gone. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  worded(text: Wording): string {
    return forUser(text, this.connection);
  }

  /**
   * Writes the data unchanged, and resolves when the reader has accepted it. A slow reader therefore slows the caller.
   * It rejects with OutputClosedError, so that a consumer stops and commits only what it printed.
   */
  async write(data: string | Buffer): Promise<void> {
    await this.print(data);
    if (this.#isClosed) throw new OutputClosedError();
  }

  /** Like `write`, but a closed output discards the data, so that the command still makes its change or fails. */
  async print(data: string | Buffer): Promise<void> {
    if (this.#isClosed) return;
    // A pipe's reader may print to the same terminal.
    this.clearProgress();
    if (this.isTerminal) this.#isWithinLine = data.at(-1) !== (typeof data === 'string' ? '\n' : 0x0a);
    return new Promise((resolve, reject) => {
      this.#stdout.write(data, (error?: NodeJS.ErrnoException | null) => {
        if (error?.code === 'EPIPE' || error?.code === 'ECONNRESET') this.#isClosed = true;
        if (!error || this.#isClosed) resolve();
        else reject(new TestkitError('OTTLA_REQUEST_FAILED', `Cannot write to standard output: ${error.message}`));
      });
    });
  }

  async lines(lines: readonly string[]): Promise<void> {
    if (lines.length > 0) await this.print(`${(this.isTerminal ? lines.map(printable) : lines).join('\n')}\n`);
  }

  /** Writes lines of JSON. Escaping does not change their meaning, so it also applies in a pipe. */
  jsonLines(lines: readonly string[]): Promise<void> {
    return this.lines(lines.map(printable));
  }

  /** Prints `value` with `--json`, and otherwise the lines. */
  result(value: unknown, lines: readonly string[]): Promise<void> {
    return this.isJson ? this.jsonLines([JSON.stringify(value)]) : this.lines(lines);
  }

  /** Reports a change. A pipe gets nothing without `--json`, because the exit code says the same. */
  done(value: unknown, sentence: Wording): Promise<void> {
    return this.result(value, this.isTerminal ? [this.worded(sentence)] : []);
  }

  /** Formats a table for this output. If it has no rows, a terminal gets the sentence `whenEmpty` instead. */
  table(table: Table, whenEmpty: string): string[] {
    if (!this.isTerminal) return tabSeparatedLines(table);
    return table.rows.length === 0 ? [whenEmpty] : alignedLines(table);
  }

  /** Prints advice for a person, if standard error is a terminal. */
  hint(sentence: Wording): void {
    if (this.#stderr.isTTY === true) this.#report(this.worded(sentence));
  }

  /** Prints a sentence on standard error, even if that is not a terminal. */
  notice(sentence: Wording): void {
    this.#report(this.worded(sentence));
  }

  /** Shows a line that the next output replaces, if standard error is a terminal. */
  progress(line: string): void {
    const nowMs = systemClock.monotonicMs();
    if (this.#stderr.isTTY !== true || this.#isWithinLine || nowMs < this.#nextProgressMs) return;
    this.#nextProgressMs = nowMs + PROGRESS_INTERVAL_MS;
    this.#showsProgress = true;
    // A line that wraps could not be erased.
    this.#stderr.write(`${ERASE_LINE}${printable(line).slice(0, (this.#stderr.columns || 80) - 1)}`);
  }

  clearProgress(): void {
    if (this.#showsProgress) this.#stderr.write(ERASE_LINE);
    this.#showsProgress = false;
  }

  /** Prints a question, and leaves the cursor after it. */
  prompt(question: string): void {
    this.#stderr.write(printable(question));
  }

  warn(message: Wording): void {
    this.#report(`ottla: warning: ${this.worded(message)}`);
  }

  error(error: TestkitError): void {
    const { code, message, kafkaError, write } = error;
    const lines = this.isJson
      ? [JSON.stringify({ error: { code, message, kafkaError, write } })]
      : (error instanceof ExplainedTimeoutError ? error.lines : [wordingOf(error)]).map(
          (line, index) => `${index === 0 ? 'ottla: ' : ''}${this.worded(line)}`,
        );
    for (const line of lines) this.#report(line);
  }

  #report(line: string): void {
    this.clearProgress();
    this.#stderr.write(`${printable(line)}\n`);
  }
}

export function scanProgress({ scanned, remaining }: { scanned: number; remaining: number }): string {
  const total = scanned + remaining;
  return `${scanned} of ${total} offsets (${Math.floor((100 * scanned) / Math.max(1, total))}%)`;
}

/** Shows a key or value on one line of a terminal. Data that is not UTF-8 is shown byte by byte. */
export function terminalText(bytes: Buffer): string {
  if (isUtf8(bytes)) return printable(bytes.toString().replaceAll('\n', '\\n').replaceAll('\t', '\\t'));
  return bytes
    .toString('latin1')
    .replace(/[^ -~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);
}
