/** The controls that choose the records. They keep their state in the URL. */
import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { setQuery } from '../shell/route.ts';
import { formatTime } from '../ui/format.ts';
import { JUMP_HELP, type Jump, jumpText, parseJump } from './jump.ts';

const TYPING_PAUSE_MS = 250;
const SEARCH_LENGTH_MAX = 1000;

export function SearchBox({ search }: { search: string }): JSX.Element {
  const [typed, setTyped] = useState(search);
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const sent = useRef(search);
  useLayoutEffect(() => {
    // Only a navigation replaces the text, because the user may have typed more since it was written to the URL.
    if (search !== sent.current) setTyped(search);
    sent.current = search;
  }, [search]);
  useEffect(() => () => clearTimeout(timer.current), []);
  const type = (text: string): void => {
    setTyped(text);
    clearTimeout(timer.current);
    timer.current = setTimeout(() => {
      sent.current = text;
      setQuery({ search: text, record: undefined });
    }, TYPING_PAUSE_MS);
  };
  return (
    <input
      type="search"
      aria-label="Search"
      placeholder="Search keys, values and headers"
      maxLength={SEARCH_LENGTH_MAX}
      value={typed}
      onInput={(event) => type(event.currentTarget.value)}
    />
  );
}

export function PartitionChoice({ partition, count }: { partition: number | undefined; count: number }): JSX.Element {
  const partitions = Array.from({ length: count }, (_, index) => index);
  if (partition !== undefined && partition >= count) partitions.push(partition);
  return (
    <select
      aria-label="Partition"
      value={partition ?? ''}
      onChange={(event) => setQuery({ partition: event.currentTarget.value, record: undefined })}
    >
      <option value="">All partitions</option>
      {partitions.map((index) => (
        <option key={index} value={index}>
          Partition {index}
        </option>
      ))}
    </select>
  );
}

export function OrderChoice({ order }: { order: 'oldest' | undefined }): JSX.Element {
  return (
    <select
      aria-label="Order"
      value={order ?? ''}
      onChange={(event) => setQuery({ order: event.currentTarget.value, paused: undefined })}
    >
      <option value="">Newest first</option>
      <option value="oldest">Oldest first</option>
    </select>
  );
}

export function JumpBox({ jump, edge }: { jump: Jump | null; edge: 'start' | 'end' }): JSX.Element {
  const current = jumpInputText(jump);
  const [typed, setTyped] = useState(current);
  useLayoutEffect(() => setTyped(current), [current]);
  const submit = (event: Event): void => {
    event.preventDefault();
    const parsed = parseJump(typed, { edge });
    setQuery({ at: parsed === null ? undefined : jumpText(parsed), record: undefined });
  };
  const type = (input: HTMLInputElement): void => {
    input.setCustomValidity(input.value.trim() === '' || parseJump(input.value) !== null ? '' : JUMP_HELP);
    setTyped(input.value);
  };
  return (
    <form class="record-jump" data-pending={typed !== current || undefined} onSubmit={submit}>
      <input
        aria-label="Go to offset or time"
        placeholder="Go to offset or time"
        title={JUMP_HELP}
        enterKeyHint="go"
        value={typed}
        onInput={(event) => type(event.currentTarget)}
      />
    </form>
  );
}

export function timeText(timestamp: number): string {
  return formatTime(timestamp, { milliseconds: true });
}

export function jumpInputText(jump: Jump | null): string {
  if (jump === null) return '';
  if ('offset' in jump) return jumpText(jump);
  const local = timeText(jump.timestamp);
  // The clocks repeat an hour in autumn, and a local time means its first pass.
  return jumpText(parseJump(local) ?? jump) === jumpText(jump) ? local : jumpText(jump);
}
