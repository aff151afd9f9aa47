import { isPermanent } from './api.ts';
import { nextPoll, type Polled, usePoll } from './polling.ts';

export interface Preview<Data> extends Polled<Data> {
  /** Changes with the input. */
  readonly key: string;
}

const TYPING_PAUSE_MS = 200;
const POLL_INTERVAL_MS = 2000;

/** Follows the result of a call that changes nothing while its input is edited. An incomplete input is null. */
export function usePreview<Input, Data>(
  input: Input | null,
  load: (input: Input, signal: AbortSignal) => Promise<Data>,
): Preview<Data> {
  const key = JSON.stringify(input);
  const { data, error } = usePoll(
    async (signal) => {
      if (input === null) return undefined;
      await nextPoll(TYPING_PAUSE_MS, signal);
      return load(input, signal);
    },
    { key, everyMs: POLL_INTERVAL_MS, stopsOn: isPermanent },
  );
  return { key, error, data: error === undefined ? data : undefined };
}
