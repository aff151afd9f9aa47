/** The loop of `ottla consume`: read, filter, decode and print, until a limit or Ctrl-C. */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import { counted, quoted } from '../../../base/phrases.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { Delivery, RecordSource } from '../../../toolkit/client/consumer/record-source.ts';
import { formatDuration } from '../../../toolkit/client/duration.ts';
import { failuresSentence } from '../../../toolkit/client/filter/failures.ts';
import { RecordMatcher } from '../../../toolkit/client/filter/record-matcher.ts';
import { listed } from '../../../toolkit/client/phrases.ts';
import { checkPlainSchemas } from '../../../toolkit/client/schemas/field-schemas.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { Context } from '../context.ts';
import { interruptibly } from '../interruption.ts';
import { ignoreClosedOutput, scanProgress } from '../output/output.ts';
import { BlockPrinter } from './block-printer.ts';
import { type OpenSource, openSource, type SourceFlags } from './consume-source.ts';
import { type Decode, type DecodeFlags, recordDecoding } from './record-decoding.ts';
import { type OutputFlags, recordFormatter } from './record-output.ts';
import { FormatDecoder, type ShownRecord, withFormats } from './shown-records.ts';

export interface ConsumeFlags extends SourceFlags, OutputFlags, DecodeFlags {
  filter?: string;
  search?: string;
  max?: number;
  timeout?: number;
}

export async function consumeRecords(context: Context, topics: readonly string[], flags: ConsumeFlags): Promise<void> {
  // An invalid filter is reported before the command joins a group.
  const printer = new RecordPrinter(context, topics, flags);
  for (const topic of topics) await checkPlainSchemas(context.session, topic, flags);
  const opened = await openSource(context, topics, flags);
  const run = async (interrupted: AbortSignal): Promise<void> => {
    try {
      await printer.printAll(opened, interrupted).catch(ignoreClosedOutput);
    } catch (error) {
      // What was printed is still committed, but the first failure is the one to report.
      await opened.close().catch(() => undefined);
      throw error;
    }
    await opened.close();
  };
  const hasLastStep = flags.group !== undefined || (flags.filter ?? flags.search) !== undefined;
  await (hasLastStep ? interruptibly(context.output, run) : run(new AbortController().signal));
}

class RecordPrinter {
  readonly #context: Context;
  readonly #topics: readonly string[];
  readonly #flags: ConsumeFlags;
  readonly #matcher: RecordMatcher | null;
  readonly #decode: Decode | null;
  readonly #blocks: BlockPrinter<ShownRecord>;
  /** Aborts at the timeout or at Ctrl-C. Only Ctrl-C also abandons a write. */
  readonly #stopped = new AbortController();
  #searched = 0;
  #matched = 0;

  constructor(context: Context, topics: readonly string[], flags: ConsumeFlags) {
    const { filter, search } = flags;
    this.#context = context;
    this.#topics = topics;
    this.#flags = flags;
    this.#matcher =
      (filter ?? search) === undefined
        ? null
        : new RecordMatcher(context.session, {
            filter,
            search,
            decode: true,
            decoder: new FormatDecoder(context.session, flags),
          });
    this.#decode = recordDecoding(context, flags);
    // Only the key of an internal record says which group or transaction its value belongs to.
    const showsKey = context.output.isTerminal && this.#decode !== null && topics.some(isInternalTopic);
    const format = recordFormatter(showsKey ? { keySeparator: '\t', ...flags } : flags, context.output);
    this.#blocks = new BlockPrinter(context.session, context.output, format);
  }

  async printAll({ source, skipsRecords }: OpenSource, interrupted: AbortSignal): Promise<void> {
    const { session, output } = this.#context;
    const { timeout, max, until, untilEnd } = this.#flags;
    const { signal } = this.#stopped;
    interrupted.addEventListener('abort', () => this.#stopped.abort(interrupted.reason));
    const expiry = timeout === undefined ? null : session.timer.schedule(timeout, () => this.#stopped.abort());
    try {
      while (this.#wanted > 0 && !source.isDone) {
        await this.#print(await unlessAborted(source.poll(), signal), interrupted);
        if (this.#matcher !== null) this.#showProgress(source);
      }
    } catch (error) {
      if (!signal.aborted || (error !== signal.reason && error !== interrupted.reason)) throw error;
      if (!interrupted.aborted && (max ?? until ?? untilEnd) !== undefined) throw this.#timeoutError(skipsRecords);
    } finally {
      expiry?.cancel();
    }
    const report = this.#searchReport();
    if (report === null) return;
    if (this.#matcher!.failures.count > 0) output.warn(report);
    else output.hint(report);
  }

  get #wanted(): number {
    return (this.#flags.max ?? Number.POSITIVE_INFINITY) - this.#blocks.count;
  }

  async #print({ records, receipt }: Delivery, interrupted: AbortSignal): Promise<void> {
    const { signal } = this.#stopped;
    const shown = withFormats(records, this.#flags);
    const matches = this.#matcher === null ? shown : await unlessAborted(this.#matcher.select(shown), signal);
    this.#searched += records.length;
    this.#matched += matches.length;
    const wanted = matches.slice(0, this.#wanted);
    for await (const decoded of this.#decode === null ? [wanted] : this.#decode(wanted, signal)) {
      // Without a group, the timeout does not discard records that have been read.
      await this.#blocks.print(decoded, { receipt, interrupted, stopped: receipt && signal });
      if (receipt?.isRevoked() === true) return;
    }
    // With --max, the group continues right after the last printed record, wherever the fetch has ended.
    if (this.#wanted > 0) receipt?.consumedAll();
  }

  #showProgress({ progress }: RecordSource): void {
    const { output } = this.#context;
    const failed = this.#matcher!.failures.count;
    const counts = `${this.#blocks.count} found${failed === 0 ? '' : `, ${failed} failed`}`;
    if (progress.remaining > 0) output.progress(`Searched ${scanProgress(progress)}: ${counts}`);
    else if (this.#matched === 0 && this.#searched > 0)
      output.progress(`Searched ${counted(this.#searched, 'record')}: ${counts}. Waiting for more.`);
    else output.clearProgress();
  }

  #searchReport(): string | null {
    if (this.#matcher === null) return null;
    if (this.#matched > 0) return failuresSentence(this.#matcher.failures);
    return `No match in ${counted(this.#searched, 'record')}. ${failuresSentence(this.#matcher.failures) ?? ''}`.trim();
  }

  #timeoutError(skipsRecords: boolean): TestkitError {
    const { max, timeout } = this.#flags;
    const noun = this.#matcher === null ? 'record' : 'matching record';
    const progress =
      max === undefined
        ? `${counted(this.#blocks.count, noun)}, before the end`
        : `${this.#blocks.count} of ${counted(max, noun)}`;
    const topics = `${this.#topics.length === 1 ? 'topic' : 'topics'} ${listed(this.#topics, quoted)}`;
    const sentences = [
      `Timed out after ${formatDuration(timeout!)} with ${progress} of ${topics}.`,
      this.#searchReport(),
      skipsRecords ? 'Only new records were read. Use --from-beginning to include the older ones.' : null,
    ];
    return new TestkitError('OTTLA_TIMEOUT', sentences.filter((sentence) => sentence !== null).join(' '));
  }
}
